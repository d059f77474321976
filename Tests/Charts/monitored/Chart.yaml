# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: monitored
description: A chart for tests that renders only with a cluster, because it needs a kind of another tool.
version: 1.0.0
