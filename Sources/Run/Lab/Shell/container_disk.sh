# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# sh -s DIRECTORY: creates /var/lib of a container. It needs a mount namespace of its own.

set -eu
PATH=$PATH:/usr/sbin:/sbin
cd "$1"
umask 077
mkdir var-lib
# A kubelet deletes images and evicts pods by the share of its file system that is used, so the outer system's other
# files must not count. The file is sparse, and its holes serve as empty inode tables and as an empty journal.
mke2fs -q -t ext4 -m 0 -J size=32 -E lazy_itable_init=1,lazy_journal_init=1 var-lib.img 64G
# An outer system without loop devices, such as a container, uses the directory itself.
mount -o loop,noinit_itable var-lib.img var-lib || rm var-lib.img
cp -a lower/var/lib/. var-lib
