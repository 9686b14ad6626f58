extension SwarmState {
  /// Checks what must hold after every operation and every slot, whatever the members have sent. Release builds skip it.
  func assertInvariants() {
    assert(open.allSatisfy(\.phase.isOpen), "initiatives that have ended are moved to the closed ones")
    assert(zip(open, open.dropFirst()).allSatisfy { $0.id < $1.id }, "open initiatives are in the order of their IDs")
    assert(open.last?.id ?? 0 <= totals["proposed", default: 0], "every initiative has been counted")
    assert(open.allSatisfy { $0.phase == .executing || $0.tasks.isEmpty }, "tasks exist only after the approval")
    assert(closed.count <= Self.closedMax, "old initiatives are dropped")
    assert(events.count <= Self.eventsMax, "old events are dropped")
    assert(discoveries.count <= Self.discoveriesMax, "old discoveries are dropped")
    assert(messages.count <= Self.messagesMax, "messages are refused when too many are unread")
    assert(Set(agents.map(\.name)).count == agents.count, "the names of agents are unique")
  }
}
