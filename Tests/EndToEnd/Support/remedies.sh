# SPDX-License-Identifier: Apache-2.0
# Parts of the scenario status-findings: pods that do not end, restarts that would cause an outage, and the rarer remedies.
# shellcheck shell=sh disable=SC2154,SC2034 # it shares variables with the scenario

# start_on NODE NAME [METADATA] [SPEC]: starts a pod with a grace period of one second.
start_on() {
  create "{apiVersion: v1, kind: Pod, metadata: {name: $2, ${3-}}, spec: {nodeName: $1, terminationGracePeriodSeconds: 1,
    containers: [{name: main, image: 'kubewright.local/busybox:1', command: [/bin/busybox, sleep, '9999']}], ${4-}}}"
}

# The kubelet cannot delete a volume that has a mount in it. A finalizer keeps a second pod, which is not a fault.
hold_pods() {
  start_on node-3 kept 'finalizers: [example.org/keep]' && kubectl wait pod/kept --for condition=Ready --timeout 60s \
    && on node-2 sh -ec 'cd /var/lib/kubelet/pods/*/volumes/*empty-dir/scratch; mkdir busy; mount -t tmpfs tmpfs busy' \
    && kubectl delete pod kept store-0 --wait=false
}

# The file system is the host's own, and its next boot mounts it again. The newest records of pods are lost.
abort_disk() {
  on node-2 findmnt -n -o SOURCE /var/lib | grep -x '/dev/loop[0-9]*' \
    && on node-2 sh -c 'mount -o remount,errors=remount-ro /var/lib && mount -o remount,abort /var/lib'
}

# start_store: a StatefulSet's pod runs on node-2, and may move.
start_store() {
  kubectl delete statefulset store --ignore-not-found --cascade=foreground && kubectl cordon node-3 \
    && api POST "$apps/statefulsets" "{\"metadata\": {\"name\": \"store\"}, \"spec\": {$(template store "$idle" \
      '"volumes": [{"name": "scratch", "emptyDir": {}}]' '"volumeMounts": [{"name": "scratch", "mountPath": "/data"}]')}}" \
    && within 60 has_ready statefulsets/store 1 && kubectl uncordon node-3
}

stop_reboot() {
  start_store && kubectl create poddisruptionbudget store --selector app=store --min-available 1 \
    && edit_spec '{upgrade: {drainTimeout: 2}}' && refuses 1 'disruption budget' kubewright reboot node-2 \
    && edit_spec '{upgrade: {drainTimeout: 600}}' && kubectl delete poddisruptionbudget store
}

part_ending() {
  check "a StatefulSet runs" start_store
  fault "a pod that does not end" 'pods-not-ending node-2' hold_pods
  check "a finalizer causes no finding" satisfies 'length == 1' "$work/findings.json"
  cure 'follow_all && within 60 has_ready statefulsets/store 1'
  kubectl patch pod kept --type merge -p '{"metadata": {"finalizers": null}}'

  fault "a reboot that stops" operation-unfinished stop_reboot
  cure 'lab reboot node-2 && kubewright up'

  fault "a disk error" 'disk-read-only node-2' eval 'start_store && abort_disk'
  check "the reboot continues without the pods that cannot end" prints 'have not ended' follow
  cure 'within 60 has_ready statefulsets/store 1 && kubectl delete statefulset store'

  fault="a broken runc"
  on node-2 sh -c 'mount --bind /bin/false "$(command -v runc)"'
  check "$fault: a rebuild fails" refuses 1 'starts no pod after its rebuild' kubewright up --rebuild node-2 --timeout 30
  on node-2 sh -c 'umount "$(command -v runc)"'
  cure 'prints "a pod starts on node-2" kubewright up -v --rebuild node-2 && lacks probe kubectl get pods -n kube-system'
}

