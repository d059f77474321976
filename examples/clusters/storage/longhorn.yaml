# SPDX-License-Identifier: Apache-2.0
# This cluster does not enforce NetworkPolicy, and `up` fails its checks if there are such objects.
networkPolicies: {restrictInternalTraffic: false}
