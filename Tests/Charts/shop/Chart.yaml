# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: shop
description: A chart for tests, with what real charts have beside plain objects.
version: 1.0.0
