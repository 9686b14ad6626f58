import Client
import Glibc
import JSON
import Model

/// Follows and shows a rollout of firmware.
struct RolloutProgress {
  private static let troubledMax = 20

  let name: String
  private let client: APIClient
  private let isOfOneDevice: Bool

  init(_ name: String, _ client: APIClient, isOfOneDevice: Bool = false) {
    (self.name, self.client, self.isOfOneDevice) = (name, client, isOfOneDevice)
  }

  var path: String { "/v1/rollouts/\(APIClient.segment(name))" }

  /// Prints its progress on standard error, and goes on while the daemon restarts.
  ///
  /// - Parameter toEnd: `false`: only until its status is about its specification.
  /// - Returns: the resource.
  func follow(until deadline: ContinuousClock.Instant, toEnd: Bool) async throws -> JSON {
    var rollout = try await client.call("GET", path)
    var shown = ""
    try await Waiting.poll(deadline) {
      do {
        rollout = try await client.call("GET", path)
        let status = rollout["status"] ?? [:]
        let isObserved =
          status["observedGeneration"].whole >= (rollout["metadata"]?["generation"]).whole
          && status["reason"] != "Reading"
        let hasEnded = ["Completed", "Withdrawn", "Failed", "Paused"].contains(status["phase"].text)
        if isObserved, hasEnded || !toEnd { return (true, "") }
        let line = isOfOneDevice && status["phase"] == "Running" ? try await deviceLine() : Self.line(rollout)
        if isObserved, line != shown {
          try Output.write(line + "\n", to: STDERR_FILENO)
          shown = line
        }
        return (false, "\(line); it goes on until `aether rollout abort \(name)`")
      } catch let error as APIError where error.code == .unavailable || error.code == .rateLimited {
        return (false, error.message)
      }
    }
    return rollout
  }

  private func deviceLine() async throws -> String {
    let device = try await devices().first ?? [:]
    let state =
      device["state"] == "Waiting" ? "waiting until it is online and in its maintenance window" : Self.state(device)
    return "device \(device["name"].text): \(state.prefix(1).lowercased())\(state.dropFirst())"
  }

  private static func state(_ device: JSON) -> String {
    guard device["state"] == "Sending", device["size"].whole > 0 else { return device["state"].text }
    return "Sending \(Readable.bytes(device["size"].whole)), \(device["sent"].whole * 100 / device["size"].whole)%"
  }

  /// - Parameter onlyTroubled: the first few that have failed or are still to be brought back.
  func devices(onlyTroubled: Bool = false) async throws -> [JSON] {
    var all: [JSON] = []
    if onlyTroubled {
      for state in ["Stranded", "Reverting", "Failed"] {
        let items = try await client.call("GET", "\(path)/devices?state=\(state)&limit=\(Self.troubledMax)")["items"]
          .items
        all += items.filter { item in !all.contains { $0["name"] == item["name"] } }
      }
      return Array(all.prefix(Self.troubledMax))
    }
    while true {
      let page = try await client.call("GET", "\(path)/devices?limit=10000&offset=\(all.count)")
      all += page["items"].items
      if page["items"].items.isEmpty || all.count >= page["total"].whole { return all }
    }
  }

  private static func line(_ rollout: JSON) -> String {
    let status = rollout["status"] ?? [:]
    let phase = status["phase"] == "Failed" ? "has failed" : "is " + status["phase"].text.lowercased()
    return "rollout \((rollout["metadata"]?["name"]).text) \(phase): "
      + Readable.whole(status["message"].text)
  }

  static func stages(_ rollout: JSON) -> String {
    let stages = (rollout["status"]?["stages"]).items
    var table = Table(["STAGE", "SIZE", "UPDATING", "UPDATED", "FAILED", "REVERTED"])
    for (index, stage) in stages.enumerated() {
      table.add(["\(index + 1)"] + ["size", "updating", "updated", "failed", "reverted"].map { "\(stage[$0].whole)" })
    }
    return stages.isEmpty ? "" : table.text
  }

  static func table(_ devices: [JSON]) -> String {
    var table = Table(["DEVICE", "STAGE", "STATE", "FROM", "MESSAGE"])
    for device in devices {
      table.add([
        device["name"].text, device["stage"]?.integerValue.map { "\($0)" } ?? "", state(device),
        Readable.whole(device["from"].text), Readable.whole(device["message"].text),
      ])
    }
    return devices.isEmpty ? "" : "\n" + table.text
  }

  /// Prints its phase and message: as an error if it has failed or is withdrawn.
  static func conclude(_ rollout: JSON, mayBeWithdrawn: Bool = false) throws -> Int32 {
    if !mayBeWithdrawn, ["Failed", "Withdrawing", "Withdrawn"].contains((rollout["status"]?["phase"]).text) {
      throw APIError(.internal, line(rollout))
    }
    try Output.write(line(rollout) + "\n")
    return 0
  }
}
