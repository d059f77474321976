# SPDX-License-Identifier: Apache-2.0
image: kubewright.local/busybox:1
database: db-1
# A shell command at the end of each hook.
hook: "true"
extra: false