resolve_with() { each sh -c "echo '${1:+nameserver $1}' >/etc/resolv.conf"; }
dns_revision() { kubectl get deployment coredns -n kube-system -o 'jsonpath={.metadata.generation}'; }
has_stale_dns() { soon 'any(.rule == "input-changed")' && jq 'map(select(.rule == "input-changed"))' "$work/all.json" >"$work/findings.json"; }

part_resolvers() {
  fault="new name servers"
  check "DNS pods start with a name server" eval 'resolve_with "$network.12" && kubewright up \
    && kubectl delete pods -n kube-system -l k8s-app=kube-dns --now && soon ". == []"'
  resolve_with 127.0.0.53
  check "a server that pods cannot use is no reason for a restart" eval 'has_stale_dns && lacks "rollout restart" cat "$work/all.json"'
  resolve_with "$network.11"
  revision=$(dns_revision)
  check "nor is a server that does not answer" eval 'has_stale_dns && refuses 1 refused follow && same "$revision" "$(dns_revision)"'
  on node-1 systemd-run --unit names systemd-socket-activate --accept --listen "$network.11:53" true
  cure 'follow && on node-1 systemctl stop names'
  resolve_with '' && kubewright up
}

# A script that gives the certificate in the file $0 an end in the past.
expire='openssl genrsa 2048 >"$0.key"; openssl x509 -in "$0" -signkey "$0.key" -days -1 -out "$0.new"; cat "$0.new" >"$0"; rm "$0".*'

expire_in_state() {
  openssl req -new -key "$pki/keys/front-proxy-client@node-1.key" -subj /CN=front-proxy-client \
    | openssl x509 -req -CA "$pki/authorities/front-proxy.crt" -CAkey "$pki/authorities/front-proxy.key" -set_serial 7 \
      -days -1 -out "$pki/certs/front-proxy-client@node-1.crt"
}

fail_snapshot() {
  on node-3 sh -ec 'cd /run/systemd/system; mkdir kubewright-etcd-snapshot.service.d
    printf "[Service]\nExecStartPre=/bin/false\n" >kubewright-etcd-snapshot.service.d/fail.conf
    systemctl daemon-reload; systemctl start kubewright-etcd-snapshot || :
    rm -r kubewright-etcd-snapshot.service.d; systemctl daemon-reload'
}

# The kubelet corrects the condition every ten seconds.
report_pressure() {
  for _ in $(seq 12); do
    kubectl patch node node-3 --subresource status -p '{"status": {"conditions": [{"type": "PIDPressure", "status": "True"}]}}'
    sleep 0.5
  done >/dev/null &
}

lack_volumes() {
  for name in one two; do
    start_on node-3 $name '' 'volumes: [{name: absent, configMap: {name: absent}}], initContainers: [{name: first,
      image: "kubewright.local/busybox:1", volumeMounts: [{name: absent, mountPath: /absent}]}]' || return 1
  done
}

# The plugin hangs until it is replaced.
hang_plugin() {
  on node-2 sh -ec 'rm "$0"; cat >"$0"; chmod +x "$0"' /opt/cni/bin/host-local <<'END' && start_on node-2 waiting
#!/bin/sh
while [ "$(head -c 2 "$0")" = '#!' ]; do sleep 1; done
exec "$0"
END
}

idle_controller() {
  on node-1 sh -ec 'sed -i "s/--leader-elect[ =]/--controllers=garbagecollector &/" /etc/systemd/system/kube-controller-manager.service
    systemctl daemon-reload; systemctl restart kube-controller-manager' \
    && kubectl create deployment ignored --image kubewright.local/busybox:1 --replicas 0
}

