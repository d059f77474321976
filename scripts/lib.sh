# SPDX-License-Identifier: Apache-2.0
# Shared by all scripts: the cache's directories, missing packages, and the build.
# Functions that print a path return failures themselves, because bash ignores set -e inside $(...).
# shellcheck shell=sh

# Outside the clone, so that a second clone builds in seconds.
KUBEWRIGHT_CACHE=${XDG_CACHE_HOME:-$HOME/.cache}/kubewright
KUBEWRIGHT_BUILD=${KUBEWRIGHT_BUILD:-$KUBEWRIGHT_CACHE/build}
KUBEWRIGHT_RELEASE=${KUBEWRIGHT_RELEASE:-$KUBEWRIGHT_CACHE/static}

. scripts/archives.sh

say() {
  printf '== %s\n' "$*" >&2
}

# alone COMMAND... runs COMMAND when no other script does the same kind of work: building or installing.
alone() (
  # macOS has no flock. SwiftPM locks its own directory.
  command -v flock >/dev/null || { "$@"; exit; }
  mkdir -p "$KUBEWRIGHT_CACHE"
  case $1 in
    swift) lock_file=$KUBEWRIGHT_CACHE/build.lock holder=build ;;
    *) lock_file=$KUBEWRIGHT_CACHE/scripts.lock holder=installation ;;
  esac
  flock -n "$lock_file" true || say "waiting for another $holder, which holds $lock_file"
  flock "$lock_file" "$@"
)

# The words before a command that needs root.
as_root=
[ "$(id -u)" = 0 ] || as_root='sudo --preserve-env=http_proxy,https_proxy,no_proxy,HTTPS_PROXY,NO_PROXY'

# is_installed COMMAND PACKAGE: many machines have a dynamic busybox, which cannot stand in for busybox-static.
is_installed() {
  installed=$(command -v "$1" || command -v "/usr/sbin/$1") || return 1
  case $2 in *-static) ! ldd "$installed" 2>/dev/null | grep -q ' => ' ;; esac
}

# install_missing COMMAND:PACKAGE... installs the packages of Debian or Ubuntu whose commands are absent.
# shellcheck disable=SC2086 # lists of words
install_missing() {
  missing=
  for pair in "$@"; do
    (is_installed "${pair%%:*}" "${pair#*:}") || missing="$missing ${pair#*:}"
  done
  [ -n "$missing" ] || return 0
  if ! command -v apt-get >/dev/null; then
    echo "this system has no apt-get: install the equivalents of these Debian packages:$missing" >&2
    return 1
  fi
  say "installing packages:$missing"
  alone $as_root apt-get update -qq >&2
  # Automatic updates often hold dpkg's lock on a new machine.
  alone $as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends \
    -o DPkg::Lock::Timeout=300 $missing >/dev/null
}

# ubuntu_archive prints the URL of Ubuntu's archive, which debootstrap knows.
ubuntu_archive() {
  awk '$1 == "default_mirror" && $2 !~ /old-releases/ { print $2; exit }' /usr/share/debootstrap/scripts/gutsy
}

# install_ubuntu_keyring installs the keys of Ubuntu's archive. Debian has a package for them from 13 on.
install_ubuntu_keyring() {
  [ ! -e /usr/share/keyrings/ubuntu-archive-keyring.gpg ] || return 0
  install_missing debootstrap:debootstrap
  archive=$(ubuntu_archive)
  package=$(mktemp)
  curl -sS --fail --max-time 20 -o "$package" \
    "$archive/pool/main/u/ubuntu-keyring/ubuntu-keyring_2023.11.28.1_all.deb" \
    && echo "36de43b15853ccae0028e9a767613770c704833f82586f28eb262f0311adb8a8  $package" | sha256sum -c --quiet >&2 \
    && alone dpkg -i "$package" >/dev/null && answer=0 || answer=1
  rm -f "$package"
  return "$answer"
}

# preset_kernel sets what nodes need of the kernel that all lab hosts share. Otherwise a host that stops being a
# node would put the previous values back for all others.
preset_kernel() {
  install_missing sysctl:procps
  sysctl -q -w vm.overcommit_memory=1 vm.panic_on_oom=0 kernel.panic=10 kernel.panic_on_oops=1 \
    kernel.keys.root_maxkeys=1000000 kernel.keys.root_maxbytes=25000000 fs.inotify.max_user_instances=8192 \
    fs.inotify.max_user_watches=524288 vm.max_map_count=1048576
}

