import JSON
import Model

/// A firmware as the decisions see it.
struct Release: Sendable, Equatable {
  /// The SHA-256 of its file.
  var artifact: String
  /// What devices that run it report.
  var identity: String
  var version: String
  var securityCounter: Int64 = 0
  /// `false`: only DDI targets take it.
  var isImage = true
  /// The board that the image names.
  var board: String?
}

/// What is known of a device now. All of it but `isOnline`, `opensAt` and `obstacle` is the device's own claim.
struct DeviceView: Sendable {
  var isOnline = false
  /// Changes with a reset.
  var instance: UInt64 = 0
  /// The identity of what it runs; empty if unknown.
  var image = ""
  var version = ""
  var board: String?
  /// When it was last enrolled under its name.
  var createdAt: Timestamp?
  var isOnTrial = false
  /// The identity of the image in its second slot.
  var previous: String?
  /// The identity of the image from which it has rolled back, and why.
  var rejected: String?
  var reason = ""
  var securityCounter: Int64 = 0
  var problems: [String] = []
  var takesFiles = false
  /// The start of its next maintenance window; `nil`: one is open.
  var opensAt: Timestamp?
  /// Why it takes no firmware at all.
  var obstacle: String?
  var labels: [String: String] = [:]
  /// Who must approve changes to it.
  var approval: String?
}

/// One device of a rollout.
struct Member: Sendable, Equatable {
  enum State: String, Sendable, CaseIterable {
    case waiting = "Waiting"
    case sending = "Sending"
    /// It was told to start the firmware, and has not confirmed it.
    case installing = "Installing"
    case soaking = "Soaking"
    case updated = "Updated"
    /// It had the firmware already.
    case current = "Current"
    case skipped = "Skipped"
    case reverting = "Reverting"
    case reverted = "Reverted"
    /// It cannot be brought back.
    case stranded = "Stranded"
  }

  let name: String
  var state = State.waiting
  var since: Timestamp
  /// From 0; `nil` until it is started.
  var stage: Int?
  var failure: String?
  var note = ""
  /// What it ran before.
  var fromImage = ""
  var fromVersion = ""
  /// The instance that was told to change its firmware and has not been replaced yet; while soaking, the one that soaks.
  var instance: UInt64?
  /// A later rollout decides about it.
  var isReleased = false

  // The rest is not stored: a new daemon gives each device its time anew.

  var deadline: Timestamp?
  /// While soaking the end of that; otherwise the earliest time of the next command.
  var readyAt: Timestamp?
  /// The number of the command that is in flight.
  var command: Int?
  /// Whether the device has accepted the last `apply`, `revert` or `restore`.
  var isAccepted = false
  /// Whether this daemon has taken back its order to start the firmware.
  var isCancelled = false
  var interruptions = 0
  var attemptsToRevert = 0
  var isQueued = false
  var timer: Timestamp?

  init(_ name: String, since: Timestamp) {
    self.name = name
    self.since = since
  }

  /// Whether it counts against the concurrency.
  var holdsSlot: Bool {
    !isReleased && (state == .sending || state == .installing || state == .reverting && deadline != nil)
  }

  /// No other rollout may start it. That includes one that has yet to be brought back, since the other one would later
  /// return it to the bad release.
  var isBusy: Bool { holdsSlot || state == .reverting }

  var isUpdating: Bool { state == .sending || state == .installing || state == .soaking }

  var message: String { [failure ?? "", note].filter { !$0.isEmpty }.joined(separator: "; ") }

  var record: JSON {
    [
      .string(name), .string(state.rawValue), .integer(since.milliseconds), stage.map { .integer(Int64($0)) } ?? .null,
      failure.map(JSON.string) ?? .null, .string(note), .string(fromImage), .string(fromVersion),
      instance.map { .integer(Int64(bitPattern: $0)) } ?? .null, .bool(isReleased),
    ]
  }

  init?(record: JSON) {
    guard let fields = record.arrayValue, fields.count >= 10, let name = fields[0].stringValue,
      let state = fields[1].stringValue.flatMap(State.init)
    else { return nil }
    self.init(name, since: Timestamp(milliseconds: fields[2].integerValue ?? 0))
    self.state = state
    stage = fields[3].integerValue.map { Int($0) }
    (failure, note) = (fields[4].stringValue, fields[5].stringValue ?? "")
    (fromImage, fromVersion) = (fields[6].stringValue ?? "", fields[7].stringValue ?? "")
    instance = fields[8].integerValue.map { UInt64(bitPattern: $0) }
    isReleased = fields[9] == true
  }

  /// Whether `other` has the same record.
  func isStored(as other: Member) -> Bool {
    state == other.state && since == other.since && failure == other.failure && note == other.note
      && instance == other.instance && isReleased == other.isReleased
  }
}

/// Sums over members, kept up to date with each change.
struct Tally: Sendable, Equatable {
  struct Stage: Sendable, Equatable {
    var updating = 0
    var updated = 0
    var failed = 0
    var reverted = 0
  }

  private var states: [Member.State: Int] = [:]
  private(set) var stages: [Stage]
  private(set) var slots = 0

  init(stages: Int) { self.stages = Array(repeating: Stage(), count: stages) }

  mutating func addStage() { stages.append(Stage()) }

  subscript(state: Member.State) -> Int { states[state] ?? 0 }
  var updating: Int { stages.reduce(0) { $0 + $1.updating } }
  var failed: Int { stages.reduce(0) { $0 + $1.failed } }

  mutating func add(_ member: Member, _ sign: Int) {
    states[member.state, default: 0] += sign
    if member.holdsSlot { slots += sign }
    guard let stage = member.stage, stages.indices.contains(stage) else { return }
    if member.isUpdating { stages[stage].updating += sign }
    if member.state == .updated { stages[stage].updated += sign }
    if member.state == .reverted { stages[stage].reverted += sign }
    if member.failure != nil { stages[stage].failed += sign }
  }
}

/// What a rollout asks of a device.
struct DeviceOrder: Sendable, Equatable {
  enum Action: Sendable, Equatable {
    /// - Parameter base: the release that the device runs, for a delta.
    case send(Release, base: Release?)
    /// Starts what was sent.
    case apply(Release)
    /// Ends the order in flight. Has no outcome.
    case cancel
    case revert
    /// Sends and starts an earlier release.
    case restore(Release)
  }

  enum Outcome: Sendable, Equatable {
    case accepted
    /// Worth another attempt.
    case interrupted(String)
    case refused(String)
  }

  var rollout: String
  var device: String
  var number: Int
  var action: Action
}

/// What the decisions may ask about the devices and releases of their owner.
protocol Surroundings {
  /// - Returns: `nil` for a device that does not exist.
  func view(of device: String, at now: Timestamp) -> DeviceView?
  func release(withIdentity identity: String) -> Release?
}
