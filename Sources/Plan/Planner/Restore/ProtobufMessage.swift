// SPDX-License-Identifier: Apache-2.0

/// A Kubernetes object as etcd stores it, or a nested message of such an object.
///
/// It decodes individual protobuf fields by number, and treats invalid fields as missing. Source:
/// protobuf.dev, "Encoding"; runtime.Unknown of Kubernetes' apimachinery.
struct ProtobufMessage {
  private let bytes: ArraySlice<UInt8>

  private init(_ bytes: ArraySlice<UInt8>) { self.bytes = bytes }

  init(value: [UInt8]) {
    self = value.starts(with: "k8s\0".utf8) ? Self(value.dropFirst(4))[2] : Self([])
  }

  /// The first field with this number; empty if there is none.
  subscript(number: UInt64) -> Self { all(number).first ?? Self([]) }

  func all(_ number: UInt64) -> [Self] {
    var rest: ArraySlice<UInt8> = bytes
    var found: [Self] = []
    while let tag = Self.varint(&rest) {
      let length: UInt64? =
        switch tag & 7 {
        case 0: UInt64(rest.prefix { $0 >= 128 }.count + 1)
        case 1: 8
        case 2: Self.varint(&rest)
        case 5: 4
        default: nil
        }
      guard let length, length <= rest.count else { break }
      if tag >> 3 == number { found.append(Self(rest.prefix(Int(length)))) }
      rest = rest.dropFirst(Int(length))
    }
    return found
  }

  var text: String { String(decoding: bytes, as: UTF8.self) }

  var integer: UInt64? {
    var rest: ArraySlice<UInt8> = bytes
    return Self.varint(&rest)
  }

  private static func varint(_ bytes: inout ArraySlice<UInt8>) -> UInt64? {
    var value: UInt64 = 0
    for shift in stride(from: 0, to: 64, by: 7) {
      guard let byte = bytes.popFirst() else { return nil }
      value |= UInt64(byte & 127) << shift
      if byte < 128 { return value }
    }
    return nil
  }
}
