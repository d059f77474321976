# SPDX-License-Identifier: Apache-2.0
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  - level: RequestResponse
    verbs: [create, update, patch, delete]
    resources: [{group: rbac.authorization.k8s.io}]
  - level: Metadata
