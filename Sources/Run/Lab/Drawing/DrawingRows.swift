// SPDX-License-Identifier: Apache-2.0

/// The graph of a drawing: machines and shared segments are nodes, and links are edges.
struct DrawingGraph: Equatable {
  struct Node: Equatable {
    /// The name of a machine or a segment; only segment names contain a space.
    var name: String
    /// Nil for a segment.
    var machine: Machine?
  }

  struct End: Equatable {
    var node: String
    /// Nil at a segment.
    var plug: LinkEnd?
  }

  struct Edge: Equatable {
    var first: End
    var second: End

    var ends: [End] { [first, second] }

    /// Returns the end opposite to `node`; nil if the edge does not reach `node`.
    func other(than node: String) -> End? {
      if first.node == node { return second }
      return second.node == node ? first : nil
    }
  }

  private(set) var nodes: [Node]
  private(set) var edges: [Edge] = []

  init(_ topology: Topology) {
    nodes = topology.machines.map { Node(name: $0.name, machine: $0) }
    for (number, link) in topology.links.enumerated() {
      let ends = link.ends.map { End(node: $0.machine, plug: $0) }
      if link.isCable {
        edges.append(Edge(first: ends[0], second: ends[1]))
      } else {
        let hub = "segment \(number + 1)"
        nodes.append(Node(name: hub))
        edges += ends.map { Edge(first: $0, second: End(node: hub)) }
      }
    }
  }
}

/// Assigns the nodes of a drawing to rows.
///
/// A group of linked nodes starts with its centre. Nodes that are linked only to the centre, such
/// as the operator's machine at a border switch, are above it.
struct DrawingRows: Equatable {
  private(set) var rows: [[String]] = []
  private var rowOf: [String: Int] = [:]

  init(_ graph: DrawingGraph, machinesInRow: Int) {
    var neighbours: [String: [String]] = [:]
    for edge in graph.edges {
      neighbours[edge.first.node, default: []].append(edge.second.node)
      neighbours[edge.second.node, default: []].append(edge.first.node)
    }
    let order = graph.nodes.map(\.name)
    var isPlaced: Set<String> = []
    for name in order where neighbours[name] != nil && !isPlaced.contains(name) {
      let group = order.filter(Set(Self.distances(from: name, neighbours).keys).contains)
      isPlaced.formUnion(group)
      let centre = Self.centre(of: group, neighbours)
      let distances = Self.distances(from: centre, neighbours)
      func isLinkedToCentreOnly(_ member: String) -> Bool {
        distances[member] == 1 && Set(neighbours[member] ?? []).count == 1
      }
      let hasMoreRows = group.contains { distances[$0] == 1 && !isLinkedToCentreOnly($0) }
      let above = hasMoreRows ? Set(group.filter(isLinkedToCentreOnly)) : []
      let offset = above.isEmpty ? 0 : 1
      for member in group {
        let row = above.contains(member) ? 0 : (distances[member] ?? 0) + offset
        while rows.count <= row { rows.append([]) }
        rows[row].append(member)
      }
    }
    sort(by: neighbours)
    let alone = order.filter { neighbours[$0] == nil }
    for start in stride(from: 0, to: alone.count, by: machinesInRow) {
      rows.append(Array(alone[start..<min(start + machinesInRow, alone.count)]))
    }
    for (index, row) in rows.enumerated() {
      for name in row { rowOf[name] = index }
    }
  }

  /// Returns the row of a machine; 0 if it is not in the topology.
  func row(of machine: String) -> Int { rowOf[machine] ?? 0 }

  /// Sorts each row by the positions of the linked machines above, so that few cables cross.
  private mutating func sort(by neighbours: [String: [String]]) {
    for index in rows.indices.dropFirst() {
      let above = Dictionary(uniqueKeysWithValues: rows[index - 1].enumerated().map { ($1, $0) })
      /// Returns the mean position of the linked machines above, in thousandths.
      func place(_ name: String) -> Int {
        let places = (neighbours[name] ?? []).compactMap { above[$0] }
        return places.isEmpty ? .max : places.reduce(0, +) * 1000 / places.count
      }
      rows[index] = rows[index].enumerated()
        .sorted { (place($0.element), $0.offset) < (place($1.element), $1.offset) }
        .map(\.element)
    }
  }

  /// Returns the graph's centre: the machine closest to its farthest machine; ties go to the first.
  private static func centre(of group: [String], _ neighbours: [String: [String]]) -> String {
    let scored = group.map { ($0, distances(from: $0, neighbours).values.max() ?? 0) }
    return scored.min { $0.1 < $1.1 }?.0 ?? ""
  }

  /// Returns the number of links from `start` to each machine that can be reached.
  private static func distances(
    from start: String,
    _ neighbours: [String: [String]]
  ) -> [String: Int] {
    var distances = [start: 0]
    var front = [start]
    while !front.isEmpty {
      var next: [String] = []
      for name in front {
        for neighbour in neighbours[name] ?? [] where distances[neighbour] == nil {
          distances[neighbour] = (distances[name] ?? 0) + 1
          next.append(neighbour)
        }
      }
      front = next
    }
    return distances
  }
}
