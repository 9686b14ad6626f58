import Arguments
import Client
import ContainersSchema
import JSON
import Model

/// `aether discover`
enum DiscoverCommand {
  static let command = Command(
    "discover", "List the services that cells announce, with their health",
    discussion: "With NAME, exits with status 4 if no cell announces the service, and 7 if no instance is healthy.",
    options: [.json, OwnerScope.option],
    operands: [Operand("NAME", "only this service", .optional)]
  ) { arguments in
    let name = arguments.operand("NAME")
    let scope = try OwnerScope(arguments)
    let path = "/v1/services" + (name.map { "?name=\(APIClient.segment($0))" } ?? "")
    var items: [V1.ServicesAnswer.Item] = []
    for (owner, client) in try await scope.readers(of: "cells") {
      let found = V1.ServicesAnswer(try await client.call("GET", path)).items
      items += found.map { V1.ServicesAnswer.Item($0.json.with(["owner": owner?.json])) }
    }
    if let name, items.isEmpty { throw APIError(.notFound, "no cell has \(name) in its spec.services") }
    if arguments.wantsJSON {
      try Output.write(V1.ServicesAnswer(items: items).json.text(.pretty) + "\n")
    } else if items.isEmpty {
      Output.error("no services; cells announce them in spec.services")
    } else {
      let titles = ["SERVICE", "CELL", "NETWORK", "ADDRESS", "PORT", "PUBLISHED", "HEALTH"]
      var table = Table(scope.cells(owner: "OWNER", titles))
      for item in items {
        let cells = [
          item.name, item.cell, Readable.line(item.network ?? ""), item.addresses.first ?? "",
          "\(item.port)/\(item.protocol)", item.published.first ?? "",
          item.healthy ? "healthy" : "unhealthy: " + Readable.line(item.message ?? ""),
        ]
        table.add(scope.cells(owner: item.json["owner"]?.stringValue, cells))
      }
      try Output.write(table.text)
    }
    if name == nil, !arguments.wantsJSON { await scope.noteOtherOwners(have: "cells", of: ["cells"]) }
    return name == nil || items.contains(where: \.healthy) ? 0 : APIError.Code.unavailable.exitStatus
  }
}
