# SPDX-License-Identifier: Apache-2.0
# Plants a password in every place that can hold one, and searches every kind of output for them.
# shellcheck shell=sh disable=SC2154 # the script that sources this file sets the variables

outputs=$work/outputs
planted=$work/planted.yaml
drop_in=/etc/systemd/system/kubelet.service.d/90-example.conf

# forbid_digest: no output may have the start of the digest of standard input.
forbid_digest() { sha256sum | cut -c 1-12 >>"$work/forbidden"; }

# password NAME prints a password, and forbids it with its base64 and their digests.
password() {
  for form in "zq$1" "$(printf %s "zq$1" | base64)"; do
    echo "${form%%=*}" >>"$work/forbidden"
    printf %s "$form" | forbid_digest
    echo "$form" | forbid_digest
  done
  echo "zq$1"
}

# plant FILE LINE adds a line to a file of node-2.
plant() {
  # shellcheck disable=SC2016 # for the host's shell
  on node-2 sh -c 'mkdir -p "${1%/*}" && echo "$2" >>"$1" && cat "$1"' plant "$1" "$2" >"$work/host-file" \
    && forbid_digest <"$work/host-file"
}

# keep NAME ARGUMENT... runs kubewright, and keeps what it prints.
keep() (
  file=$outputs/$1 status=0
  shift
  mkdir -p "$outputs"
  "$kubewright" "$@" >"$file" 2>&1 || status=$?
  tail -n 40 "$file"
  exit "$status"
)

# keep_plans NAME SPEC
keep_plans() {
  keep "$1.txt" plan -f "$2" --save "$outputs/$1.saved" && keep "$1.verbose" plan -f "$2" --verbose --why \
    && keep "$1.json" plan -f "$2" -o json && keep "$1.md" plan -f "$2" -o markdown
}

keep_reports() {
  keep status status -f "$planted" && keep status.json status -f "$planted" -o json \
    && keep metrics status -f "$planted" -o prometheus && keep report report -f "$planted" -o "$outputs/report.html" \
    && keep explain explain -f "$planted" node-2 /etc/example/pin \
    && keep bundle support-bundle -f "$planted" -o "$work/planted.tar.gz" \
    && tar -xzf "$work/planted.tar.gz" -C "$outputs"
}

plant_former_files() {
  plant /etc/containerd/config.toml "# registry: $(password containerd)" \
    && plant /etc/iscsi/iscsid.conf "node.session.auth.password = $(password chap)" \
    && plant /etc/fstab "//files/a /mnt cifs noauto,password=$(password cifs) 0 0" \
    && plant /etc/fstab '/swapfile none swap noauto 0 0' \
    && plant "$drop_in" "# Environment=HTTP_PROXY=http://me:$(password dropin)@127.0.0.1:9"
}

# write_planted ROUND KEYS-OF-A-FILE DROP-IN writes a spec and its files, with the passwords of that round.
write_planted() {
  for name in pin other registry proxy; do password "$name$1" >"$work/$name"; done
  echo "{password: $(password "value$1"), pin: $(password "chart$1")}" >"$work/values.yaml"
  cat >"$work/objects.yaml" <<END
apiVersion: v1
kind: Secret
metadata:
  name: planted
  annotations: {kubectl.kubernetes.io/last-applied-configuration: '{"stringData": {"c": "$(password "note$1")"}}'}
data: {a: $(printf %s "$(password "data$1")" | base64)}
stringData: {b: $(password "text$1")}
END
  sed -e '/^  hostDefaults:/,+1d' -e '/^  network:/d' -e 's/passwordFile: password/passwordFile: registry/' \
    -e "/^  artifacts: /s|{directory:|{directory: $(dirname "$(helm_program)")}, &|" "$spec" >"$planted"
  cat >>"$planted" <<END
  addons: {componentMetrics: {}}
  network: {policy: none, httpProxy: {url: "http://127.0.0.1:9", login: {username: me, passwordFile: proxy}}}
  manifests: [objects.yaml]
  charts: [{name: login, namespace: default, chart: $PWD/Tests/Charts/login, values: values.yaml}]
  hostDefaults:
    system:
      files:
        - {path: /etc/iscsi/iscsid.conf, content: "node.startup = $1\n"}
        - {path: /etc/example/pin, from: pin, secret: true}
        - {path: /etc/example/other, $2}
        - {path: $drop_in, content: "[Service]\n$3\n"}
END
}

plant_by_hand() {
  plant /var/lib/kubelet/config.yaml "# $(password byhand)" \
    && api PATCH /api/v1/namespaces/default/configmaps/login "{\"data\": {\"theirs\": \"$(password patched)\"}}"
}

shows_changes() {
  for text in '-node.startup = one' '+node.startup = two' '/etc/example/pin  secret, other contents' \
    'b: (secret, changed)' 'checksum/secret: (secret, changed)' '-(1 hidden line)'; do
    grep -F -- "$text" "$outputs/two.txt" || { echo "not shown: $text"; return 1; }
  done
}

# check_secrets leaves the cluster as $spec has it.
check_secrets() {
  write_planted one 'from: other, secret: true' ''
  check "plans with new secrets, and with files of the host" keep_plans one "$planted"
  check "up applies the saved one" keep one.up up -f "$planted" --plan "$outputs/one.saved" --verbose --no-verify
  check "people add secrets by hand" plant_by_hand
  write_planted two 'content: open' "Restart=no\nExecStartPre=/bin/sh -c 'cat /etc/example/pin; sleep 0.2; exit 1'"
  check "plans with changed secrets" keep_plans two "$planted"
  check "they show what changes" shows_changes
  check "a bad drop-in prints a secret, and stops up" refuses 1 '[redacted]' keep two.up up -f "$planted" --yes --no-verify
  check "it has not reached the second host" lacks ExecStartPre on node-2 cat "$drop_in"
  write_planted two 'content: open' ''
  check "up repairs the first one" keep repair.up up -f "$planted" --yes --no-verify -o json
  check "status, report, explain and the bundle" keep_reports
  echo 73194286 >>"$work/forbidden"
  sed -i 's/^stringData: .*/stringData: {b: 73194286}/' "$work/objects.yaml"
  check "the API server rejects a Secret" refuses 1 'secret/planted' keep rejected plan -f "$planted"
  sed -i 's/^{/{refuse: true, /' "$work/values.yaml"
  check "a chart rejects a password" refuses 2 'is too weak' keep weak plan -f "$planted"
  echo "password: *$(password star)" >"$work/values.yaml"
  check "a password is no YAML" refuses 2 'needs quotes' keep star validate -f "$planted"

  check "plans that remove the secrets and the metrics" keep_plans last "$spec"
  check "ports keep their rules while services listen" lacks '^ *--A .* -j DROP' cat "$outputs/last.verbose"
  check "up removes them" keep last.up up -f "$spec" --plan "$outputs/last.saved" --no-verify
  check "and then the rules" lacks 'dport (2381|10249)' on node-1 iptables -S
  check "nothing is left to do" run plan --detailed-exitcode
  check "no output and no record has a secret or its digest" \
    finds_nothing grep -roF -f "$work/forbidden" "$outputs" "$pki/.."
}