# python_with MODULE... makes sure that python3 has the modules. If it does not, the function puts a
# virtual environment that has them first in PATH.
python_with() {
  python3 -c "import $(echo "$*" | tr ' ' ',')" 2>/dev/null && return 0
  venv=$KUBEWRIGHT_CACHE/python
  if ! [ -x "$venv/bin/aws" ]; then
    say "installing Python packages"
    python3 -c 'import ensurepip' 2>/dev/null || install_missing pyvenv-absent:python3-venv
    python3 -m venv "$venv"
    "$venv/bin/pip" install --quiet 'moto[server]==5.2.5' awscli==1.46.3 boto3==1.44.8 pyyaml==6.0.4 jsonschema==4.26.0
  fi
  PATH=$venv/bin:$PATH
  export PATH
}

# write_cxx_module DIRECTORY: with it, clang parses C++'s standard headers and BoringSSL's public headers once, not
# for each of the 500 files. swift-crypto and swift-nio-ssl each have a copy of BoringSSL.
write_cxx_module() {
  mkdir -p "$1"
  # clang notices changed headers, but not that it now takes those of another GCC.
  cxx_library=$(clang -print-file-name=libstdc++.a 2>/dev/null || :)
  if [ "$cxx_library" != "$(cat "$1/library" 2>/dev/null)" ]; then
    rm -rf "$1/compiled"
    printf '%s\n' "$cxx_library" >"$1/library"
  fi
  [ ! -s "$1/first.h" ] || return 0
  printf '#include <%s>\n' algorithm atomic iterator limits memory optional string_view utility >"$1/standard.h"
  echo 'module Standard [system] { header "standard.h" export * }' >"$1/map"
  echo '#include "standard.h"' >"$1/first.part"
  for copy in CCryptoBoringSSL CNIOBoringSSL; do
    printf '#include "standard.h"\n#include <%s.h>\n' $copy >"$1/all-$copy.h"
    printf 'module All%s { header "all-%s.h" export * }\n' $copy $copy >>"$1/map"
    printf '#if __has_include(<%s.h>)\n#include "all-%s.h"\n#endif\n' $copy $copy >>"$1/first.part"
  done
  mv "$1/first.part" "$1/first.h"
}

# swift_build ARGUMENT... and swift_test ARGUMENT... name the build system: from Swift 6.4 on, the default one does not
# write the list of objects that link_statically reads. swift_test runs the tests that scripts/test has built.
# For an editor's index and for a debugger, use `swift build`.
swift_build() {
  if [ "$(uname)" = Linux ]; then
    write_cxx_module "$KUBEWRIGHT_CACHE/cxx"
    # With the strict hash, two build directories share no module, because their BoringSSL may differ.
    for flag in -fmodules -Xclang=-fmodules-strict-context-hash -fno-implicit-module-maps \
      "-fmodules-cache-path=$KUBEWRIGHT_CACHE/cxx/compiled" "-fmodule-map-file=$KUBEWRIGHT_CACHE/cxx/map" \
      "--include=$KUBEWRIGHT_CACHE/cxx/first.h"; do
      set -- -Xcxx "$flag" "$@"
    done
  fi
  # One compiler for a whole module reads its imports once, instead of once for each batch of files. Only batches can
  # keep many cores busy, though. With threads, it writes the object for each file that SwiftPM expects.
  cores=$(getconf _NPROCESSORS_ONLN)
  if [ "$cores" -le 4 ]; then
    for flag in -whole-module-optimization -disable-batch-mode "$cores" -num-threads; do set -- -Xswiftc "$flag" "$@"; done
  fi
  # BoringSSL is optimized in debug builds too: otherwise, each backup's scrypt takes seconds.
  set -- swift build --build-system native --disable-index-store -debug-info-format none -Xcxx -O2 "$@"
  [ "$({ { alone "$@" 2>&1 3>&- && echo built >&3; } | build_progress >&2; } 3>&1)" = built ]
}

# build_progress copies a build's output, without the remark that no flag turns off. On a terminal, steps share a line.
build_progress() (
  wipe=
  [ ! -t 1 ] || wipe=$(printf '\r\033[K')
  while IFS= read -r line; do
    case ${wipe:+terminal}:$line in
      *':remark: Incremental compilation has been disabled'*) ;;
      terminal:\[[0-9]*) printf '%s%.79s' "$wipe" "$line" ;;
      *) printf '%s%s\n' "$wipe" "$line" ;;
    esac
  done
)

swift_test() { swift test --build-system native --skip-build --scratch-path "$KUBEWRIGHT_BUILD" "$@"; }

