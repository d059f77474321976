# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Installs and removes packages with apt, dnf, yum and zypper.

# online COMMAND...: runs a command that downloads, with the proxy of the spec if it has one.
online() (
  set -a
  # shellcheck disable=SC1091 # a file on the host
  [ ! -f /etc/kubewright-proxy.env ] || . /etc/kubewright-proxy.env
  exec env "$@"
)

# spare NAMES: fails if the package manager would remove packages that the plan does not remove.
spare() {
  lost=''
  for other in $1; do
    case " ${leaving-} $lost " in *" $other "*) ;; *) lost="$lost $other" ;; esac
  done
  [ -z "$lost" ] || refuse "this would remove packages of the host:$lost; \
remove or replace them yourself if the host does not need them, or do without the new package"
}

# lost_debs ARGUMENT...: prints the packages that apt-get would remove.
lost_debs() {
  apt-get -s "$@" | sed -n -e 's/^Remv \([^ :]*\).*/\1/p' -e 's/^Purg \([^ :]*\).*/\1/p'
}

# lost_rpms MANAGER VERB NAME...: prints the packages that others would replace. These managers stop
# at a conflict by themselves, but have no option that forbids a replacement.
lost_rpms() {
  if [ "$1" = zypper ]; then
    verb=$2
    shift 2
    online ZYPP_LOCK_TIMEOUT=600 zypper -n --xmlout "$verb" --dry-run "$@" \
      | sed -n '/<to-remove>/,/<\/to-remove>/s/.*<solvable type="package" name="\([^"]*\)".*/\1/p'
    return
  fi
  online "$@" --assumeno >"$state/tmp/packages"
  # dnf 5 also says that a package replaces its own former version, and adds no architecture.
  sed -n 's/^  *replacing  *\([^ ]*\).*/\1/p' "$state/tmp/packages" | while read -r other; do
    sed -n 's/^ \([^ ][^ ]*\).*/\1/p' "$state/tmp/packages" | grep -qxF -e "$other" -e "${other%.*}" \
      || rpm -q --qf '%{NAME}\n' "$other"
  done
} 2>/dev/null

# install_deb MANAGER NAME...: installs missing packages.
install_deb() {
  shift
  wanted=$1 missing=''
  list_debs
  has_deb "$1" && return 0
  for name; do has_deb "$name" || missing="$missing $name"; done
  deb_names >"$state/tmp/debs" || return 1
  # shellcheck disable=SC2086 # a list of names
  run_apt $missing || return 1
  list_debs
  deb_names | grep -vxF -f "$state/tmp/debs" >>"$state/prior/new-debs"
  has_deb "$wanted" || refuse "apt-get did not install $wanted"
}

# deb_names: prints the installed packages of the last `list_debs`, after a line that is none.
deb_names() {
  echo -
  printf '%s\n' "$debs" | tr ' ' '\n' | sed -n 's|^installed/||p'
}

# run_apt NAME...: installs packages, and keeps existing configuration files.
run_apt() {
  tries=60 updated='' removes=false
  while :; do
    online DEBIAN_FRONTEND=noninteractive apt-get -q -y --no-install-recommends \
      -o "APT::Get::Remove=$removes" -o DPkg::Lock::Timeout=120 -o Dpkg::Options::=--force-confdef \
      -o Dpkg::Options::=--force-confold install "$@" >"$state/tmp/packages" 2>&1 && return
    apt_waited && continue
    case $removes$said in
      false*'remove is disabled'*)
        spare "$(lost_debs --no-install-recommends install "$@")" || return 1
        removes=true
        continue
        ;;
    esac
    if [ "$tries" -le 0 ] || [ -n "$updated" ]; then
      printf '%s\n' "$said"
      return 1
    fi
    updated=1 removes=false
    finish_dpkg
    # One dead source fails the update, but apt still gets the lists of the others.
    until online apt-get -q update >"$state/tmp/packages" 2>&1; do
      apt_waited || break
    done
    # Its errors and warnings tell why a package may still be missing.
    cat "$state/tmp/packages"
  done
}

# finish_dpkg: apt refuses to work while dpkg has the journal of a run that was interrupted.
finish_dpkg() {
  set -- /var/lib/dpkg/updates/[0-9]*
  [ ! -e "$1" ] || DEBIAN_FRONTEND=noninteractive dpkg --force-confdef --force-confold --configure -a
}

# apt_waited: waits if another apt-get has kept the last one from its work, but not for ever. Old releases
# ignore Lock::Timeout, and `update` always does. What the last one printed is in $said.
apt_waited() {
  said=$(cat "$state/tmp/packages")
  case $said in
    *'ould not get lock'* | *'nable to acquire the dpkg frontend lock'*) ;;
    *) return 1 ;;
  esac
  tries=$((tries - 1))
  [ "$tries" -gt 0 ] && sleep 2
}

