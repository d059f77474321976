# SPDX-License-Identifier: Apache-2.0
# Authorizes the SSH keys of the cluster's operators, and starts the timer that announces this machine.
# shellcheck shell=sh disable=SC2154 # the lines before this file set the variables

set -eu
umask 077
directory=/etc/kubewright-join

stop() {
  echo "kubewright: $1" >&2
  exit 1
}

command -v curl >/dev/null || stop "this machine has no curl; install it in the image"
home=$(awk -F : -v user="$user" '$1 == user {print $6}' /etc/passwd)
[ -n "$home" ] || stop "this machine has no user $user; set ssh.user for the group $group"
mkdir -p "$home/.ssh" $directory
chmod 0700 $directory
file=$home/.ssh/authorized_keys
# The first line with a key counts, and cloud-init may have restricted the same key.
{
  printf '%s\n' "$keys"
  [ ! -e "$file" ] || grep -vxF -e "$keys" "$file" || :
} >"$file.new"
chown "$user" "$home/.ssh" "$file.new"
sync -d "$file.new" 2>/dev/null || sync
mv "$file.new" "$file"
if command -v restorecon >/dev/null; then restorecon -R "$home/.ssh"; fi

# With an expired password, sshd runs no command even for a key. Hetzner expires root's initial password.
today=$(($(date +%s) / 86400))
if [ -e /etc/shadow ] && awk -F : -v user="$user" -v today=$today '
  $1 == user && $3 != "" && ($3 == 0 || ($5 != "" && $3 + $5 <= today)) {expired = 1}
  END {exit !expired}' /etc/shadow; then
  chage -d $today "$user" || stop "the password of $user has expired; change it in the image"
fi

# AppArmor's profile for curl allows only home and temporary directories.
if [ -f /etc/apparmor.d/curl ]; then
  file=/etc/apparmor.d/local/curl
  (umask 022 && mkdir -p ${file%/*} && { grep -qsxF "$rule" $file || printf '\n%s\n' "$rule" >>$file; })
  # AppArmor may be off.
  apparmor_parser -r -T /etc/apparmor.d/curl || :
fi

printf '%s\n' "$group" >$directory/group
printf '%s\n' "$servers" >$directory/servers
printf '%s\n' "$networks" >$directory/networks
printf '%s\n' "$authority" >$directory/ca.crt
printf '%s\n' "$provider" >$directory/provider
printf 'header = "Authorization: Bearer %s"\n' "$token" >$directory/curlrc
printf '%s\n' "$announce" >$directory/announce

umask 022
printf '%s\n' '[Unit]' 'Description=Announce this machine to its cluster' 'Wants=network-online.target' \
  'After=network-online.target ssh.service sshd.service' '[Service]' 'Type=oneshot' \
  "ExecStart=/bin/sh $directory/announce" >/etc/systemd/system/kubewright-join.service
printf '%s\n' '[Unit]' 'Description=Announce this machine to its cluster' '[Timer]' 'OnActiveSec=0' \
  'OnUnitInactiveSec=30' 'AccuracySec=1' '[Install]' 'WantedBy=timers.target' >/etc/systemd/system/kubewright-join.timer
rm -f /run/kubewright-join.posted
systemctl daemon-reload
systemctl enable --quiet kubewright-join.timer
systemctl restart --no-block kubewright-join.timer
