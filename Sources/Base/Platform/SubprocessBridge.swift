// SPDX-License-Identifier: Apache-2.0

#if canImport(System)
package import System
#else
package import SystemPackage
#endif

/// Creates the paths and descriptors that swift-subprocess expects.
///
/// On macOS they are types of the module System, which differ from those of SystemPackage.
package enum SubprocessBridge {
  package static func path(_ text: String) -> FilePath { FilePath(text) }

  package static func descriptor(_ number: Int32) -> FileDescriptor {
    FileDescriptor(rawValue: number)
  }
}