# install_rpm MANAGER NAME...
install_rpm() {
  manager=$1 wanted=$2 missing=''
  shift
  has_rpm "$1" && return 0
  for name; do has_rpm "$name" || missing="$missing $(provider "$manager" "$name")"; done
  rpm_names >"$state/tmp/rpms" || return 1
  # shellcheck disable=SC2086 # a list of names
  run_rpm "$manager" $missing || return 1
  rpm_names | grep -vxF -f "$state/tmp/rpms" >>"$state/prior/new-rpms"
  has_rpm "$wanted" || refuse "$manager did not install $wanted"
}

# provider MANAGER NAME: prints the package to ask for. Of two that provide iptables, dnf would take
# iptables-legacy, which the distribution's firewall does not use.
provider() {
  [ "$1 $2" = 'dnf iptables' ] \
    && online dnf -q repoquery --whatprovides iptables --qf '%{name}\n' </dev/null | grep -m 1 -x iptables-nft \
    || printf '%s\n' "$2"
}

# install_modules MANAGER NAME: without a version, dnf would install those of the newest kernel.
install_modules() {
  install_rpm "$1" "$2-$(uname -r)" || refuse "cannot install $2-$(uname -r); if the repositories \
no longer have it, run \`$1 install kernel $2 && $1 update\` on the host, and reboot it"
}

rpm_names() {
  echo -
  rpm -qa --qf '%{NAME}\n'
}

# run_rpm MANAGER NAME...: with -q, it would not print why a repository fails.
run_rpm() {
  manager=$1
  shift
  spare "$(lost_rpms "$manager" install "$@")" || return 1
  case $manager in
    # 106: it has skipped a repository, such as one with a key that nobody has accepted.
    zypper) online ZYPP_LOCK_TIMEOUT=600 zypper -n install "$@" || [ $? -eq 106 ] ;;
    *) online "$manager" -y install "$@" ;;
  esac >"$state/tmp/packages" 2>&1 && return
  cat "$state/tmp/packages"
  # The operator sees only the last lines, and yum follows the cause with a page of advice.
  grep -E 'Could not retrieve mirrorlist|curl#[0-9]|\[Errno 14\]' "$state/tmp/packages" | tail -n 2
  conflict=$(grep ' conflicts with ' "$state/tmp/packages" | head -n 1)
  [ -z "$conflict" ] || echo "${conflict#*: }; remove the host's package yourself if the host \
does not need it, or do without the new package"
  return 1
}

# restore_programs MANAGER PROGRAMS: reinstalls the packages that have lost one. It needs observe-programs.sh.
restore_programs() {
  names=$(lost_programs "$2" | cut -d ' ' -f 1 | sort -u)
  [ -n "$names" ] || return 0
  # shellcheck disable=SC2086 # a list of names
  case $1 in
    apt) run_apt --reinstall $names ;;
    zypper) online ZYPP_LOCK_TIMEOUT=600 zypper -n install --force $names || [ $? -eq 106 ] ;;
    *) online "$1" -y reinstall $names ;;
  esac
  names=$(lost_programs "$2" | cut -d ' ' -f 1 | sort -u | tr '\n' ' ')
  [ -z "$names" ] || refuse "cannot reinstall ${names% }: on the host, install a version that its repository still has"
}

# import_key FILE: trusts the key that the file of a repository names, and no other.
import_key() {
  online rpm --import "$(sed -n -e "s/\$basearch/$(uname -m)/g" -e 's/^gpgkey=//p' "$1")"
}

# forget_lists FILE: yum keeps a repository's lists by its name, and rejects older ones of another URL.
forget_lists() {
  yum -q --disablerepo='*' --enablerepo="$(basename "$1" .repo)" clean metadata
}

# upgrade_deb MANAGER NAME MINOR PROGRAM PROGRAM-MINOR: installs the newest release of the minor,
# unless the program has its minor already.
upgrade_deb() {
  has_minor "$4" "$5" || run_apt "$2=$3.*"
}

upgrade_rpm() {
  ! has_minor "$4" "$5" || return 0
  # It has the lists of the former minor's repository, which has the same name.
  case $1 in
    zypper) online zypper -n refresh; run_rpm zypper "$2>=$3" ;;
    *) "$1" -q clean expire-cache && run_rpm "$1" "$2-$3.*" ;;
  esac
}

# has_minor PROGRAM MINOR
has_minor() {
  case $("$1" --version 2>/dev/null) in
    *" v$2."*) return 0 ;;
  esac
  return 1
}

