import Arguments
import Client
import CommonSchema
import DevicesSchema
import Glibc
import JSON
import Model

/// Follows and shows a rollout of firmware.
struct RolloutProgress {
  /// The most failed, stranded or reverting devices that are listed.
  private static let troubledMax = 20

  let name: String
  private let client: APIClient
  private let isOfOneDevice: Bool

  init(_ name: String, _ client: APIClient, isOfOneDevice: Bool = false) {
    self.name = name
    self.client = client
    self.isOfOneDevice = isOfOneDevice
  }

  var path: String { "/v1/rollouts/\(APIClient.segment(name))" }

  /// Waits until the rollout has ended or paused, and prints its progress on standard error. It keeps waiting while the
  /// daemon restarts.
  ///
  /// - Parameter toEnd: If `false`, it waits only until the status reflects the current specification.
  /// - Returns: The rollout as it was last read.
  func follow(until deadline: ContinuousClock.Instant, toEnd: Bool) async throws -> Fetched<V1.Rollout> {
    var rollout = try await client.resource(V1.Rollout.self, at: path)
    var shown = ""
    try await Waiting.poll(deadline) {
      do {
        rollout = try await client.resource(V1.Rollout.self, at: path)
        let status = rollout.status
        let isObserved = rollout.isObserved && status.reason != "Reading"
        let hasEnded = ["Completed", "Withdrawn", "Failed", "Paused"].contains(status.phase)
        if isObserved, hasEnded || !toEnd { return (true, "") }
        let line = isOfOneDevice && status.phase == "Running" ? try await deviceLine() : Self.summary(of: rollout)
        if isObserved, line != shown {
          try Output.write(line + "\n", to: STDERR_FILENO)
          shown = line
        }
        return (false, "\(line); it continues until `aether rollout abort \(name)`")
      } catch let error as APIError where error.code == .unavailable || error.code == .rateLimited {
        return (false, error.message)
      }
    }
    return rollout
  }

  /// Returns the progress line for a rollout to a single device.
  private func deviceLine() async throws -> String {
    let device = try await devices().first ?? .empty
    let state =
      device.state == "Waiting" ? "waiting until it is online and in its maintenance window" : Self.state(device)
    return "device \(device.name): \(state.prefix(1).lowercased())\(state.dropFirst())"
  }

  /// Returns a device's state as text, with the size and percentage of a transfer in progress.
  private static func state(_ device: V1.RolloutDevice) -> String {
    guard device.state == "Sending", let size = device.size, size > 0 else { return device.state }
    return "Sending \(Readable.bytes(size)), \((device.sent ?? 0) * 100 / size)%"
  }

  /// Fetches the devices of the rollout.
  ///
  /// - Parameter onlyTroubled: Whether to return only the first few that have failed or are still to be reverted.
  func devices(onlyTroubled: Bool = false) async throws -> [V1.RolloutDevice] {
    var all: [V1.RolloutDevice] = []
    if onlyTroubled {
      for state in ["Stranded", "Reverting", "Failed"] {
        let page = try await client.call("GET", "\(path)/devices?state=\(state)&limit=\(Self.troubledMax)")
        all += V1.RolloutDeviceList(page).items.filter { item in !all.contains { $0.name == item.name } }
      }
      return Array(all.prefix(Self.troubledMax))
    }
    while true {
      let page = V1.RolloutDeviceList(try await client.call("GET", "\(path)/devices?limit=10000&offset=\(all.count)"))
      all += page.items
      if page.items.isEmpty || all.count >= page.total { return all }
    }
  }

  /// Returns one line with the rollout's name, phase and message.
  private static func summary(of rollout: Fetched<V1.Rollout>) -> String {
    let status = rollout.status
    let phase = status.phase == "Failed" ? "has failed" : "is " + (status.phase ?? "").lowercased()
    return "rollout \(rollout.metadata.name) \(phase): " + Readable.whole(status.message ?? "")
  }

  /// Returns a table of the rollout's stages, or an empty string if it has none.
  static func stages(_ rollout: Fetched<V1.Rollout>) -> String {
    let stages = rollout.status.stages
    var table = Table(["STAGE", "SIZE", "UPDATING", "UPDATED", "FAILED", "REVERTED"])
    for (index, stage) in stages.enumerated() {
      table.add(
        [Int64(index + 1), stage.size, stage.updating, stage.updated, stage.failed, stage.reverted].map { "\($0)" })
    }
    return stages.isEmpty ? "" : table.text
  }

  /// Returns a table of the devices after a blank line, or an empty string if there are none.
  static func table(_ devices: [V1.RolloutDevice]) -> String {
    var table = Table(["DEVICE", "STAGE", "STATE", "FROM", "MESSAGE"])
    for device in devices {
      table.add([
        device.name, device.stage.map { "\($0)" } ?? "", state(device), Readable.whole(device.from ?? ""),
        Readable.whole(device.message),
      ])
    }
    return devices.isEmpty ? "" : "\n" + table.text
  }

  /// Prints the rollout's phase and message, and returns exit status 0. If the rollout has failed or is withdrawn, it
  /// throws them as an error instead, unless `mayBeWithdrawn` is set.
  ///
  /// - Parameter devices: The devices to include in the output of `-o json`.
  static func conclude(
    _ rollout: Fetched<V1.Rollout>, devices: [V1.RolloutDevice]? = nil, mayBeWithdrawn: Bool = false,
    _ arguments: ParsedArguments
  ) throws -> Int32 {
    try Output.write(rollout.untyped.json.with(["devices": devices?.json]), arguments, or: "")
    if !mayBeWithdrawn, ["Failed", "Withdrawing", "Withdrawn"].contains(rollout.status.phase) {
      throw APIError(.internal, summary(of: rollout))
    }
    if !arguments.wantsJSON { try Output.write(summary(of: rollout) + "\n") }
    return 0
  }
}
