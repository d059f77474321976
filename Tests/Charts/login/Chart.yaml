# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: login
description: Puts the passwords of its values wherever charts put them.
version: 1.0.0