# keep_deb MANAGER PACKAGES: marks packages as installed by hand.
keep_deb() {
  list_debs
  names=$(automatic_deb "$2")
  # shellcheck disable=SC2086 # a list of names
  [ -z "$names" ] || apt-mark manual $names
}

keep_rpm() {
  # zypper removes nothing by itself.
  [ "$1" != zypper ] || return 0
  names=''
  for wanted in $2; do
    found=$(rpm -q --whatprovides --qf '%{NAME} ' "${wanted%/*}" 2>/dev/null) || continue
    names="$names $found"
  done
  [ -n "$names" ] || return 0
  # The second form is that of dnf 5, and yum has no such command without yum-utils.
  # shellcheck disable=SC2086 # a list of names
  case $1 in
    yum) ! command -v yumdb >/dev/null 2>&1 || yumdb set reason user $names ;;
    *) "$1" -q mark install $names || "$1" -q mark user $names ;;
  esac
}

# is_needed NAME COMMAND...: whether the command, which pretends to remove the package, fails. apt and
# dnf would also remove the packages that need it, so it stays, with its service.
is_needed() {
  name=$1
  shift
  why=$("$@" 2>&1) && return 1
  if users=$(printf '%s\n' "$why" | grep -e ' depends on ' -e ' is needed by '); then
    why="others need it:$users"
  else
    # dpkg also fails while another program has its lock, for which apt waits.
    [ "$1" = rpm ] || return 1
    why="rpm cannot tell whether others need it: $why"
  fi
  note="$name stays, because $(printf '%s' "$why" | tr -s '[:space:]' ' ')"
  spared="$spared /etc/$name /var/lib/$name "
  case "$stopped " in
    *" $name.service "*) needed="$needed $name.service" ;;
  esac
}

remove_deb() {
  [ -n "$(dpkg-query -W -f '${Status}' "$2" 2>/dev/null)" ] || return 0
  ! is_needed "$2" dpkg --no-act --purge "$2" || return 0
  verb=purge
  # The containers of pods are gone. To purge docker.io would delete all others, with their volumes.
  for data in /var/lib/docker/containers/*/ /var/lib/docker/volumes/*/; do
    if [ "$2" = docker.io ] && [ -d "$data" ]; then
      # shellcheck disable=SC2034 # read in steps.sh
      verb=remove note='/var/lib/docker stays, because it has containers or volumes of others'
    fi
  done
  apt_remove "$verb" "$2" || return 1
  # `autoremove` would also take what was there before us.
  [ -s "$state/prior/new-debs" ] || return 0
  # By default, apt keeps a package that another only suggests, as systemd does libip4tc2.
  names=$(lost_debs -o APT::AutoRemove::SuggestsImportant=false autoremove \
    | grep -xF -f "$state/prior/new-debs")
  [ -n "$names" ] || return 0
  # An unused package of the host may need one of them by now.
  # shellcheck disable=SC2086 # a list of names
  lost_debs "$verb" $names | grep -qvxF "$names" || apt_remove "$verb" $names
}

# apt_remove VERB NAME...
apt_remove() {
  finish_dpkg
  DEBIAN_FRONTEND=noninteractive apt-get -q -y -o DPkg::Lock::Timeout=120 "$@"
}

# remove_rpm MANAGER NAME: another package may provide the name, as iptables-nft does.
remove_rpm() {
  new=$state/prior/new-rpms
  if rpm -q "$2" >/dev/null 2>&1; then
    names=$2
  else
    # The host's owner may have installed a provider in the place of ours.
    names=$(rpm -q --whatprovides --qf '%{NAME}\n' "$2" 2>/dev/null | grep -sxF -f "$new") || return 0
  fi
  # shellcheck disable=SC2086 # a list of names
  set -- "$1" $names
  # A kernel's packages are installed in several versions.
  ! is_needed "$2" rpm -e --test --allmatches "$2" || return 0
  rpm_remove "$1" "$2" || return 1
  [ "$1" != zypper ] || return 0
  names=$("$1" -q repoquery --unneeded --qf '%{name}\n' 2>/dev/null | grep -sxF -f "$new") || return 0
  # shellcheck disable=SC2086 # a list of names
  ! rpm -e --test --allmatches $names || rpm_remove "$1" $names
}

# remove_modules MANAGER NAME: the package stays if the host had it before, for another kernel.
remove_modules() {
  ! grep -qsxF "$2" "$state/prior/new-rpms" || remove_rpm "$@"
}

# rpm_remove MANAGER NAME...: by itself, dnf would also take dependencies that were there before us.
rpm_remove() {
  manager=$1
  shift
  case $manager in
    zypper) zypper -q remove -y --no-clean-deps "$@" ;;
    *) "$manager" -q remove -y --setopt=clean_requirements_on_remove=0 "$@" ;;
  esac
}
