import CommonSchema
import JSON
import Model

extension Resource {
  /// Adds status fields that change too often to be stored.
  ///
  /// While a failed command is tried again, a message about its progress follows the cause of the failure. Only one that
  /// has a reason of its own replaces the cause.
  public mutating func addLiveStatus(_ fields: JSONObject) {
    guard status.objectValue != nil else { return }
    let live = V1.ResourceStatus(object: fields)
    let stored = commonStatus
    var merged = stored
    for member in fields.members { merged.object[member.name] = member.value }
    if stored.nextRetryAt != nil, let cause = stored.message, let progress = live.message, live.reason == nil {
      merged.message = "\(cause); trying again: \(progress)"
    }
    commonStatus = merged
  }
}
