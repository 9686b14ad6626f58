import Model

extension V1.Resource: ResourceParts {
  /// Whether the status is about the latest specification.
  public var isObserved: Bool { commonStatus.observedGeneration ?? 0 >= metadata.generation }
}

extension ResourceParts {
  /// The fields of the status that all kinds share.
  public var commonStatus: V1.ResourceStatus {
    get { V1.ResourceStatus(status) }
    set { status = newValue.json }
  }
}

extension V1.Condition {
  public var isTrue: Bool { status == .true }
}

extension [V1.Condition] {
  public subscript(type type: String) -> V1.Condition? { first { $0.type == type } }

  /// Adds or replaces the condition of a type. The time of a condition changes only with its value or its reason.
  public mutating func set(_ type: String, _ isTrue: Bool, reason: String, message: String, at now: Timestamp) {
    var new = V1.Condition(type: type, status: isTrue ? .true : .false, reason: reason, message: message, since: now)
    guard let index = firstIndex(where: { $0.type == type }) else { return append(new) }
    if self[index].isTrue == isTrue, self[index].reason == reason { new[.since] = self[index][.since] }
    self[index] = new
  }

  public mutating func remove(type: String) { removeAll { $0.type == type } }
}
