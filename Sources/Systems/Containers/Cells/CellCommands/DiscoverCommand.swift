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
    options: [.json],
    operands: [Operand("NAME", "only this service", .optional)]
  ) { arguments in
    let name = arguments.operand("NAME")
    let answer = try await APIClient(arguments).call(
      "GET", "/v1/services" + (name.map { "?name=\(APIClient.segment($0))" } ?? ""))
    let items = V1.ServicesAnswer(answer).items
    if let name, items.isEmpty { throw APIError(.notFound, "no cell has \(name) in its spec.services") }
    if arguments.wantsJSON {
      try Output.write(answer.text(.pretty) + "\n")
    } else if items.isEmpty {
      Output.error("no services; cells announce them in spec.services")
    } else {
      var table = Table(["SERVICE", "CELL", "NETWORK", "ADDRESS", "PORT", "PUBLISHED", "HEALTH"])
      for item in items {
        table.add([
          item.name, item.cell, Readable.line(item.network ?? ""), item.addresses.first ?? "",
          "\(item.port)/\(item.protocol)", item.published.first ?? "",
          item.healthy ? "healthy" : "unhealthy: " + Readable.line(item.message ?? ""),
        ])
      }
      try Output.write(table.text)
    }
    return name == nil || items.contains(where: \.healthy) ? 0 : APIError.Code.unavailable.exitStatus
  }
}
