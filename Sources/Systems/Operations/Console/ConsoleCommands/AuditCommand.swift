import Arguments
import Client
import CommonSchema
import JSON
import Model

/// `aether audit`.
enum AuditCommand {
  private static let limits = 1...100_000

  static let audit = Command(
    "audit", "Show the audit log, newest first; for administrators",
    options: [
      .value("user", nil, "NAME", "Only entries of this user", completion: .dynamic("users")),
      .value("contains", nil, "TEXT", "Only entries that contain this text, ignoring case"),
      .value("limit", nil, "COUNT", "Maximum number of entries", default: "100"),
      .flag("strangers", nil, "Show requests without valid credentials instead"), .json,
    ]
  ) { arguments in
    guard let limit = Int(arguments.value("limit") ?? ""), limits.contains(limit) else {
      throw UsageError(
        "--limit is \"\(arguments.value("limit") ?? "")\"; accepted: 1 to \(limits.upperBound)", path: arguments.path)
    }
    let filters = ["user", "contains"].compactMap { name in
      arguments.value(name).map { "&\(name)=\(APIClient.segment($0))" }
    }
    let path = "/v1/audit?strangers=\(arguments.flag("strangers"))" + filters.joined()
    let client = try APIClient(arguments)
    var (items, before) = ([V1.AuditPage.Item](), String?.none)
    repeat {
      let position = before.map { "&before=\(APIClient.segment($0))" } ?? ""
      let page = V1.AuditPage(
        try await client.call("GET", "\(path)&limit=\(min(1000, limit - items.count))\(position)"))
      items += page.items
      before = page.continue
    } while before != nil && items.count < limit
    let json = V1.AuditPage(items: items).json
    try Output.write(json, arguments, or: table(items))
    return 0
  }

  private static func table(_ entries: [V1.AuditPage.Item]) -> String {
    var table = Table(["TIME", "USER", "FROM", "STATUS", "WHAT"])
    for entry in entries {
      let what =
        entry.lost.map { "\($0) entries were not written" }
        ?? [entry.method, entry.path, entry.app, entry.event, entry.detail, entry.refusal].compactMap(\.self)
        .joined(separator: " ")
      let user = (entry.user ?? "") + (entry.owner.map { " for \($0)" } ?? "")
      table.add([entry.time, user, entry.remote ?? "", entry.status.map { "\($0)" } ?? "", what].map(Readable.whole))
    }
    return table.text
  }
}
