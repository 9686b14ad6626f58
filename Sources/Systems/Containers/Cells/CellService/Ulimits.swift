import JSON
import Linux
import Model

extension ResourceLimit {
  /// The kernel's default of `fs.nr_open`, above which it refuses the limit.
  private static let openFilesMax: UInt64 = 1 << 20

  /// - Parameter json: `limits.ulimits` of a process, valid according to its schema.
  static func list(_ json: JSON?, path: String) throws(APIError) -> [ResourceLimit] {
    try (json?.objectValue?.members ?? []).map { member throws(APIError) in
      guard let resource = Resource(name: member.name) else {
        throw .invalid(
          "\(path).\(member.name.prefix(80))", "is not a resource limit",
          accepted: Resource.allCases.map { $0.constantName.lowercased() }.joined(separator: ", "))
      }
      func amount(_ field: String) -> UInt64 {
        min(UInt64(exactly: member.value[field].whole) ?? unlimited, resource == .openFiles ? openFilesMax : unlimited)
      }
      guard amount("soft") <= amount("hard") else { throw .invalid("\(path).\(member.name).soft", "is above hard") }
      return ResourceLimit(resource, soft: amount("soft"), hard: amount("hard"))
    }
  }
}

extension ResourceLimit.Resource {
  /// More of it than a login has takes something from the other work of the node.
  var affectsNode: Bool {
    [.processes, .lockedMemory, .pendingSignals, .messageQueues, .nice, .realTimePriority].contains(self)
  }
}
