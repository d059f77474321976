// SPDX-License-Identifier: Apache-2.0

import CYaml

/// Writes a document as YAML, each part in its own style.
package enum YAMLWriter {
  /// Serializes a document; returns nil if memory runs out.
  ///
  /// Non-ASCII characters are escaped, so that all of them are visible in a terminal.
  package static func text(of node: YAMLNode) -> String? {
    var bytes: [UInt8] = []
    let isComplete = withUnsafeMutablePointer(to: &bytes) { output in
      var emitter = yaml_emitter_t()
      guard yaml_emitter_initialize(&emitter) == 1 else { return false }
      defer { yaml_emitter_delete(&emitter) }
      yaml_emitter_set_output(
        &emitter,
        { output, piece, count in
          output?.assumingMemoryBound(to: [UInt8].self).pointee
            .append(contentsOf: UnsafeBufferPointer(start: piece, count: count))
          return 1
        },
        output
      )
      yaml_emitter_set_encoding(&emitter, YAML_UTF8_ENCODING)
      // Long lines are not folded.
      yaml_emitter_set_width(&emitter, -1)
      return emit(&emitter) { yaml_stream_start_event_initialize($0, YAML_UTF8_ENCODING) }
        && emit(&emitter) { yaml_document_start_event_initialize($0, nil, nil, nil, 1) }
        && write(node, &emitter)
        && emit(&emitter) { yaml_document_end_event_initialize($0, 1) }
        && emit(&emitter) { yaml_stream_end_event_initialize($0) }
    }
    return isComplete ? String(decoding: bytes, as: UTF8.self) : nil
  }

  /// Returns false if memory runs out, like libyaml's functions.
  private static func write(_ node: YAMLNode, _ emitter: inout yaml_emitter_t) -> Bool {
    switch node.content {
    case .scalar(let scalar): write(scalar, &emitter)
    case .sequence(let items):
      emit(&emitter) {
        let style = node.isFlow ? YAML_FLOW_SEQUENCE_STYLE : YAML_BLOCK_SEQUENCE_STYLE
        return yaml_sequence_start_event_initialize($0, nil, nil, 1, style)
      }
        && items.allSatisfy { write($0, &emitter) }
        && emit(&emitter) { yaml_sequence_end_event_initialize($0) }
    case .mapping(let entries):
      emit(&emitter) {
        let style = node.isFlow ? YAML_FLOW_MAPPING_STYLE : YAML_BLOCK_MAPPING_STYLE
        return yaml_mapping_start_event_initialize($0, nil, nil, 1, style)
      }
        && entries.allSatisfy { entry in
          write(YAMLNode.text(entry.key), &emitter) && write(entry.value, &emitter)
        }
        && emit(&emitter) { yaml_mapping_end_event_initialize($0) }
    }
  }

  private static func write(_ scalar: YAMLScalar, _ emitter: inout yaml_emitter_t) -> Bool {
    let style =
      switch scalar.style {
      case .plain: YAML_PLAIN_SCALAR_STYLE
      case .singleQuoted: YAML_SINGLE_QUOTED_SCALAR_STYLE
      case .doubleQuoted: YAML_DOUBLE_QUOTED_SCALAR_STYLE
      case .literal: YAML_LITERAL_SCALAR_STYLE
      case .folded: YAML_FOLDED_SCALAR_STYLE
      }
    let text = Array(scalar.text.utf8)
    let tag = scalar.tag.map { Array($0.utf8) + [0] }
    // Without a tag, the type is implicit in both plain and quoted style.
    let isImplicit: Int32 = tag == nil ? 1 : 0
    return emit(&emitter) {
      yaml_scalar_event_initialize(
        $0,
        nil,
        tag,
        text,
        Int32(text.count),
        isImplicit,
        isImplicit,
        style
      )
    }
  }

  private static func emit(
    _ emitter: inout yaml_emitter_t,
    _ fill: (UnsafeMutablePointer<yaml_event_t>) -> Int32
  ) -> Bool {
    var event = yaml_event_t()
    return fill(&event) == 1 && yaml_emitter_emit(&emitter, &event) == 1
  }
}
