import Arguments
import CommonSchema
import JSON
import Model

/// The commands that deal with what goes on acting with a user's permissions.
extension UserCommands {
  static let delete = Command(
    "delete", "Delete a user, revoking their tokens, connections and derived credentials", aliases: ["remove"],
    discussion: """
      The name is refused, whoever issued its token, until it is added again. The user's resources are kept, and
      their workloads are listed. With --stop, the exit status is 3 if one of them is still active.
      """,
    options: [.flag("stop", nil, "Also stop the user's workloads, keeping their data; works after a deletion too")],
    operands: [name]
  ) { arguments in
    let client = try APIClient(arguments)
    let user = arguments.operand("NAME") ?? ""
    let stops = arguments.flag("stop")
    let answer = try await client.call("DELETE", path(arguments) + (stops ? "?stop=true" : ""))
    let workloads = V1.RemovedUser(answer).workloads
    try Output.write("user \(user) removed\n")
    if !workloads.isEmpty { try Output.write(table(of: workloads, user: user)) }
    let active = workloads.filter { !$0.stopped && $0.owner.isExactly(user) }
    if !stops, active.contains(where: \.stoppable) {
      Output.error("warning: these workloads go on; to stop them: aether user delete \(user) --stop")
    }
    if try await hasResources(user, client) {
      Output.error(
        "resources of \(user) stay: aether get all --owner \(user); aether delete KIND --all --owner \(user)")
    }
    guard stops, !active.isEmpty else { return 0 }
    let names = active.map(title).joined(separator: ", ")
    throw APIError(.failedPrecondition, "still active: \(names)")
  }

  static let workloads = Command(
    "workloads", "List what goes on acting with a user's permissions",
    discussion: "NEEDS shows the fields that need a permission on the host which the owner does not have.",
    options: [.json], operands: [name]
  ) { arguments in
    let user = arguments.operand("NAME") ?? ""
    let answer = try await APIClient(arguments).call("GET", path(arguments) + "/workloads")
    let items = V1.UserWorkloadList(answer).items
    try Output.write(answer, arguments, or: items.isEmpty ? "\(user) has no workloads\n" : table(of: items, user: user))
    return 0
  }

  /// Names the active workloads that use permissions which the user does not have.
  static func warnAboutLostPermissions(_ arguments: ParsedArguments) async throws {
    let user = arguments.operand("NAME") ?? ""
    let answer: JSON
    do {
      answer = try await APIClient(arguments).call("GET", path(arguments) + "/workloads")
    } catch let error as APIError where error.code == .notFound || error.code == .forbidden {
      // The daemon is of an earlier version, or the caller has just given up their own role.
      return
    }
    let affected = V1.UserWorkloadList(answer).items.filter { !$0.stopped && !$0.forbiddenFields.isEmpty }
    for workload in affected {
      Output.error("warning: \(title(workload)) goes on with permissions that \(user) does not have")
    }
  }

  private static func title(_ workload: V1.UserWorkload) -> String { "\(workload.kind.lowercased())/\(workload.name)" }

  private static func table(of workloads: [V1.UserWorkload], user: String) -> String {
    var table = Table(["WORKLOAD", "STATE", "NEEDS", "NOTE"])
    for workload in workloads {
      table.add([
        title(workload), workload.stopped ? "stopped" : "active", workload.forbiddenFields.joined(separator: ","),
        Readable.line(note(on: workload, user: user)),
      ])
    }
    return table.text
  }

  private static func note(on workload: V1.UserWorkload, user: String) -> String {
    if let problem = workload.problem { return problem }
    if !workload.owner.isExactly(user) { return "belongs to team \(workload.owner), so --stop leaves it" }
    return workload.stoppable ? "" : "cannot be stopped, only deleted"
  }
}
