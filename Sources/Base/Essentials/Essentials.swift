// SPDX-License-Identifier: Apache-2.0

// The rest of Foundation needs 47 MB of ICU on Linux. macOS has it in the system, and only whole.
#if canImport(FoundationEssentials)
@_exported public import FoundationEssentials
#else
@_exported public import Foundation
#endif
