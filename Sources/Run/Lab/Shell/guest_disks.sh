# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# sh -s DIRECTORY: creates the disks of a virtual machine as sparse files. It needs a mount namespace of its own.

set -eu
PATH=$PATH:/usr/sbin:/sbin
cd "$1"
umask 077
mount -t overlay overlay -o ro,lowerdir=seed:lower root
# The holes of a new file read as zeros, so nobody has to write the inode tables and the journal.
mke2fs -q -t ext4 -E lazy_itable_init=0,lazy_journal_init=1 -d root disk 16G
truncate -s 256M swap
mkswap -q swap
