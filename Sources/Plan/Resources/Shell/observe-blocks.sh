# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Prints the lines between two markers in a file.

# blocks LABEL PATH BEGIN END...: the markers are plain words, so sed can take them as patterns.
# /etc/hosts has a line for each host, and a loop of the shell would take seconds for thousands.
blocks() {
  newline='
'
  while [ $# -gt 0 ]; do
    text=''
    # The dot keeps empty lines at the end.
    [ ! -f "$2" ] || text=$(tr -d '\000' <"$2"; echo .)
    case $text in *"$newline.") text=${text%??} ;; *) text=${text%?} ;; esac
    case $newline$text$newline in
      *"$newline$3$newline"*)
        printf 'block %s ' "$1"
        printf '%s\n' "$text" | sed -n "/^$3\$/,/^$4\$/{ /^$3\$/d; /^$4\$/d; p; }" | hex
        echo
        ;;
    esac
    shift 4
  done
}