# build_folder prints where the link $KUBEWRIGHT_BUILD/debug leads, also before the first build.
build_folder() { swift build --build-system native --show-bin-path --scratch-path "$KUBEWRIGHT_BUILD"; }

# forbid_warnings makes warnings in our targets errors (Package.swift). All checks call it, so they share one build.
forbid_warnings() { export KUBEWRIGHT_WARNINGS="${KUBEWRIGHT_WARNINGS:-error}"; }

# build_program builds kubewright and prints the path of the binary. If KUBEWRIGHT_PROGRAM names one, it is
# taken as it is.
build_program() {
  if [ -n "${KUBEWRIGHT_PROGRAM:-}" ]; then
    printf '%s\n' "$KUBEWRIGHT_PROGRAM"
    return
  fi
  say "building kubewright (the first time, about 7 minutes on two cores)"
  swift_build --scratch-path "$KUBEWRIGHT_BUILD" --product kubewright || return
  printf '%s\n' "$KUBEWRIGHT_BUILD/debug/kubewright"
}

# build_release PRODUCT: a small binary is worth more than some percent of speed.
build_release() {
  set -- --product "$1"
  if [ "$(uname)" = Linux ]; then
    # Without both flags, the linker keeps each public function of a library, also if nothing calls it.
    for flag in -function-sections -internalize-at-link; do set -- -Xswiftc -Xfrontend -Xswiftc "$flag" "$@"; done
  fi
  swift_build -c release -Xswiftc -Osize --scratch-path "$KUBEWRIGHT_RELEASE" "$@"
}

# conda_forge DIRECTORY PACKAGE... installs packages without what they depend on. An interruption leaves no DIRECTORY.
conda_forge() (
  place=$1
  shift
  mkdir -p "${place%/*}"
  exec 9>"$place.lock"
  flock 9
  [ ! -d "$place" ] || exit 0
  rm -rf "$place.part"
  alone micromamba create --quiet --yes --no-deps --channel conda-forge --prefix "$place.part" "$@" >&2 || exit
  mv "$place.part" "$place"
)

# release VERSION prints a directory with the binaries of a real release, such as 1.34.3.
release() {
  folder=$KUBEWRIGHT_CACHE/releases/$1
  conda_forge "$folder" "kubernetes-server=$1" "kubernetes-node=$1" "kubernetes-client=$1" || return
  printf '%s\n' "$folder/bin"
}

# old_etcd VERSION prints a directory with etcd and etcdctl of a real release, such as 3.3.10.
old_etcd() {
  conda_forge "$KUBEWRIGHT_CACHE/releases/etcd-$1" "etcd=$1" || return
  printf '%s\n' "$KUBEWRIGHT_CACHE/releases/etcd-$1/bin"
}

# helm_program prints the path of Helm, in the release that Kubewright fetches.
helm_program() {
  conda_forge "$KUBEWRIGHT_CACHE/releases/helm-4.2.0" kubernetes-helm=4.2.0 || return
  printf '%s\n' "$KUBEWRIGHT_CACHE/releases/helm-4.2.0/bin/helm"
}

# sops_programs prints a directory with sops and age.
sops_programs() {
  conda_forge "$KUBEWRIGHT_CACHE/releases/sops-3.13.1" go-sops=3.13.1 age=1.3.1 || return
  printf '%s\n' "$KUBEWRIGHT_CACHE/releases/sops-3.13.1/bin"
}

# reference_programs VERSION prints a directory with kubectl, the five server binaries, etcd, Helm, sops and age.
reference_programs() (
  etcd=$(etcd_programs) && etcd_version=$(etcd_release) || exit
  links=$KUBEWRIGHT_CACHE/releases/reference-$1-etcd-$etcd_version
  programs=$(release "$1") && helm=$(helm_program) && sops=$(sops_programs) || exit
  mkdir -p "$links"
  ln -sf "$programs/kubectl" "$programs/kube-apiserver" "$etcd"/etcd* \
    "$programs/kube-controller-manager" "$programs/kube-scheduler" "$programs/kubelet" "$programs/kube-proxy" \
    "$helm" "$sops/sops" "$sops/age-keygen" "$links"
  printf '%s\n' "$links"
)

# newest_release prints the newest release that `release` can get, or nothing.
newest_release() {
  command -v micromamba >/dev/null || return 0
  micromamba search --json --channel conda-forge kubernetes-server 2>/dev/null \
    | sed -n 's/^ *"version": "\(1\.[0-9]*\.[0-9]*\)",\{0,1\}$/\1/p' | sort -V | tail -n 1
}

