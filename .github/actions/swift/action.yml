# SPDX-License-Identifier: Apache-2.0
name: Swift
description: Installs the Swift of our checks. A runner's own Swift changes with its image.
runs:
  using: composite
  steps:
    - uses: SwiftyLab/setup-swift@v1
      with:
        swift-version: "6.3"
