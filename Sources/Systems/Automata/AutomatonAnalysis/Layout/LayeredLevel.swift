/// One nesting level, drawn in layers from top to bottom (Sugiyama, Tagawa, Toda 1981): items to place, and links from
/// higher to lower layers.
struct LayeredLevel {
  enum Role: Equatable {
    /// A node of the graph.
    case node(Int)
    /// The point where an edge crosses the top or bottom of the box around this level.
    case topPort(edge: Int)
    case bottomPort(edge: Int)
    /// The point where a link passes through a layer.
    case bend
    /// The label of an edge.
    case label(edge: Int)
  }

  struct Item {
    var role: Role
    var layer = 0
    /// Space to the left and right of the point where links meet it.
    var left = 0.0
    var right = 0.0
    var height = 0.0
    var x = 0.0

    /// Whether links only pass through it; these are straightened with priority.
    var isPassing: Bool {
      switch role {
      case .bend, .label: true
      default: false
      }
    }
  }

  struct Link {
    var edge: Int
    /// Indexes of items.
    var from: Int
    var to: Int
    var labelWidth = 0.0
    var labelHeight = 0.0
    /// Whether the arrow points upwards, since its direction was reversed to break a cycle.
    var isReversed = false
    /// Both ends and the items between them, from top to bottom.
    var chain: [Int] = []
    /// Where the link meets its first and last item, relative to their `x`.
    var topOffset = 0.0
    var bottomOffset = 0.0
    /// For edges that continue inside an item: the same as a fraction of the item's width, from -0.5 to 0.5.
    var topPort = 0.0
    var bottomPort = 0.0

    var upper: Int { isReversed ? to : from }
    var lower: Int { isReversed ? from : to }
  }

  var items: [Item] = []
  var links: [Link] = []
  /// Items in each layer from left to right.
  var layers: [[Int]] = []

  /// Reverses links to break cycles, and assigns every item to a layer.
  mutating func assignLayers() {
    breakCycles()
    let inner = items.indices.filter { !isPort($0) }
    let order = topologicalOrder(inner)
    var layer = Array(repeating: 0, count: items.count)
    let above = Dictionary(grouping: links.filter { !isPort($0.upper) && !isPort($0.lower) }, by: { $0.lower })
    let below = Dictionary(grouping: links.filter { !isPort($0.upper) && !isPort($0.lower) }, by: { $0.upper })
    for item in order {
      layer[item] = (above[item] ?? []).map { layer[$0.upper] + 2 }.max() ?? 0
    }
    // Moves each item between its upper and lower neighbours to minimize the length of its links.
    for _ in 0..<8 {
      for item in order.reversed() {
        let (over, under) = (above[item] ?? [], below[item] ?? [])
        let highest = over.map { layer[$0.upper] + 2 }.max()
        let lowest = under.map { layer[$0.lower] - 2 }.min()
        if let lowest, over.count < under.count { layer[item] = lowest }
        if let highest, over.count > under.count { layer[item] = highest }
      }
    }
    let first = inner.map { layer[$0] }.min() ?? 0
    let last = inner.map { layer[$0] }.max() ?? 0
    for item in items.indices {
      switch items[item].role {
      case .topPort: layer[item] = first - 2
      case .bottomPort: layer[item] = last + 2
      default: break
      }
    }
    for item in items.indices { items[item].layer = layer[item] }
    addBends()
    let used = Set(items.map { $0.layer }).sorted()
    let rank = used.enumerated().reduce(into: [Int: Int]()) { $0[$1.element] = $1.offset }
    for item in items.indices { items[item].layer = rank[items[item].layer] ?? 0 }
  }

  func isPort(_ item: Int) -> Bool {
    switch items[item].role {
    case .topPort, .bottomPort: true
    default: false
    }
  }

  /// Reverses the back edges of a depth-first search.
  private mutating func breakCycles() {
    var outgoing: [[Int]] = Array(repeating: [], count: items.count)
    for (index, link) in links.enumerated() where !isPort(link.from) && !isPort(link.to) {
      outgoing[link.from].append(index)
    }
    var state = Array(repeating: 0, count: items.count)
    for root in items.indices where state[root] == 0 {
      var path: [(item: Int, next: Int)] = [(root, 0)]
      state[root] = 1
      while let (item, next) = path.last {
        guard next < outgoing[item].count else {
          state[item] = 2
          path.removeLast()
          continue
        }
        path[path.count - 1].next += 1
        let link = outgoing[item][next]
        let target = links[link].to
        if state[target] == 1 {
          links[link].isReversed = true
        } else if state[target] == 0 {
          state[target] = 1
          path.append((target, 0))
        }
      }
    }
    // Ports are fixed: links leave top ports downwards and enter bottom ports from above.
    for index in links.indices {
      if case .topPort = items[links[index].to].role { links[index].isReversed = true }
      if case .bottomPort = items[links[index].from].role { links[index].isReversed = true }
    }
  }

  private func topologicalOrder(_ inner: [Int]) -> [Int] {
    var incoming = Array(repeating: 0, count: items.count)
    let relevant = links.filter { !isPort($0.upper) && !isPort($0.lower) }
    for link in relevant { incoming[link.lower] += 1 }
    let below = Dictionary(grouping: relevant, by: { $0.upper })
    var order = inner.filter { incoming[$0] == 0 }
    var next = 0
    while next < order.count {
      for link in below[order[next]] ?? [] {
        incoming[link.lower] -= 1
        if incoming[link.lower] == 0 { order.append(link.lower) }
      }
      next += 1
    }
    return order
  }

  /// Adds an item for each link in every layer that it passes; the middle one holds its label.
  ///
  /// Nodes are in even layers; odd layers between them are only used for labels.
  private mutating func addBends() {
    var used = Set(items.map { $0.layer })
    var labelLayers: [Int?] = []
    for link in links {
      let middle = (items[link.upper].layer + items[link.lower].layer) / 2
      let layer = link.labelWidth > 0 ? (middle % 2 == 0 ? middle - 1 : middle) : nil
      labelLayers.append(layer)
      if let layer { used.insert(layer) }
    }
    for index in links.indices {
      let link = links[index]
      let (top, bottom) = (items[link.upper].layer, items[link.lower].layer)
      var chain = [link.upper]
      for layer in (top + 1)..<max(top + 1, bottom) where used.contains(layer) {
        var item = Item(role: .bend, layer: layer, left: 5, right: 5)
        if layer == labelLayers[index] {
          item.role = .label(edge: link.edge)
          item.left = link.labelWidth / 2
          item.right = link.labelWidth / 2
          item.height = link.labelHeight
        }
        chain.append(items.count)
        items.append(item)
      }
      chain.append(link.lower)
      links[index].chain = chain
    }
  }
}
