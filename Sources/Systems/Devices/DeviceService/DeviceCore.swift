import Control
import DeviceModel
import JSON
import Model

enum HubCommand: NodeCommand {
  /// Tells the hub what is declared.
  case apply(Resource)
  /// Ends the session, and destroys the key and the commands.
  case remove(WorkloadID)

  var workload: WorkloadID {
    switch self {
    case .apply(let resource): resource.metadata.uid
    case .remove(let id): id
    }
  }
  var name: String { isRemoval ? "removeDevice" : "applyDevice" }
  var isRemoval: Bool { if case .remove = self { true } else { false } }
  var starter: String? { nil }
}

/// What the hub knows of a device, except what changes with every message.
struct DeviceObservation: WorkloadObservation {
  let workload: WorkloadID
  var number = 0
  /// Of the specification that the hub has.
  var generation: Int64 = 0
  var isOnline = false
  /// The present one, or the last one since the daemon started.
  var connection: DeviceConnection?
  /// When the session began or ended.
  var seenAt: Timestamp?
  /// Why the last session ended.
  var ending = ""
  var keyIssuedAt: Timestamp?
  /// Why the device does not have the declared settings; `nil`: it has them.
  var unsettled: String?

  var isRunning: Bool { false }
  var removal: any NodeCommand { HubCommand.remove(workload) }
  func isOlder(than other: DeviceObservation) -> Bool { number < other.number }
}

/// The status of one device.
///
/// Phases: `Pending` (it has never connected), `Online`, `Offline`, `Terminating`.
struct DeviceCore: WorkloadCore {
  /// What stays true of a device that is away, also across restarts of the daemon.
  private static let remembered = [
    "transport", "address", "protocol", "profile", "board", "firmware", "attributes", "lastSeen",
  ]
  private static let describedBytesMax = 4096

  private var declared: Declared<DeviceSpec>

  init(resource: Resource) { declared = Declared(resource) }
  mutating func update(_ resource: Resource) { declared.update(resource) }

  var summary: WorkloadSummary {
    WorkloadSummary(workload: declared.workload, isDeleting: declared.isDeleting, isRunning: false)
  }

  mutating func plan(_ view: WorkloadView) -> Plan {
    var plan = Plan()
    let device = view.observation as? DeviceObservation
    let members = members(device, stored: view.resource.status)
    var progress = progress(device, wasSeen: members["lastSeen"] != nil)
    if declared.isDeleting {
      progress = plan.delete(view)
    } else if declared.spec == nil {
      progress = declared.invalid
    } else if device?.generation != view.resource.metadata.generation {
      plan.command = HubCommand.apply(view.resource)
      plan.isTransient = true
      progress.isUpdated = false
    }
    plan.status = declared.status(progress, isReady: members["healthy"] == true, view, members: members)
    return plan
  }

  private func progress(_ device: DeviceObservation?, wasSeen: Bool) -> Progress {
    let isUpdated = device?.unsettled == nil
    if let device, device.isOnline {
      let problems = device.connection?.problems ?? []
      return problems.isEmpty
        ? Progress(
          phase: "Online", reason: isUpdated ? "Connected" : "SettingsPending", message: device.unsettled ?? "",
          isUpdated: isUpdated)
        : Progress(
          phase: "Online", reason: "Unhealthy", message: problems.joined(separator: "; "), isUpdated: isUpdated)
    }
    let (reason, message) =
      if declared.spec?.isDisabled == true {
        ("Disabled", "spec.disabled is set")
      } else if !wasSeen {
        ("NeverConnected", "it has not connected yet")
      } else if let ending = device?.ending, !ending.isEmpty {
        ("Disconnected", ending)
      } else {
        ("Disconnected", "it has not connected since the daemon started")
      }
    return Progress(phase: wasSeen ? "Offline" : "Pending", reason: reason, message: message, isUpdated: isUpdated)
  }

  private func members(_ device: DeviceObservation?, stored: JSON) -> JSONObject {
    var members: JSONObject = [:]
    if let device, let connection = device.connection {
      members["transport"] = .string(connection.transport.rawValue)
      members["address"] = .string(connection.address)
      members["protocol"] = .integer(Int64(connection.version))
      members["profile"] = .string(connection.profile)
      members["board"] = connection.description["board"].string.map { .string(String($0.prefix(64))) }
      for (name, item) in [
        ("firmware", connection.description["firmware"]), ("attributes", connection.description["attributes"]),
      ] {
        if item.members != nil, item.json.bytes().count <= Self.describedBytesMax { members[name] = item.json }
      }
      members["lastSeen"] = device.seenAt.map { .string($0.description) }
      if device.isOnline {
        members["instance"] = .string(String(connection.instance, radix: 16))
        members["healthy"] = .bool(connection.problems.isEmpty)
        members["problems"] = .array(connection.problems.map(JSON.string))
      }
    } else {
      for name in Self.remembered { members[name] = stored[name] }
    }
    if let profile = declared.spec?.profile { members["profile"] = .string(profile) }
    if members["healthy"] == nil { (members["healthy"], members["problems"]) = (false, []) }
    members["enrolled"] = .bool(device?.keyIssuedAt != nil)
    members["keyIssuedAt"] = device?.keyIssuedAt.map { .string($0.description) }
    return members
  }
}
