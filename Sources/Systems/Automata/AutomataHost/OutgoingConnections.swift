import Automata

/// The connections from the outputs of one automaton, and the values that still have to be sent over them.
struct OutgoingConnections {
  private struct Entry {
    var connection: ResolvedLink
    /// The last value that was sent, before the transform, or `nil` if the connection is new.
    var lastSent: AutomatonValue?

    /// Notes that `value` is sent. Returns `nil` if the transform has no result for it.
    mutating func send(_ value: AutomatonValue) -> Delivery? {
      lastSent = value
      guard let transformed = connection.transform.apply(value) else { return nil }
      let input = HostedSpec.Input(variable: connection.input, value: transformed, name: connection.inputName)
      return Delivery(target: connection.target, input: input, isDelayed: connection.isDelayed)
    }
  }

  private var entries: [Entry] = []
  /// The changes of outputs since the last call of `takeDeliveries`, in order.
  private var changes: [(output: Int, value: AutomatonValue)] = []

  var isEmpty: Bool { entries.isEmpty }

  /// Whether some input also gets writes that do not change the value.
  var needsRewrites: Bool { entries.contains { $0.connection.hearsRewrites } }

  /// Replaces the connections. A connection that was there before does not send its last value again.
  ///
  /// - Parameter newTarget: the id of an automaton that has not received any values yet.
  mutating func replace(with connections: [ResolvedLink], newTarget: String?) {
    entries = connections.map { connection in
      guard connection.target != newTarget else { return Entry(connection: connection) }
      let existing = entries.first { $0.connection.hasSameRoute(as: connection) }
      return Entry(connection: connection, lastSent: existing?.lastSent)
    }
  }

  /// Returns the connections whose outputs still exist after an edit, with the new indexes of those outputs.
  func migrated(from old: CompiledAutomaton, to new: CompiledAutomaton) -> OutgoingConnections {
    var migrated = OutgoingConnections()
    for var entry in entries {
      let name = old.variables[entry.connection.output].name
      guard let output = new.variable(named: name), new.variables[output].direction == .output else { continue }
      entry.connection.output = output
      migrated.entries.append(entry)
    }
    return migrated
  }

  mutating func noteChange(of output: Int, to value: AutomatonValue) {
    if !isEmpty { changes.append((output, value)) }
  }

  /// Returns the changes of connected outputs since the last call, in order, and the current values for new connections.
  ///
  /// - Parameter startsWithDefaults: whether a new connection first sends the default of its output.
  mutating func takeDeliveries(from engine: Engine, startsWithDefaults: Bool) -> [Delivery] {
    var deliveries: [Delivery] = []
    func send(_ value: AutomatonValue, over index: Int) {
      if let delivery = entries[index].send(value) { deliveries.append(delivery) }
    }
    for (output, value) in changes {
      for index in entries.indices where entries[index].connection.output == output && entries[index].lastSent != nil {
        send(value, over: index)
      }
    }
    changes = []
    let rewrittenOutputs = engine.notesRewrites ? engine.takeRewrites() : []
    for index in entries.indices {
      let output = entries[index].connection.output
      if startsWithDefaults, entries[index].lastSent == nil {
        send(engine.automaton.variables[output].initial, over: index)
      }
      let value = engine.value(output)
      let isRewritten = entries[index].connection.hearsRewrites && rewrittenOutputs.contains(output)
      let isUnsent = entries[index].lastSent?.isSame(value) != true
      if isRewritten || isUnsent { send(value, over: index) }
    }
    return deliveries
  }
}
