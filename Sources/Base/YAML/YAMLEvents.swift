// SPDX-License-Identifier: Apache-2.0

import CYaml
import Values

/// Streams libyaml's parser events for a text.
///
/// libyaml is bundled with the Yams package. Yams itself needs all of Foundation, which is a fifth
/// of a static binary.
final class YAMLEvents {
  enum Event {
    case streamStart
    case documentStart
    case documentEnd
    case streamEnd
    case alias(String)
    case scalar(YAMLScalar, anchor: String?)
    case sequenceStart(anchor: String?, isFlow: Bool)
    case mappingStart(anchor: String?, isFlow: Bool)
    /// The end of a sequence or of a mapping.
    case end
  }

  private let text: YAMLText
  /// How many bytes of the text the parser has consumed.
  private var offset = 0
  private let parser: UnsafeMutablePointer<yaml_parser_t>

  init(_ text: YAMLText) throws(YAMLError) {
    self.text = text
    parser = .allocate(capacity: 1)
    parser.initialize(to: yaml_parser_t())
    guard yaml_parser_initialize(parser) == 1 else {
      throw YAMLError(at: text.start, "not enough memory to parse the file")
    }
    yaml_parser_set_encoding(parser, YAML_UTF8_ENCODING)
    yaml_parser_set_input(
      parser,
      { events, buffer, size, length in
        guard let events else { return 0 }
        length?.pointee = Unmanaged<YAMLEvents>.fromOpaque(events).takeUnretainedValue()
          .fill(UnsafeMutableRawBufferPointer(start: buffer, count: size))
        return 1
      },
      Unmanaged.passUnretained(self).toOpaque()
    )
  }

  deinit {
    yaml_parser_delete(parser)
    parser.deallocate()
  }

  /// Copies the next bytes of the text, and returns their count.
  private func fill(_ buffer: UnsafeMutableRawBufferPointer) -> Int {
    let length = min(buffer.count, text.bytes.count - offset)
    text.bytes[offset..<offset + length].withUnsafeBytes { buffer.copyMemory(from: $0) }
    offset += length
    return length
  }

  /// Returns the next raw libyaml event, which the caller must delete.
  /// - Throws: `YAMLError` if the text is not YAML.
  func parse() throws(YAMLError) -> yaml_event_t {
    var event = yaml_event_t()
    guard yaml_parser_parse(parser, &event) == 1 else { throw fault }
    return event
  }

  /// - Throws: `YAMLError` if the text is not YAML.
  func next() throws(YAMLError) -> (event: Event, position: SourcePosition) {
    var event = try parse()
    defer { yaml_event_delete(&event) }
    return (Self.event(event), text.position(event.start_mark))
  }

  private static func event(_ event: yaml_event_t) -> Event {
    switch event.type {
    case YAML_DOCUMENT_START_EVENT: .documentStart
    case YAML_DOCUMENT_END_EVENT: .documentEnd
    case YAML_ALIAS_EVENT: .alias(string(event.data.alias.anchor) ?? "")
    case YAML_SCALAR_EVENT: .scalar(scalar(event), anchor: string(event.data.scalar.anchor))
    case YAML_SEQUENCE_START_EVENT:
      .sequenceStart(
        anchor: string(event.data.sequence_start.anchor),
        isFlow: event.data.sequence_start.style == YAML_FLOW_SEQUENCE_STYLE
      )
    case YAML_MAPPING_START_EVENT:
      .mappingStart(
        anchor: string(event.data.mapping_start.anchor),
        isFlow: event.data.mapping_start.style == YAML_FLOW_MAPPING_STYLE
      )
    case YAML_SEQUENCE_END_EVENT, YAML_MAPPING_END_EVENT: .end
    case YAML_STREAM_START_EVENT: .streamStart
    default: .streamEnd
    }
  }

  private static func scalar(_ event: yaml_event_t) -> YAMLScalar {
    let scalar = event.data.scalar
    let style: YAMLScalar.Style =
      switch scalar.style {
      case YAML_SINGLE_QUOTED_SCALAR_STYLE: .singleQuoted
      case YAML_DOUBLE_QUOTED_SCALAR_STYLE: .doubleQuoted
      case YAML_LITERAL_SCALAR_STYLE: .literal
      case YAML_FOLDED_SCALAR_STYLE: .folded
      default: .plain
      }
    let bytes = UnsafeBufferPointer(start: scalar.value, count: scalar.length)
    return YAMLScalar(String(decoding: bytes, as: UTF8.self), style, tag: string(scalar.tag))
  }

  private static func string(_ text: UnsafeMutablePointer<yaml_char_t>?) -> String? {
    text.map { String(cString: $0) }
  }

  /// The error that stopped the parser.
  private var fault: YAMLError {
    let failed = parser.pointee
    guard let problem = failed.problem.map({ String(cString: $0) }) else {
      return YAMLError(at: text.start, "not enough memory to parse the file")
    }
    if failed.error == YAML_READER_ERROR {
      let character = StrayCharacter.name(UInt32(truncatingIfNeeded: failed.problem_value))
      return YAMLError(
        at: text.position(offset: failed.problem_offset),
        "the character \(character) is not allowed in YAML"
          + (failed.problem_value == 0 ? ": \(UserText.nulAdvice)" : "")
      )
    }
    return YAMLError(
      problem,
      at: text.position(ofFault: failed.problem_mark),
      in: text,
      context: failed.context.map {
        YAMLError.Context(
          text: String(cString: $0),
          position: text.position(ofFault: failed.context_mark)
        )
      }
    )
  }
}
