import Arguments
import CommonSchema
import Model

/// Builds `aether volume prune` and `aether network prune`, which delete the resources that nothing uses.
public enum PruneCommand {
  private static let force = Option.flag("force", "f", "Do not ask for confirmation")

  public static let networks = Command("prune", "Delete the networks that no workload uses", options: [force]) {
    arguments in
    let client = try APIClient(arguments)
    let kind = try await client.kind("networks")
    try await delete(try await unused(kind, client), of: kind, arguments, client)
    return 0
  }

  public static let volumes = Command(
    "prune", "Move the volumes that no workload uses to the trash",
    discussion: """
      As in Docker, named volumes are deleted only with --all. That includes those of a project after
      `aether compose down`. Every volume has a name here, so without --all they are only listed.
      """,
    options: [.flag("all", "a", "Delete the unused volumes, instead of listing them"), force]
  ) { arguments in
    let client = try APIClient(arguments)
    let kind = try await client.kind("volumes")
    let names = try await unused(kind, client)
    if arguments.flag("all") || names.isEmpty {
      try await delete(names, of: kind, arguments, client)
    } else {
      try Output.write(names.map { "volume \($0) is unused\n" }.joined())
      Output.error("named volumes are kept; aether volume prune --all moves these to the trash")
    }
    return 0
  }

  /// Returns the names of the resources that no spec refers to. Those that a pod has made for its replicas count as
  /// used, since a replica that is scaled away gets them back.
  private static func unused(_ kind: KindDescription, _ client: APIClient) async throws -> [String] {
    var names: [String] = []
    for resource in try await client.list(kind, selector: nil).items {
      let metadata = resource.metadata
      guard metadata.deletedAt == nil, metadata.annotations[Metadata.madeBy] == nil else { continue }
      if try await isUnused(metadata.name, of: kind, client) { names.append(metadata.name) }
    }
    return names
  }

  private static func isUnused(_ name: String, of kind: KindDescription, _ client: APIClient) async throws -> Bool {
    guard let relations = try await client.relations(of: kind, name) else { return false }
    return relations.usedBy.isEmpty && relations.hiddenUsers == 0
  }

  private static func delete(
    _ names: [String], of kind: KindDescription, _ arguments: ParsedArguments, _ client: APIClient
  ) async throws {
    guard !names.isEmpty else { return Output.error("no unused \(kind.plural)") }
    if !arguments.flag("force") {
      try Output.write("Going to delete the \(kind.plural) \(names.joined(separator: ", "))\nAre you sure? [y/N] ")
      guard ["y", "yes"].contains(readLine()?.lowercased()) else { return try Output.write("nothing was deleted\n") }
    }
    // A workload may have been declared while the user was being asked.
    for name in names where try await isUnused(name, of: kind, client) {
      let deleted = V1.Resource(try await client.call("DELETE", kind.path(name)))
      try await Waiting.untilGone(kind, name, uid: deleted.metadata.uid, client, .now + .seconds(60))
      try Output.write("\(kind.singular) \(name) deleted\n")
    }
  }
}
