# SPDX-License-Identifier: Apache-2.0
ipam: {mode: kubernetes}
kubeProxyReplacement: true
k8sServiceHost: $(kubewright.apiHost)
k8sServicePort: $(kubewright.apiPort)
