# SPDX-License-Identifier: Apache-2.0
# Tests two charts in one namespace: one leaves with a privileged hook, and others scale the one that stays.
# The scenario charts sources this file after scenario.sh.
# shellcheck shell=sh disable=SC2154 # the script that sources this file sets the variables

# small_chart NAME writes a chart with the template on standard input.
small_chart() {
  mkdir -p "$work/$1/templates"
  echo "{apiVersion: v2, name: $1, version: 1.0.0}" >"$work/$1/Chart.yaml"
  cat >"$work/$1/templates/all.yaml"
}

write_neighbors() {
  small_chart leaving <<END
{apiVersion: v1, kind: ConfigMap, metadata: {name: leaving}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: farewell, annotations: {helm.sh/hook: pre-delete}}
spec:
  template:
    spec:
      hostNetwork: true
      restartPolicy: Never
      containers: [{name: a, image: "registry.k8s.io/e2e-test-images/busybox:1.37.0-2", command: ["true"]}]
END
  small_chart staying <<END
apiVersion: apps/v1
kind: Deployment
metadata: {name: idle}
spec:
  replicas: 0
  minReadySeconds: 1
  selector: {matchLabels: {app: idle}}
  template:
    metadata: {labels: {app: idle}}
    spec: {terminationGracePeriodSeconds: 9007199254740993, containers: [{name: a, image: a}]}
END
}

neighbors_work() {
  idle=/apis/apps/v1/namespaces/shared/deployments/idle
  write_neighbors
  cp "$spec" "$work/plain.yaml"
  cat >>"$spec" <<END
    - {name: leaving, namespace: shared, chart: leaving, podSecurity: privileged}
    - {name: staying, namespace: shared, chart: staying, podSecurity: baseline,
       ignoreFields: [{kind: Deployment, paths: [/spec/minReadySeconds]}]}
END
  check "two charts share a namespace" apply --no-verify
  api GET $idle >"$work/idle.json"
  check "a large number is exact" grep -F 9007199254740993 "$work/idle.json"
  api PATCH $idle '{"spec": {"minReadySeconds": 7}}' >/dev/null
  check "an ignored field is no drift" changes_nothing
  sed -i '/name: leaving/d' "$spec"
  check "--yes does not cover a delete hook" refuses 1 'does not cover this plan' apply --no-verify
  check "a saved plan has the hook" prints 'run job/farewell' run plan --save "$work/farewell.json"
  check "the hook runs with its chart's pod security level" run up --plan "$work/farewell.json" --no-verify --timeout 40
  check "the namespace then has that of the other chart" lacks privileged api GET /api/v1/namespaces/shared
  cp "$work/plain.yaml" "$spec"
}
