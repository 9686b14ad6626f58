import Arguments
import Client
import CommonSchema
import JSON
import Model
import SwarmSchema
import System

package enum Founding {
  static let create = Command(
    "create", "Create a swarm whose members run on this node",
    discussion: """
      examples:
        aether swarm create -f Examples/swarm/grants.yaml --members 4
        aether swarm create release --voter ada --voter bob=KEY --voter cy=KEY

      Voters and validators without a key get one in ~/.aether/keys. Anyone who holds enough of these keys
      can decide alone, so it is safer to have each person send you the output of `aether swarm key`.
      Other resources in the file are applied too.
      """,
    options: [
      .value("file", "f", "FILE", "Swarm manifest (see `aether explain swarm`)", completion: .files),
      .value("members", nil, "N", "Create members m1 to mN, if the file lists none [default: 4]"),
      .value("voter", nil, "NAME[=KEY]", "Add a voter", isRepeatable: true),
    ], operands: [Operand("SWARM", "name of the swarm; overrides the file", .optional)]
  ) { arguments in
    var manifests = try arguments.value("file").map { try Manifest.load([$0], [TemplateReader()]) } ?? []
    let places = manifests.indices.filter { manifests[$0].kind == V1.Swarm.kind }
    guard places.count == 1 || manifests.isEmpty && arguments.operand("SWARM") != nil else {
      throw manifests.isEmpty
        ? UsageError("-f FILE or a name is missing", path: arguments.path)
        : APIError(.invalid, "\(manifests[0].file): has \(places.count) documents of kind Swarm; accepted: one")
    }
    let swarm = try completed(places.first.map { manifests[$0].json } ?? ["kind": .string(V1.Swarm.kind)], arguments)
    if let place = places.first { manifests[place].json = swarm }
    do {
      try await found(swarm, with: manifests.isEmpty ? [swarm] : manifests.map(\.json), arguments)
    } catch let error as APIError { throw Manifest.located(error, in: manifests) }
    return 0
  }

  /// - Parameter documents: the swarm and what comes with it.
  package static func found(_ swarm: JSON, with documents: [JSON], _ arguments: ParsedArguments) async throws {
    let client = try SwarmClient(arguments, name: V1.Manifest(swarm).metadata.name)
    for result in V1.ApplyResults(try await client.client.call("POST", "/v1/apply", body: .array(documents))).results {
      try Output.write("\(result.resource.kind.lowercased()) \(result.resource.metadata.name) \(result.action)\n")
    }
    try await Waiting.poll(.now + .seconds(20)) {
      let state = try await client.state()
      let problems = state.members.filter { $0.local && $0.height == nil }.map { "\($0.name): \($0.problem ?? "")" }
      guard problems.isEmpty else { throw APIError(.unavailable, problems.joined(separator: "; ")) }
      return (state.quorum && state.height > 0, "the members have not connected to each other")
    }
    try Output.write("fingerprint \(try await client.state().fingerprint)\n")
  }

  /// Adds name, members and keys.
  package static func completed(_ swarm: JSON, _ arguments: ParsedArguments) throws -> JSON {
    guard var spec = (swarm["spec"] ?? [:]).objectValue else { return swarm }
    let count = try arguments.integer("members")?.integerValue
    guard (4...64).contains(count ?? 4) else {
      throw UsageError("--members is \(count ?? 0); accepted: 4 to 64, so that one may be faulty", path: arguments.path)
    }
    if let named = spec["members"]?.arrayValue, let count, named.count != count {
      throw UsageError("--members is \(count), but the file names \(named.count)", path: arguments.path)
    }
    spec["members"] = spec["members"] ?? .array((1...(count ?? 4)).map { ["name": .string("m\($0)")] })
    let added = arguments.all("voter").map { word -> JSON in
      let parts = word.split(separator: "=", maxSplits: 1).map { JSON.string(String($0)) }
      return .fields(["name": parts.first, "key": parts.dropFirst().first])
    }
    if !added.isEmpty { spec["voters"] = .array(spec["voters"].items + added) }
    guard spec["voters"] != nil else {
      throw UsageError("voters are missing: spec.voters, or --voter NAME", path: arguments.path)
    }
    var keyed: [String] = []
    for list in ["voters", "validators"] {
      guard let people = spec[list]?.arrayValue else { continue }
      spec[list] = .array(
        try people.map { person in
          guard let name = person["name"]?.stringValue, ResourceName.isValid(name), !name.contains("/"),
            ["key", "automaton", "app", "agent"].allSatisfy({ person[$0] == nil })
          else { return person }
          if !Files.exists("\(Keyring.folder)/\(name).pem") { keyed.append(name) }
          return person.with(["key": .string(try Keyring.key(of: name).key.hex)])
        })
    }
    if !keyed.isEmpty {
      Output.error("new keys of \(keyed.joined(separator: ", ")) are in \(Keyring.folder); give each to its person")
    }
    let name = arguments.operand("SWARM").map { JSON.string($0) } ?? swarm["metadata"]?["name"]
    return swarm.with(["metadata": (swarm["metadata"] ?? [:]).with(["name": name]), "spec": .object(spec)])
  }
}
