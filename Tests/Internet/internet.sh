# SPDX-License-Identifier: Apache-2.0
# Starts a fake internet in the network namespace of a lab: see README.md beside this file. Source it after
# checks.sh.
# shellcheck shell=sh disable=SC2154 # the script that sources this file sets the variables

. Tests/Internet/content.sh

internet=$work/internet
internet_servers=
# A private registry in ECR, with copies of the images of registry.k8s.io.
ecr=123456789012.dkr.ecr.us-west-2.amazonaws.com
sites="dl.k8s.io cdn.dl.k8s.io artifacts.k8s.io github.com release-assets.githubusercontent.com registry.k8s.io
  k8s.gcr.io us-west2-docker.pkg.dev registry-1.docker.io auth.docker.io
  download.opensuse.org storage.googleapis.com get.helm.sh api.github.com packages.example charts.example $ecr
  helm.cilium.io docs.tigera.io metallb.github.io traefik.github.io"

# in_background NAME COMMAND... starts a server in the lab's namespace.
in_background() {
  log=$internet/$1.log
  shift
  ip netns exec "$namespace" "$@" >"$log" 2>&1 &
  internet_servers="$internet_servers $!"
}

make_site_certificates() {
  new_key='openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2'
  $new_key -subj '/CN=stand-in internet' -keyout "$internet/ca.key" -out "$internet/ca.crt"
  # shellcheck disable=SC2086 # a list of names
  names=$(printf 'DNS:%s,' $sites)
  $new_key -subj /CN=sites -keyout "$internet/sites.key" -out "$internet/sites.crt" -CA "$internet/ca.crt" \
    -CAkey "$internet/ca.key" -addext basicConstraints=CA:FALSE -addext "subjectAltName=${names%,}"
}

install_internet_tools() {
  install_missing docker-registry:docker-registry dnsmasq:dnsmasq-base apt-ftparchive:apt-utils go:golang-go \
    openssl:openssl python3:python3 curl:curl
}

# internet_up NETWORK VERSION... serves at NETWORK.2, in the running lab whose management network is NETWORK.0/24, with
# the binaries of these Kubernetes releases.
internet_up() {
  install_internet_tools
  mkdir -m 0700 "$internet"
  (shift && collect_content "$internet/content" "$@")
  serve_internet "$1"
}

# serve_internet NETWORK serves what is in $internet/content. It can run again for another lab.
serve_internet() {
  internet_address=$1.2
  # The lab's interface on this machine has the name of its namespace.
  namespace=$(ip -o address show to "$1.1" | awk '{ print $2 }')
  mkdir -p "$internet/faults"
  make_site_certificates 2>"$internet/openssl.log"
  ip -n "$namespace" link set lo up
  ip -n "$namespace" address replace "$internet_address/24" dev management

  # shellcheck disable=SC2086 # a list of names
  printf "$internet_address %s\n" $sites >"$internet/names"
  in_background dns dnsmasq --keep-in-foreground --conf-file=/dev/null --pid-file= --user=root --no-resolv --no-hosts \
    --addn-hosts="$internet/names" --local=/#/ --listen-address="$internet_address" --bind-interfaces
  printf 'version: 0.1\nstorage: {filesystem: {rootdirectory: %s}}\nhttp: {addr: "127.0.0.1:5000"}\n' \
    "$internet/registry" >"$internet/registry.yml"
  in_background registry docker-registry serve "$internet/registry.yml"
  in_background requests python3 -B Tests/Internet/server.py "$internet" "$internet_address" 127.0.0.1:5000
  within 60 ip netns exec "$namespace" curl -s --noproxy '*' -o /dev/null http://127.0.0.1:5000/v2/
  ip netns exec "$namespace" python3 -B Tests/Internet/images.py "$internet/content" 127.0.0.1:5000
  within 60 curl -s --noproxy '*' -o /dev/null --cacert "$internet/ca.crt" --resolve "github.com:443:$internet_address" \
    https://github.com/
}

internet_down() {
  # shellcheck disable=SC2086 # process IDs
  [ -z "$internet_servers" ] || kill $internet_servers 2>/dev/null || :
  internet_servers=
}

# connect HOST: the host finds the sites by their names, trusts them, and has no other source of packages.
connect() {
  # shellcheck disable=SC2016 # expands on the host
  on "$1" sh -ec 'cat >/usr/local/share/ca-certificates/internet.crt
    update-ca-certificates >/dev/null 2>&1
    echo "nameserver $0" >/etc/resolv.conf
    rm -f /etc/apt/sources.list.d/*
    echo "deb [trusted=yes] https://packages.example/ ./" >/etc/apt/sources.list' "$internet_address" <"$internet/ca.crt"
}

# offer_packages PACKAGE... adds more of Ubuntu's packages to the repository.
offer_packages() {
  more=$(download_packages ubuntu 'noble noble-updates' "$@")
  usual=$(readlink "$internet/content/packages")
  mkdir "$internet/packages"
  ln -sf "$usual"/*.deb "$internet/packages"
  ln -sf "$more"/*.deb "$internet/packages"
  cat "$usual/Packages" "$more/Packages" >"$internet/packages/Packages"
  ln -sfn "$internet/packages" "$internet/content/packages"
}

# install_on HOST 'PACKAGE...': a connected host installs packages.
install_on() {
  on "$1" sh -ec "apt-get update -qq
    DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends -o Dpkg::Options::=--force-unsafe-io $2" >/dev/null
}

# internet_fault NAME NUMBER sets a fault; 0 ends it.
internet_fault() {
  echo "$2" >"$internet/fault" && mv "$internet/fault" "$internet/faults/$1"
}

# was_asked PATTERN: a line of the log matches. Its words are the client, the method, the host, the path and the status.
was_asked() {
  grep -E -m 3 -- "$1" "$internet/requests.log"
}

# stand_in_digests prints the key of `artifacts` with which Kubewright accepts the fake internet's builds.
stand_in_digests() {
  echo "digests: {$(printf '%s: source, ' etcd cni-plugins containerd runc aws-iam-authenticator \
    ecr-credential-provider kube-router crictl restic flannel-cni-plugin)helm: source}"
}
