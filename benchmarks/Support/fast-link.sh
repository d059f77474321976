# SPDX-License-Identifier: Apache-2.0
# Runs Kubewright on this machine, which has the binaries and uploads them to the hosts.
# shellcheck shell=bash disable=SC2154,SC2034 # it shares variables with the script that sources it

. benchmarks/Support/lab.sh

lab=bench network=172.30.99
spec=$work/cluster.yaml
hosts=$work/.kubewright/lab/$lab/hosts
servers=$network.11 pki=$work/.kubewright/$lab/pki

# The lab's directory has only the image of CoreDNS, which kubeadm's hosts do not get either.
write_spec() {
  "$kubewright" lab spec -f "$topology" --kubernetes "v$version" | with_release "$version" \
    | sed '/^  addons:/d; s/^spec:/&\n  addons: {dns: {type: none}}/; s|, {directory: "[^"]*/lab"}||' >"$spec"
}

# new_cache SPEC gives `up` a cache with only the binaries and their digests. So it packs its uploads, as a first run
# does.
new_cache() {
  [ -d "$work/cache" ] || preparing "getting the images of pause and BusyBox" "$kubewright" plan -f "$1"
  rm -rf "$work/cache" "${pki%/pki}"
  mkdir -p "$work/cache/kubewright/artifacts"
  ln -s "$KUBEWRIGHT_CACHE/artifacts/programs" "$work/cache/kubewright/artifacts"
}

# new_hosts: three hosts that have nothing yet, and their spec.
new_hosts() {
  start_hosts 3
  preparing "getting Kubernetes $version" write_spec
  new_cache "$spec"
}

# up [SPEC]
up() { XDG_CACHE_HOME=$work/cache "$kubewright" up -f "${1:-$spec}" --yes --no-verify; }

# logins prints the name, address and key file of each host, and writes their host keys to known_hosts.
logins() {
  awk -v known="$work/known_hosts" '{gsub(/"/, "")}
    $2 == "name:" {name = $3} $1 == "address:" {address = $2} $1 == "identityFile:" {file = $2}
    $1 == "hostKey:" {print address, $2, $3 >known; print name, address, file}' "$spec"
}
