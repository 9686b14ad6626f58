import Arguments
import Client
import JSON
import Model
import OperationsSchema

/// `aether trash` and its subcommands.
enum TrashCommands {
  static let command = Command(
    "trash", "List, restore or erase the data of deleted resources",
    discussion:
      """
      Deleted data and images are kept for 7 days by default, if there is enough disk space. Agents are
      erased immediately.
      """,
    subcommands: [list, restore, purge])

  /// Returns the contents of the trash, and warns of nodes that did not answer.
  private static func contents(_ client: APIClient) async throws -> V1.Trash {
    let answer = V1.Trash(try await client.call("GET", "/v1/trash"))
    for node in answer.unreachable { Output.error("node \(node) does not answer; its trash is left out") }
    return answer
  }

  /// Returns an item as `KIND/NAME`, with the kind in lower case, or as its path on the host.
  private static func title(_ item: V1.Trash.Item) -> String {
    Readable.line(item.kind == "HostPath" ? item.name : "\(item.kind.lowercased())/\(item.name)")
  }
  private static func path(_ item: V1.Trash.Item) -> String { "/v1/trash/" + APIClient.segment(item.id) }

  /// Returns the only item with this id or `KIND/NAME`. It throws if there is none, or more than one.
  private static func find(_ operand: String, among items: [V1.Trash.Item], _ client: APIClient) async throws
    -> V1.Trash.Item
  {
    let target =
      operand.hasPrefix("image/") || operand.hasPrefix("/") ? nil : try await RecoveryCommands.target(operand, client)
    let found = items.filter {
      $0.id == operand || title($0) == operand || $0.kind == target?.kind.kind && $0.name == target?.name
    }
    let quoted = "\"\(operand.prefix(80))\""
    guard let latest = found.max(by: { $0.deletedAt < $1.deletedAt }) else {
      throw APIError(.notFound, "\(quoted) is not in the trash; accepted: KIND/NAME or an id from `aether trash list`")
    }
    guard found.count == 1 else {
      let origin = latest.saved == true ? "saved before an update" : "deleted"
      throw APIError(
        .conflict,
        "\(quoted) is in the trash \(found.count) times; give its id from `aether trash list`; the latest is "
          + "\(Readable.line(latest.id)), \(origin) \(Readable.age(Timestamp.now() - latest.deletedAt)) ago")
    }
    return latest
  }

  private static let list = Command("list", "List the contents of the trash", options: [.json, OwnerScope.option]) {
    arguments in
    let scope = try OwnerScope(arguments)
    let trash = try await contents(scope.reader)
    let items = trash.items
    var table = Table(scope.cells(owner: "OWNER", ["ID", "RESOURCE", "SIZE", "DELETED", "EXPIRES", "NODE", "NOTE"]))
    let now = Timestamp.now()
    for item in items {
      let cells = [
        Readable.line(item.id), title(item), Readable.bytes(item.bytes), Readable.age(now - item.deletedAt) + " ago",
        "in " + Readable.age(max(.zero, item.expiresAt - now)), item.node ?? "",
        item.saved == true ? "copy saved before an update" : "",
      ]
      table.add(scope.cells(owner: item.owner, cells))
    }
    for pending in trash.pending {
      let cells = [
        Readable.line(pending.id), Readable.line("\(pending.kind.lowercased())/\(pending.name)"), "",
        Readable.age(now - pending.since) + " ago", "", pending.node, "the deletion waits for its node",
      ]
      table.add(scope.cells(owner: pending.owner, cells))
    }
    var json: JSONObject = ["items": items.json]
    if !trash.pending.isEmpty { json["pending"] = trash.pending.json }
    let isEmpty = items.isEmpty && trash.pending.isEmpty
    try Output.write(JSON.object(json), arguments, or: isEmpty ? "the trash is empty\n" : table.text)
    if !arguments.wantsJSON { await scope.noteOtherOwners(have: "deleted resources", at: "/v1/trash") }
    return 0
  }

  private static let restore = Command(
    "restore", "Restore a deleted resource with its data", options: [RecoveryCommands.asOption],
    operands: [Operand("WHICH", "KIND/NAME, or an ID")]
  ) { arguments in
    let client = try APIClient(arguments)
    let item = try await find(arguments.operand("WHICH") ?? "", among: contents(client).items, client)
    let query = arguments.value("as").map { "?name=" + APIClient.segment($0) } ?? ""
    try await RecoveryCommands.waitAndReport(client.call("POST", path(item) + "/restore" + query), client)
    return 0
  }

  private static let purge = Command(
    "purge", "Erase data permanently", options: [.flag("all", nil, "Erase everything that `aether trash list` shows")],
    operands: [Operand("WHICH", "KIND/NAME, or an ID", .any)]
  ) { arguments in
    let operands = arguments.allOperands("WHICH")
    guard operands.isEmpty == arguments.flag("all") else {
      throw UsageError("either WHICH or --all", path: arguments.path)
    }
    let client = try APIClient(arguments)
    let trash = try await contents(client)
    let items = trash.items
    var chosen: [V1.Trash.Item] = []
    for operand in operands { chosen.append(try await find(operand, among: items, client)) }
    for item in items where operands.isEmpty || chosen.contains(item) {
      _ = try await client.call("DELETE", path(item))
      try Output.write("\(title(item)) erased\n")
    }
    guard operands.isEmpty, !trash.unreachable.isEmpty else { return 0 }
    throw APIError(.unavailable, "not all of the trash is erased; run this again when every node answers")
  }
}
