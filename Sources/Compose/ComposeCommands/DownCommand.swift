import Arguments
import Client
import ComposeFormat
import ComposeTranslation
import JSON

/// `aether compose down`
enum DownCommand {
  static let command = Command(
    "down", "Delete the services, in the reverse order of depends_on, and their networks",
    options: [
      .flag("volumes", "v", "Also delete the volumes, with their data"),
      .flag("remove-orphans", nil, "Services that the file no longer has are deleted in any case"),
    ], operands: [ComposeCommands.services]
  ) { arguments in
    let application = try await Application(try Project.name(arguments), arguments)
    let named = arguments.allOperands("SERVICE")
    let pods = try await application.pods(of: named)
    for wave in pods.waves { try await application.delete(wave.map(\.resource)) }
    var declared: [JSON] = []
    for kind in ["Secret", "Config", "Network"] + (arguments.flag("volumes") ? ["Volume"] : []) {
      declared += try await application.list(kind)
    }
    // With names, only what those services had.
    if !named.isEmpty {
      let own = Set(pods.flatMap { uses(of: $0.resource["spec"]) })
      declared.removeAll { !own.contains($0.identity) }
    }
    var users: [String: String] = [:]
    for kind in ["Cell", "Pod"] {
      for other in try await application.client.list(
        KindDescription.find(kind, among: application.kinds), selector: nil
      ).items {
        for identity in uses(of: other["spec"]) { users[identity] = other.identity }
      }
    }
    for resource in declared where named.isEmpty {
      if let user = users[resource.identity] { Progress.print("\(resource.identity) is kept: \(user) uses it") }
    }
    try await application.delete(declared.filter { users[$0.identity] == nil })
    if pods.isEmpty, declared.isEmpty { Progress.print("the project \(application.name) has nothing to delete") }
    return 0
  }

  /// What a cell or pod refers to, such as `volume shop-data`.
  private static func uses(of spec: JSON?) -> [String] {
    let parts: [JSON] = (spec?["containers"]).items + (spec?["initContainers"]).items + [spec ?? [:]]
    let variables: [JSON] = parts.flatMap { $0["environment"]?.objectValue?.members ?? [] }.map(\.value)
    let references: [JSON] = parts.flatMap { $0["mounts"].items } + variables
    let networks: [JSON] = [spec?["network"] ?? [:]] + (spec?["network"]?["others"]).items
    let values: [String] = references.flatMap { item in ["volume", "secret", "config"].map { "\($0) \(item[$0].text)" }
    }
    return values + networks.map { "network \($0["name"].text)" }
  }
}

extension [Pod] {
  /// In the order in which they end: none before one that depends on it.
  var waves: [[Pod]] {
    var (open, waves) = (self, [[Pod]]())
    while !open.isEmpty {
      let needed = Set(open.flatMap(\.dependencies).map(\.pod))
      let free = open.filter { !needed.contains($0.name) }
      waves.append(free.isEmpty ? open : free)
      open = free.isEmpty ? [] : open.filter { needed.contains($0.name) }
    }
    return waves
  }
}
