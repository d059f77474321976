// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Commands
import Platform

@main
enum Kubewright {
  static func main() async {
    NameService.beIndependent()
    OpenFileLimit.raise()
    await KubewrightCommand.run()
  }
}
