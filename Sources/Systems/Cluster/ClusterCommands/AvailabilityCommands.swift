import Arguments
import Client
import ClusterSchema
import CommonSchema
import Glibc
import JSON
import Model

/// Commands for a cluster with several control planes, and for its keys.
enum AvailabilityCommands {
  static let all = [initialize, recoverQuorum, rotateKeys]

  private static let timeout = Option.value("timeout", nil, "TIME", "How long to wait", default: "5m")

  private static let initialize = Command(
    "init", "Make this host the first of three control planes, and print a token for the other two",
    discussion: """
      The daemon restarts in place, starts etcd and moves its resources there. Workloads keep running.
      It needs the package etcd-server. On a host that runs etcd already, it only prints a new token.
      """,
    options: [
      .value("name", nil, "NAME", "Name of the node [default: the host name]"),
      .value(
        "address", nil, "HOST",
        "Name or IP address at which other control planes reach this one [default: the host's first address]"),
      .value("listen", nil, "ADDRESS:PORT", "Address at which it listens for nodes [default: 0.0.0.0:7444]"),
      timeout,
    ]
  ) { arguments in
    let client = try APIClient(arguments)
    let deadline = try Waiting.deadline(arguments)
    let body = V1.ClusterInit(
      name: arguments.value("name"), address: arguments.value("address"), listen: arguments.value("listen"))
    let own = V1.EtcdMember(try await client.call("POST", "/v1/cluster/init", body: body.json))
    try await waitForEtcd(client, deadline) { members in members.contains { $0.address == own.address } }
    let request = V1.JoinTokenRequest(uses: 2, controlPlane: true)
    let token = V1.JoinToken(try await client.call("POST", "/v1/cluster/tokens", body: request.json))
    Output.error("\(own.name) runs etcd at \(own.address); within an hour, run `aether node join TOKEN` on two hosts")
    try Output.write((token.token ?? "") + "\n")
    return 0
  }

  private static let recoverQuorum = Command(
    "recover-quorum", "Continue with this control plane alone, after most of the others are lost",
    discussion: """
      Run this on the surviving control plane. It keeps what that host has, so a write that only the
      others had received is lost. They are removed from the cluster, and can only join as new hosts.
      The daemon restarts in place, and workloads keep running.
      """,
    options: [
      .flag("dry-run", nil, "Only show the revision of this host, and the control planes that would be removed"),
      .flag("force", nil, "Do not ask for confirmation"), timeout, .json,
    ]
  ) { arguments in
    let client = try APIClient(arguments)
    let path = "/v1/cluster/recover-quorum"
    _ = try Waiting.deadline(arguments)
    let plan = V1.QuorumRecovery(try await client.call("POST", path, body: ["dryRun": true]))
    var summary = "\(plan.node) has the store up to revision \(plan.revision); any later write will be lost\n"
    if !plan.removed.isEmpty {
      summary += "these control planes will be removed permanently: \(plan.removed.joined(separator: ", "))\n"
    }
    guard !arguments.flag("dry-run") else {
      try Output.write(plan.json, arguments, or: summary)
      return 0
    }
    // With JSON, the standard output has only the result.
    let dialog = arguments.wantsJSON ? STDERR_FILENO : STDOUT_FILENO
    try Output.write(summary, to: dialog)
    if !arguments.flag("force") {
      try Output.write("Are you sure? [y/N] ", to: dialog)
      guard ["y", "yes"].contains(readLine()?.lowercased()) else {
        try Output.write("nothing was changed\n", to: dialog)
        return 1
      }
    }
    let done = V1.QuorumRecovery(try await client.call("POST", path, body: ["dryRun": false]))
    try await waitForEtcd(client, try Waiting.deadline(arguments)) { $0.count == 1 }
    let text = "\(done.node) leads the cluster again, from revision \(done.revision)\n"
    try Output.write(done.json, arguments, or: text)
    return 0
  }

  private static let rotateKeys = Command(
    "rotate-keys", "Replace the cluster key, and the CA of the nodes and of etcd",
    discussion: """
      All nodes must be connected. The daemons of control planes restart in place three times, and workloads
      keep running. Join tokens are revoked. The rotation goes on without this command; run it again to wait.
      """,
    options: [timeout, .json]
  ) { arguments in
    let client = try APIClient(arguments)
    let deadline = try Waiting.deadline(arguments)
    let path = "/v1/cluster/rotation"
    let start = V1.KeyRotationStart(try await client.call("POST", path))
    if start.clusterKey == true, !arguments.wantsJSON { try Output.write("cluster key replaced\n") }
    try await Waiting.poll(deadline) {
      guard let status = try? V1.KeyRotationStatus(await client.call("GET", path)) else {
        return (false, "the control planes are restarting")
      }
      let reasons = status.pending.map { "waiting for \($0.node): \(Readable.whole($0.reason))" }
      return (status.step == nil && reasons.isEmpty, reasons.first ?? "the next step has not begun")
    }
    try Output.write(start.json, arguments, or: "CA replaced on all nodes\n")
    return 0
  }

  /// Polls the restarting daemon until it works with etcd, and the members satisfy `isDone`.
  private static func waitForEtcd(
    _ client: APIClient, _ deadline: ContinuousClock.Instant, until isDone: ([V1.EtcdMember]) -> Bool
  ) async throws {
    var hasRestarted = false
    try await Waiting.poll(deadline) {
      guard let place = try? V1.ClusterPlace(await client.call("GET", "/v1/cluster")) else {
        hasRestarted = true
        return (false, "the daemon has not responded since its restart; see its log")
      }
      guard let etcd = place.etcd else {
        guard hasRestarted else { return (false, "the daemon has not started with etcd; see its log") }
        throw APIError(.failedPrecondition, "the daemon could not start etcd, and continues without it; see its log")
      }
      return (place.connected == true && etcd.quorum && isDone(etcd.members), "etcd is not ready; see the daemon's log")
    }
  }

  /// Returns the lines of `aether node status` about the etcd that the daemon runs, if it runs one.
  static func statusLines(_ place: V1.ClusterPlace) -> [String] {
    guard let etcd = place.etcd else { return [] }
    var lines = etcd.members.map { member in
      let name = member.name.isEmpty ? "(not started)" : Readable.whole(member.name)
      return "etcd member \(name) at \(Readable.whole(member.address))" + (member.learner == true ? ", learner" : "")
    }
    if let failure = etcd.failure {
      lines.append("this host's etcd member does not run: \(Readable.whole(failure))")
      lines.append("if its data is damaged or lost, replace this control plane; see docs/reference/etcd.md, Failures")
    } else if !etcd.quorum {
      lines.append("etcd has no quorum; if the other hosts are lost, run `aether node recover-quorum`")
    }
    if let warning = etcd.warning { lines.append("warning: \(warning)") }
    return lines
  }

  /// Prints the daemon's warning about the number of etcd's members, after a command that may have changed it.
  static func warnAboutMembers(_ client: APIClient) async {
    // The command has succeeded, even if the daemon does not answer this.
    guard let answer = try? await client.call("GET", "/v1/cluster") else { return }
    if let warning = V1.ClusterPlace(answer).etcd?.warning { Output.error("warning: \(warning)") }
  }
}
