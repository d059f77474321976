# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Keeps the cache of binaries small.

# keep_cached FOLDER DIGEST...: removes the files of all other digests, which no run continues with.
keep_cached() {
  folder=$1
  shift
  for file in "$folder"/*; do
    [ -f "$file" ] || continue
    # Parts of an upload have the digest and an ending.
    name=${file##*/}
    case " $* " in
      *" ${name%%.*} "*) ;;
      *) rm -f "$file" ;;
    esac
  done
}