part_remedies() {
  fault "an upgraded runtime" 'input-changed node-3' on node-3 sh -c 'cp /usr/bin/containerd /usr/bin/next; mv /usr/bin/next /usr/bin/containerd'
  cure follow_all
  fault "a deleted unit" 'service-missing node-3' \
    on node-3 sh -c 'systemctl stop kube-proxy; rm /etc/systemd/system/kube-proxy.service; systemctl daemon-reload'
  cure follow_all
  fault "a stopped timer" 'host-drift node-3' on node-3 systemctl stop kubewright-routes-watch.timer
  cure follow
  fault "an expired certificate" 'certificate-expired node-3' on node-3 sh -ec "$expire" /var/lib/kubelet/pki/kubelet.crt
  cure follow_all
  fault "an expired certificate in the state" certificates-due expire_in_state
  cure follow_all
  fault "a failed snapshot" 'snapshot-failed node-3' fail_snapshot
  cure follow_all
  fault "little memory" 'memory-low node-3' \
    on node-3 sh -c 'sed "s/^MemAvailable:.*/MemAvailable: 9000 kB/" /proc/meminfo >/run/meminfo; mount --bind /run/meminfo /proc/meminfo'
  cure 'follow_all && on node-3 umount /proc/meminfo'
  fault "too many processes" 'node-pressure node-3' report_pressure
  cure 'follow_all && wait $!'
  fault "a cloud's taint" 'node-uninitialized node-3' kubectl taint node node-3 node.cloudprovider.kubernetes.io/uninitialized=true:NoSchedule
  cure follow_all
  fault "a firewall on the control plane" 'traffic-blocked node-1' block node-1 "PREROUTING -s $network.13 -p tcp --dport 6443"
  cure 'follow_all && unblock'
  fault "a deleted ServiceCIDR" service-network-deleted kubectl delete servicecidr kubernetes --wait=false
  cure follow_all
  fault "a service that was turned off" maintenance-stopped kubectl create configmap kubewright-maintenance -n kube-system --from-literal heartbeat=1
  cure 'follow 1'
  fault "a system pod that crashes" 'system-pod-down node-3' create '{apiVersion: apps/v1, kind: DaemonSet,
    metadata: {name: logs, namespace: kube-system}, spec: {selector: {matchLabels: {app: logs}}, template: {
      metadata: {labels: {app: logs}}, spec: {nodeSelector: {kubernetes.io/hostname: node-3},
        containers: [{name: main, image: "kubewright.local/busybox:1", command: [/bin/busybox, "false"]}]}}}}'
  cure 'follow_all && kubectl delete daemonset logs -n kube-system'
  fault "pods without their volumes" 'pods-stuck node-3' lack_volumes
  cure 'follow_all && kubectl delete pod one two --now'
  fault "a plugin that hangs" 'pods-not-started node-2' hang_plugin
  cure 'follow_all && kubectl wait pod/waiting --for condition=Ready --timeout 60s && kubectl delete pod waiting'
  fault "a controller that is turned off" controller-idle idle_controller
  cure 'follow_all && kubectl delete deployment ignored'
}

# ask_etcd PATH JSON
ask_etcd() {
  curl -sS --fail-with-body --max-time 20 --cacert "$pki/authorities/etcd.crt" --cert "$pki/certs/etcd-healthcheck-client.crt" \
    --key "$pki/keys/etcd-healthcheck-client.key" -d "$2" "https://$network.11:2379/v3/$1"
}

raise_alarm() {
  member=$(ask_etcd maintenance/status '{}' | satisfies .header.member_id) \
    && ask_etcd maintenance/alarm "{\"action\": \"ACTIVATE\", \"memberID\": $member, \"alarm\": \"$1\"}"
}

lose_quorum() {
  on node-2 systemctl stop etcd && on node-3 systemctl stop etcd && soon 'any(.rule == "etcd-quorum")' \
    && jq 'map(select(.rule == "etcd-quorum"))' "$work/all.json" >"$work/findings.json"
}

part_alarms() {
  fault "an unknown member" etcd-members ask_etcd cluster/member/add "{\"peerURLs\": [\"https://$network.19:2380\"], \"isLearner\": true}"
  cure follow_all
  fault "an alarm about space" etcd-full raise_alarm NOSPACE
  cure follow
  fault "a false alarm" etcd-alarm raise_alarm CORRUPT
  cure follow_all
  fault="two lost members"
  check "$fault: status names etcd-quorum" lose_quorum
  cure 'follow 1'
}
