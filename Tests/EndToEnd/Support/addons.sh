# SPDX-License-Identifier: Apache-2.0
# Tests DNS, and adds, changes and removes objects of spec.manifests while a client looks up names.
# Source this file after scenario.sh.
# shellcheck shell=sh disable=SC2154 # the script that sources this file sets the variables

# with_addons LINES... writes the original spec with these lines in its `spec` mapping.
with_addons() {
  lines=$(printf '  %s\n' "$@")
  awk -v lines="$lines" '/^  hosts:/ { print lines } { print }' "$work/plain.yaml" >"$spec"
}

# write_manifest PAGE writes a web server with a service, and a client that looks up the service's
# name five times a second.
write_manifest() {
  cat >"$work/web.yaml" <<END
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: web
          image: kubewright.local/busybox:1
          command: [sh, -c, "echo $1 >/tmp/index.html; exec httpd -f -p 8080 -h /tmp"]
          readinessProbe: {httpGet: {path: /, port: 8080}, periodSeconds: 1}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  selector: {app: web}
  ports: [{port: 80, targetPort: 8080}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: client}
spec:
  selector: {matchLabels: {app: client}}
  template:
    metadata: {labels: {app: client}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: client
          image: kubewright.local/busybox:1
          command:
            - sh
            - -c
            - |
              until wget -q -O - http://web/; do sleep 0.2; done
              while sleep 0.2; do
                if nslookup web.default.svc.cluster.local >/dev/null; then echo found; else echo lost; fi
              done
END
}

# client_log COUNT: the client has found the service's name at least COUNT times, and never failed.
client_log() {
  pod=$(api GET '/api/v1/namespaces/default/pods?labelSelector=app%3Dclient' | jq -r '.items[0].metadata.name')
  api GET "/api/v1/namespaces/default/pods/$pod/log" | sort | uniq -c | tee "$work/client.log"
  finds_nothing grep lost "$work/client.log" && [ "$(awk '$2 == "found" { print $1 }' "$work/client.log")" -ge "$1" ]
}

addons_work() {
  cp "$spec" "$work/plain.yaml"
  write_manifest one
  with_addons "manifests: [$work/web.yaml]"
  check "up applies a manifest and waits for its pods" up
  check "a pod finds a service by its name" within 30 client_log 1
  check "a second up changes no objects" changes_nothing

  with_addons "manifests: [$work/web.yaml]" "addons: {dns: {plugins: log}}"
  check "plan shows a changed Corefile" plan_shows "+        log"
  check "up rolls out a changed Corefile" up
  sleep 10
  check "no query failed during the rollout" client_log 20

  write_manifest two
  check "plan shows a changed object" plan_shows "~ deployment/web"
  check "up rolls out a changed object" up
  sed -i 's/replicas: 2/replicas: many/' "$work/web.yaml"
  check "up reports where an object is that the API server rejects" refuses 1 "$work/web.yaml:" run up --yes
  write_manifest three
  sed -i 's/busybox:1/busybox:none/' "$work/web.yaml"
  check "up reports an image that cannot be pulled" refuses 1 "cannot pull kubewright.local/busybox:none" run up --yes --timeout 30
  write_manifest 'four; exit 3'
  check "up reports a pod that crashes" refuses 1 "exit code 3" run up --yes

  cp "$work/plain.yaml" "$spec"
  check "up deletes objects that are no longer in the spec" up
  check "the deleted objects do not exist" refuses 22 "404" api GET /apis/apps/v1/namespaces/default/deployments/web
  check "up then changes nothing" changes_nothing
}
