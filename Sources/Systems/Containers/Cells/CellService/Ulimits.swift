import ContainersSchema
import JSON
import Linux
import Model

extension ResourceLimit {
  /// The kernel's default of `fs.nr_open`, above which it refuses the limit.
  private static let openFilesMax: UInt64 = 1 << 20

  static func list(_ limits: Members<V1.Process.Spec.Limits.UlimitsValue>, path: String) throws(APIError)
    -> [ResourceLimit]
  {
    try limits.map { member throws(APIError) in
      guard let resource = Resource(name: member.name) else {
        throw .invalid(
          "\(path).\(member.name.prefix(80))", "is not a resource limit",
          accepted: Resource.allCases.map { $0.constantName.lowercased() }.joined(separator: ", "))
      }
      func amount(_ declared: Int64) -> UInt64 {
        min(UInt64(exactly: declared) ?? unlimited, resource == .openFiles ? openFilesMax : unlimited)
      }
      let limit = ResourceLimit(resource, soft: amount(member.value.soft), hard: amount(member.value.hard))
      guard limit.soft <= limit.hard else { throw .invalid("\(path).\(member.name).soft", "is above hard") }
      return limit
    }
  }
}

extension ResourceLimit.Resource {
  /// More of it than a login has takes something from the other work of the node.
  var affectsNode: Bool {
    [.processes, .lockedMemory, .pendingSignals, .messageQueues, .nice, .realTimePriority].contains(self)
  }
}
