import Arguments
import Client
import JSON
import Model
import SwarmSchema

/// The commands for the administrators of a swarm's nodes.
enum Administration {
  /// An override lasts from one second to four hours.
  private static let overrideMilliseconds: ClosedRange<Int64> = 1000...14_400_000

  static let override = Command(
    "override", "In an emergency, change protected resources without this swarm's approval; for administrators",
    discussion: """
      It works without a quorum, and only for your account on this node. The override and each change are in
      `aether audit`, alerts fire, and the swarm records the override once it has a quorum.
      """,
    options: [
      .value("reason", nil, "TEXT", "Why it is needed, which is recorded"),
      .value("for", nil, "TIME", "How long it lasts, up to 4h", default: "15m"), .flag("end", nil, "End it now"),
      SwarmClient.output,
    ], operands: [SwarmClient.operand]
  ) { arguments in
    let isEnding = arguments.flag("end")
    let hasReason = arguments.isGiven("reason")
    let areOptionsValid = isEnding ? !hasReason && !arguments.isGiven("for") : hasReason
    guard areOptionsValid else {
      throw UsageError("give --reason TEXT, or only --end", path: arguments.path)
    }
    guard let milliseconds = Quantity.parse(.string(arguments.value("for") ?? ""), .duration),
      overrideMilliseconds.contains(milliseconds)
    else { throw UsageError("--for is out of range; accepted: 1s to 4h", path: arguments.path) }
    let swarm = try SwarmClient(arguments)
    if isEnding {
      let ended = V1.SwarmOverride(try await swarm.call("DELETE", "override"))
      try Output.write(ended.json, arguments, or: "swarm \(swarm.name) guards its resources again\n")
    } else {
      let body: JSON = ["reason": .string(arguments.value("reason") ?? ""), "seconds": .integer(milliseconds / 1000)]
      let begun = V1.SwarmOverride(try await swarm.call("POST", "override", body))
      let text = "\(begun.account) needs no approval of swarm \(swarm.name) until \(begun.until)\n"
      try Output.write(begun.json, arguments, or: text)
    }
    return 0
  }

  static let upgrade = Command(
    "upgrade", "Move a swarm to the latest version of its protocol",
    discussion: """
      Update all members' nodes first, then run this on each. It succeeds on the last. Afterwards, no member
      can return to an earlier release.
      """,
    options: [SwarmClient.output], operands: [SwarmClient.operand]
  ) { arguments in
    let state = V1.SwarmState(try await SwarmClient(arguments).call("POST", "control", ["action": "upgrade"]))
    try Output.write(state.json, arguments, or: "swarm \(state.name) has version \(state.version ?? 1)\n")
    return 0
  }
}
