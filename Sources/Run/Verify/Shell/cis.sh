# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Prints the settings of running components and the modes of files, for the CIS benchmark. It only reads.

# paths LABEL PATH...
paths() {
  label=$1
  shift
  for path; do [ ! -e "$path" ] || stat -L -c "path $label %a %U:%G %n" "$path"; done
}

value_of() { printf '%s\n' "$flags" | sed -n "s/^$1=//p" | tail -n 1; }

# program NAME FLAG...: other flags may have secrets, so it prints only these.
program() {
  name=$1
  shift
  pid=$(systemctl show -p MainPID "$name.service") && pid=${pid#*=}
  [ "${pid:-0}" != 0 ] && [ -r "/proc/$pid/cmdline" ] || return 0
  echo "running $name"
  # A flag is `--name=value`, `--name value`, or a switch.
  flags=$(tr '\0' '\n' <"/proc/$pid/cmdline" | awk '
    /^-/ { if (open) print open "=true"; open = ""; sub(/^--?/, ""); if (/=/) print; else open = $0; next }
    open { print open "=" $0; open = "" }
    END { if (open) print open "=true" }')
  for flag; do printf '%s\n' "$flags" | sed -n "s/^$flag=/flag $name $flag /p"; done
  unit=$(systemctl show -p FragmentPath "$name.service")
  paths "$name-unit" "${unit#*=}"
  for flag in config kubeconfig data-dir; do paths "$name-$flag" "$(value_of "$flag")"; done
  file=$(value_of config)
  [ ! -f "$file" ] || head -n 2000 "$file" | awk -v name="$name" '{ print "config", name, $0 }'
  file=$(value_of encryption-provider-config)
  [ ! -f "$file" ] || grep -Eo '(aescbc|aesgcm|identity|kms|secretbox)"?:' "$file" | sed -n '1s/^\([a-z]*\).*/provider \1/p'
}

files() {
  paths cni /etc/cni/net.d/*
  paths admin /etc/kubernetes/admin.conf /etc/kubernetes/super-admin.conf
  paths proxy-kubeconfig /etc/kubernetes/proxy.conf
  paths ca /etc/kubernetes/pki/ca.crt
  find -L /etc/kubernetes/pki | head -n 500 | while read -r file; do
    paths pki "$file"
    case $file in *.crt) paths certificates "$file" ;; *.key) paths keys "$file" ;; esac
  done
} 2>/dev/null
