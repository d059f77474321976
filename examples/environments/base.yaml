# What dev, staging and prod have in common. It is no cluster by itself.
apiVersion: kubewright/v1alpha1
kind: Cluster
spec:
  kubernetes: {version: v1.36.3}
  hostDefaults:
    # The first `up` that includes a machine records its host key.
    ssh: {user: ubuntu, hostKey: accept-new}
  groups:
    control: {roles: [etcd, control-plane, worker]}
    workers: {roles: [worker]}
  charts:
    - name: shop
      namespace: shop
      chart: charts/shop
      values: {greeting: hello}