# network_plugins prints a directory with the CNI plugins.
network_plugins() {
  conda_forge "$KUBEWRIGHT_CACHE/releases/plugins" cni-plugins || return
  printf '%s\n' "$KUBEWRIGHT_CACHE/releases/plugins/lib/cni"
}

# with_release VERSION copies the output of `lab spec`, with the directories of `etcd_programs`, `release` and
# `network_plugins` in place of the published binaries.
with_release() (
  programs=$(release "$1") && plugins=$(network_plugins) || exit
  DIRECTORIES="{directory: \"$programs\"}, {directory: \"$plugins\"}" awk '
    /^  artifacts: / && (at = index($0, "published")) {
      $0 = substr($0, 1, at - 1) ENVIRON["DIRECTORIES"] substr($0, at + length("published"))
    }
    { print }' | with_etcd
)

# need_swift ends the script unless Swift is installed.
need_swift() {
  command -v swift >/dev/null 2>&1 && return 0
  echo "${0##*/}: Swift 6.2 or newer is needed: https://swift.org/install" >&2
  [ -z "${SUDO_USER:-}" ] || echo "${0##*/}: sudo has its own PATH, so run it without sudo" >&2
  exit 1
}

# serve_releases PORT VERSION... serves real releases on 127.0.0.1. It sets $sources for a spec and $server, its
# process ID. conda-forge has the binaries; without micromamba, they come from the projects' own site.
# shellcheck disable=SC2034 # read by the scripts that call it
serve_releases() {
  sources='' server=''
  command -v micromamba >/dev/null || return 0
  port=$1
  shift
  mirror=$KUBEWRIGHT_CACHE/releases/mirror
  mkdir -p "$mirror/release"
  plugins=$(network_plugins)
  for version in "$@"; do
    programs=$(release "$version")
    for program in kube-apiserver kube-controller-manager kube-scheduler kubelet kube-proxy kubectl kubeadm; do
      # Another script may be serving the file.
      [ -s "$programs/$program.sha256" ] || sha256sum "$programs/$program" | cut -d ' ' -f 1 >"$programs/$program.sha256"
    done
    mkdir -p "$mirror/v$version/bin/linux"
    ln -sfn "$programs" "$mirror/v$version/bin/linux/amd64"
    echo "v$version" >"$mirror/release/stable-${version%.*}.txt"
  done
  python3 -m http.server --bind 127.0.0.1 --directory "$mirror" "$port" >/dev/null 2>&1 &
  server=$!
  sources="{mirror: \"http://127.0.0.1:$port\"}, {directory: $plugins}, "
}

# install_static_libraries: the tools and archives that a static binary is linked from.
install_static_libraries() {
  set -- objcopy:binutils
  for library in libc.a:libc6-dev libstdc++.a:g++ libz.a:zlib1g-dev; do
    # clang prints the bare name of a file that it does not find.
    case $(clang -print-file-name="${library%%:*}") in
      /*) ;;
      *) set -- "$@" "no-such-command:${library#*:}" ;;
    esac
  done
  install_missing "$@"
}

# link_statically FILE [DIRECTORY]: links what swift built in DIRECTORY once more, as a static binary. Without
# DIRECTORY, it takes what build_program built.
link_statically() {
  install_static_libraries
  # An interrupted run may have left it.
  rm -rf "$1.objects"
  mkdir "$1.objects"
  clang -c scripts/static.c -o "$1.objects/0.o"
  (
    cd "${2:-$KUBEWRIGHT_BUILD/debug}" || exit
    number=0
    # Of Yams, we use libyaml alone. Yams' own part would bring all of Foundation, with its languages
    # and calendars.
    grep -v /Yams.build/ kubewright.product/Objects.LinkFileList | while read -r object; do
      case $object in
        *.swift.o)
          # The tables to unwind Swift's functions take 5 MB, and only exceptions would need them.
          number=$((number + 1))
          objcopy --remove-section .eh_frame "$object" "$1.objects/$number.o"
          ;;
        *) echo "$object" ;;
      esac
    done >"$1.list"
    swiftc -static-executable -use-ld=lld -o "$1" "$1.objects"/*.o @"$1.list" \
      -Xlinker --defsym=main=kubewright_main -Xlinker -s -Xlinker --gc-sections -Xlinker --icf=all \
      -Xlinker --wrap=__register_frame_info -Xlinker --wrap=__deregister_frame_info -Xlinker --wrap=dlsym \
      -lFoundationEssentials -l_FoundationCShims -l_FoundationCollections -lz -lstdc++
  )
  rm -r "$1.objects" "$1.list"
}
