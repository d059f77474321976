extends: base.yaml
metadata: {name: prod}
spec:
  charts:
    - {name: shop, values: {replicas: 3}}
  hosts:
    - {name: prod-1, group: control, ssh: 203.0.113.11}
    - {name: prod-2, group: control, ssh: 203.0.113.12}
    - {name: prod-3, group: control, ssh: 203.0.113.13}
    - {name: prod-4, group: workers, ssh: 203.0.113.14}
