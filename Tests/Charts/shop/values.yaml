# SPDX-License-Identifier: Apache-2.0
image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
database: db-1
# A shell command at the end of each hook.
hook: "true"
deleteHooks: false
extra: false
fleeting: false
storage: false
