extends: base.yaml
metadata: {name: dev}
spec:
  # `terraform output -json > dev-hosts.json` writes it; the pool may be empty.
  hostsFrom: {file: dev-hosts.json, output: workers}
  hosts:
    - {name: dev-1, group: control, ssh: 192.0.2.11}
