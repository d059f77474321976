extends: base.yaml
metadata: {name: staging}
spec:
  hosts:
    - {name: staging-1, group: control, ssh: 198.51.100.11}
    - {name: staging-2, group: workers, ssh: 198.51.100.12}
