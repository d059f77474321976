# SPDX-License-Identifier: Apache-2.0
# Shared by the scenarios with kube-router and flannel. Source this file after scenario.sh.
# shellcheck shell=sh disable=SC2154 # the script that sources this file sets the variables

# need_programs NAME...: no distribution of the lab has these binaries.
need_programs() {
  [ -n "${KUBEWRIGHT_NETWORK:-}" ] || skip "KUBEWRIGHT_NETWORK names no directory with the binaries $*"
  for file; do
    [ -f "$KUBEWRIGHT_NETWORK/$file" ] || { echo "$KUBEWRIGHT_NETWORK has no $file" >&2; exit 64; }
  done
  install_missing apt-ftparchive:apt-utils
  kubectl=$(release 1.34.3)/kubectl
}

# write_network_spec YAML [OPTION...]: the spec of `lab spec OPTION...`, with YAML merged into it.
write_network_spec() {
  patch=$1
  shift
  lab spec --kubernetes v1.34.3 "$@" | with_release 1.34.3 \
    | sed "s|sources: \[|&{directory: \"$KUBEWRIGHT_NETWORK\"}, |" \
    | merged "$patch" >"$spec"
}

patiently() { run "$@" --timeout "$patience"; }

kubectl() {
  "$kubectl" --kubeconfig /dev/null --server "https://$network.11:6443" --cache-dir "$work/kubectl" \
    --certificate-authority "$pki/authorities/cluster.crt" --client-certificate "$pki/certs/admin.crt" \
    --client-key "$pki/keys/admin.key" "$@"
}

# start_pods NAME:NODE...: each has the label run=NAME, and serves a page of many packets at port 8080.
start_pods() {
  within 60 kubectl get serviceaccount default || return 1
  for pod; do
    kubectl run "${pod%:*}" --image kubewright.local/busybox:1 \
      --overrides "{\"spec\": {\"nodeName\": \"${pod#*:}\", \"terminationGracePeriodSeconds\": 0}}" --command -- \
      /bin/busybox sh -c 'mkdir /www; cp /bin/busybox /www/index.html; exec httpd -f -p 8080 -h /www' || return 1
  done
  kubectl wait --for condition=Ready pod --all --timeout "${patience}s"
}

# fetches FROM TO [INDEX]: a pod gets the page of another one, at its first address or the one with that index.
fetches() {
  address=$(kubectl get pod "$2" -o "jsonpath={.status.podIPs[${3:-0}].ip}") || return 1
  case $address in *:*) address="[$address]" ;; esac
  kubectl exec "$1" -- /bin/busybox sh -c "timeout 30 wget -q -O /dev/null 'http://$address:8080/'"
}
