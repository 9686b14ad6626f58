import Arguments
import Client
import CommonSchema
import Governance
import JSON
import Model
import SwarmSchema
import System

/// Implements `aether swarm create`.
package enum Founding {
  static let create = Command(
    "create", "Create a swarm, on this node or on several",
    discussion: """
      examples:
        aether swarm create -f Examples/swarm/grants.yaml --members 4
        aether swarm create release --voter ada --voter bob=KEY --voter cy=KEY
        aether swarm create release --voter ada --member a=a.example:7600 --member b=b.example:7600 …

      A member on another node gets a token in the file SWARM-MEMBER.token, for `aether swarm join` there.
      Voters and validators without a key get one in ~/.aether/keys. Anyone who holds enough of these keys
      can decide alone, so it is safer to have each person send you the output of `aether swarm key`.
      Other resources in the file are applied too.
      """,
    options: [
      .value("file", "f", "FILE", "Swarm manifest (see `aether explain swarm`)", completion: .files),
      .value("members", nil, "N", "Create members m1 to mN, if the file lists none [default: 4]"),
      .value(
        "member", nil, "NAME=HOST:PORT", "Add a member; the first runs on this node, the rest on others",
        isRepeatable: true),
      .value("voter", nil, "NAME[=KEY]", "Add a voter", isRepeatable: true),
    ], operands: [Operand("SWARM", "name of the swarm; overrides the file", .optional)]
  ) { arguments in
    var manifests = try arguments.value("file").map { try Manifest.load([$0], [TemplateReader()]) } ?? []
    let swarmIndices = manifests.indices.filter { manifests[$0].kind == V1.Swarm.kind }
    guard swarmIndices.count == 1 || manifests.isEmpty && arguments.operand("SWARM") != nil else {
      throw manifests.isEmpty
        ? UsageError("-f FILE or a name is missing", path: arguments.path)
        : APIError(.invalid, "\(manifests[0].file): has \(swarmIndices.count) documents of kind Swarm; accepted: one")
    }
    var swarm = try completed(
      swarmIndices.first.map { manifests[$0].json } ?? ["kind": .string(V1.Swarm.kind)], arguments)
    let invitations = try await Invitations(for: &swarm, arguments)
    if let index = swarmIndices.first { manifests[index].json = swarm }
    do {
      try await found(
        swarm, with: manifests.isEmpty ? [swarm] : manifests.map(\.json), invitations: invitations, arguments)
    } catch let error as APIError { throw Manifest.located(error, in: manifests) }
    return 0
  }

  /// Creates a swarm by applying the documents, waits until its members on this node run, and prints its fingerprint.
  ///
  /// - Parameter documents: the manifest of the swarm, and those of the resources that are applied with it.
  package static func found(_ swarm: JSON, with documents: [JSON], _ arguments: ParsedArguments) async throws {
    try await found(swarm, with: documents, invitations: nil, arguments)
  }

  /// Applies the documents, writes the tokens of invited members, waits until the members on this node run, and prints
  /// the fingerprint. If all members are on this node, it also waits for a quorum.
  private static func found(
    _ swarm: JSON, with documents: [JSON], invitations: Invitations?, _ arguments: ParsedArguments
  ) async throws {
    let client = try SwarmClient(arguments, name: V1.Manifest(swarm).metadata.name)
    for result in V1.ApplyResults(try await client.client.call("POST", "/v1/apply", body: .array(documents))).results {
      try Output.write("\(result.resource.kind.lowercased()) \(result.resource.metadata.name) \(result.action)\n")
    }
    try await invitations?.writeTokens(for: client)
    let areAllMembersLocal = V1.Swarm.Spec(swarm["spec"]).members.allSatisfy { $0.address == nil || $0.listen != nil }
    try await Waiting.poll(.now + .seconds(20)) {
      let state = try await client.state()
      let problems = state.members.filter { $0.local && $0.height == nil }.map { "\($0.name): \($0.problem ?? "")" }
      guard problems.isEmpty else { throw APIError(.unavailable, problems.joined(separator: "; ")) }
      return (!areAllMembersLocal || state.quorum && state.height > 0, "the members have not connected to each other")
    }
    let state = try await client.state()
    let people = try Charter(state.json).indispensableVoters
    if !people.isEmpty {
      Output.error(
        "if the key of \(people.joined(separator: " or ")) is lost, the others cannot reach the threshold to replace it; add voters"
      )
    }
    try Output.write("fingerprint \(state.fingerprint)\n")
  }

  /// Returns the manifest of a swarm with the name, members and voters from the command line. Voters and validators who
  /// need a key get theirs from the keyring, where it is created if it is missing.
  package static func completed(_ swarm: JSON, _ arguments: ParsedArguments) throws -> JSON {
    guard var spec = (swarm["spec"] ?? [:]).objectValue else { return swarm }
    let count = try arguments.integer("members")?.integerValue
    guard (4...64).contains(count ?? 4) else {
      throw UsageError("--members is \(count ?? 0); accepted: 4 to 64, so that one may be faulty", path: arguments.path)
    }
    let listed = try arguments.all("member").enumerated().map { index, word -> JSON in
      let parts = word.split(separator: "=", maxSplits: 1).map(String.init)
      guard parts.count == 2, spec["members"] == nil, count == nil else {
        throw UsageError("--member takes NAME=HOST:PORT, without --members or spec.members", path: arguments.path)
      }
      let listen = index == 0 ? JoinToken.listenAddress(for: parts[1]) : nil
      return V1.Swarm.Spec.Member(name: parts[0], listen: listen, address: parts[1]).json
    }
    if !listed.isEmpty { spec["members"] = .array(listed) }
    if let named = spec["members"]?.arrayValue, let count, named.count != count {
      throw UsageError("--members is \(count), but the file names \(named.count)", path: arguments.path)
    }
    spec["members"] = spec["members"] ?? .array((1...(count ?? 4)).map { ["name": .string("m\($0)")] })
    let added = arguments.all("voter").map { word -> JSON in
      let parts = word.split(separator: "=", maxSplits: 1).map { JSON.string(String($0)) }
      return .fields(["name": parts.first, "key": parts.dropFirst().first])
    }
    if !added.isEmpty { spec["voters"] = .array(spec["voters"].items + added) }
    guard spec["voters"] != nil || spec["agents"] != nil else {
      throw UsageError("voters are missing: spec.voters, or --voter NAME", path: arguments.path)
    }
    var namesWithNewKeys: [String] = []
    for list in ["voters", "validators"] {
      guard let people = spec[list]?.arrayValue else { continue }
      spec[list] = .array(
        try people.map { person in
          guard let name = person["name"]?.stringValue, ResourceName.isValid(name), !name.contains("/"),
            ["key", "automaton", "app", "agent"].allSatisfy({ person[$0] == nil })
          else { return person }
          if !Files.exists("\(Keyring.folder)/\(name).pem") { namesWithNewKeys.append(name) }
          return person.with(["key": .string(try Keyring.key(of: name).key.hex)])
        })
    }
    if !namesWithNewKeys.isEmpty {
      Output.error(
        "new keys of \(namesWithNewKeys.joined(separator: ", ")) are in \(Keyring.folder); give each key to its owner")
    }
    let name = arguments.operand("SWARM").map { JSON.string($0) } ?? swarm["metadata"]?["name"]
    return swarm.with(["metadata": (swarm["metadata"] ?? [:]).with(["name": name]), "spec": .object(spec)])
  }
}
