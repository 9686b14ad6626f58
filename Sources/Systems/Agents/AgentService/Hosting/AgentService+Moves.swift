import AgentsSchema
import ClusterAPI
import Images
import Model
import NodeAPI
import OperationsSchema
import Protobuf
import System

/// An agent moves with its folder and its sandboxes. One that runs is stopped first, as for a restart.
///
/// The parts are `agent`, then for each sandbox `ID` (a machine), or `ID/origin.json` and `ID/FOLDER` (a cell).
extension AgentService: DataKeeper {
  /// What a cell writes to.
  private static let folders = ["state", "root/upper", "homes", "root-home"]

  public var staging: String { fleet.staging }

  public func halt(_ resources: [Resource]) async throws -> [String: [String: String]] {
    var all: [String: [String: String]] = [:]
    for resource in resources {
      let agent = try await fleet.agent(resource)
      let record = try await agent.halt()
      var parts = ["agent": agent.context.folder]
      for id in record.sandboxes {
        if record.lineage?.isMachine == true {
          parts[id] = fleet.machines.folder(id)
        } else {
          for name in ["origin.json"] + Self.folders { parts["\(id)/\(name)"] = "\(fleet.cells.folder(id))/\(name)" }
        }
      }
      all[agent.uid] = parts.filter { Files.exists($0.value) }
    }
    return all
  }

  public func release(_ uid: String, hasLeft: Bool) async { if !hasLeft { await fleet.agent(uid: uid)?.resume() } }

  public func receive(_ resource: Resource, _ parts: [ArrivingPart], into folder: String) async throws {
    guard let first = parts.first else { return }
    guard first.name == "agent" else { throw first.unknown }
    try await first.unpack(into: folder + "/agent")
    let (spec, owner) = (try AgentSpec(resource.spec), resource.metadata.owner)
    guard var record = try Self.record(in: folder + "/agent") else { return }
    let isMachine = record.lineage?.isMachine == true
    guard record.sandboxes.allSatisfy(Templates.isID), record.checkpoints.count <= SandboxCopies.checkpointsMax,
      isMachine || record.sandbox == nil || spec.fields.isolation != .machine
    else { throw APIError(.failedPrecondition, "the record of agent \(resource.metadata.name) is not valid") }
    try requireFree(record.sandboxes, for: resource)
    record.discarded = []
    try Files.replace(folder + "/agent/record", with: record.serialized(), mode: 0o600, durable: false)
    let mayWriteOverNode =
      spec.fields.image == nil && (AgentKind.writesOverNode(spec.fields) || spec.fields.from != nil)
    for part in parts.dropFirst() {
      let (id, name) = (String(part.name.prefix { $0 != "/" }), String(part.name.drop { $0 != "/" }.dropFirst()))
      guard record.sandboxes.contains(id), isMachine == name.isEmpty else { throw part.unknown }
      let sandbox = "\(folder)/\(id)"
      switch name {
      case "":
        try await part.unpack(into: sandbox)
        try await fleet.machines.accept(sandbox, as: id, owner: owner)
      case "origin.json":
        try await part.unpack(into: folder + "/origin")
        let sent = try CellOrigin(in: folder + "/origin")
        let image = try await image(sent.imageDigest, of: spec, owner: owner)
        try fleet.cells.lay(out: sandbox, owner: owner, image: image, diskBytes: spec.diskBytes)
      case "root/upper":
        // Over the node's root, a renamed folder could stand for one that is hidden from cells.
        let marks = spec.fields.image == nil ? ["opaque"] : ["opaque", "redirect"]
        try await part.unpack(into: "\(sandbox)/\(name)", as: .overlay(marks: marks))
      case _ where Self.folders.contains(name) && (name == "state" || mayWriteOverNode):
        try await part.unpack(into: "\(sandbox)/\(name)", as: .exact)
      default: throw part.unknown
      }
    }
  }

  public func adopt(_ resource: Resource, from folder: String) async throws {
    let (uid, own) = (resource.metadata.uid, "\(fleet.directory)/\(resource.metadata.uid)")
    await fleet.agent(uid: uid)?.retire()
    if let arrived = try Self.record(in: folder + "/agent") {
      try requireFree(arrived.sandboxes, for: resource)
      // The earlier record names the sandboxes of the earlier copy only until it is replaced.
      let earlier = try? Self.record(in: own)
      for id in earlier?.sandboxes ?? [] {
        for host: any SandboxHost in [fleet.machines, fleet.cells] { try await host.remove(id) }
      }
    }
    try Files.move(folder + "/agent", over: own)
    let record = try Self.record(in: own)
    for id in record?.sandboxes ?? [] {
      if record?.lineage?.isMachine == true {
        try await fleet.machines.adopt("\(folder)/\(id)", as: id)
      } else {
        try Files.move("\(folder)/\(id)", over: fleet.cells.folder(id))
        let digest = try CellOrigin(in: fleet.cells.folder(id)).imageDigest
        let image = try await image(digest, of: AgentSpec(resource.spec), owner: resource.metadata.owner)
        if let image { try fleet.images.hold(image, by: id) }
      }
    }
    // A request may have asked for it meanwhile, and found no record.
    await fleet.agent(uid: uid)?.retire()
    _ = try await fleet.agent(resource).adopt()
  }

  static func record(in folder: String) throws -> Kept.Agent? {
    try Files.readIfPresent(folder + "/record").map { try Kept.Agent(serialized: $0) }
  }

  /// The image that a sandbox was made from, although its name may stand for another one by now.
  private func image(_ digest: String?, of spec: AgentSpec, owner: String) async throws -> StoredImage? {
    guard let name = spec.fields.image else { return nil }
    guard let digest else { throw APIError(.failedPrecondition, "its sandbox was not made from the image \(name)") }
    let exact = (try? ImageReference(name)).map { "\($0.registry)/\($0.repository)@\(digest)" }
    let image = try await fleet.images.image(
      name.hasPrefix("sha256:") ? name : exact ?? name, owner: owner, pull: .missing)
    guard image.digest == digest else {
      throw APIError(.failedPrecondition, "its sandbox was made from an image that differs from \(name) on that node")
    }
    return image
  }

  /// - Throws: if a sandbox of this node has one of the ids, and belongs to another agent.
  private func requireFree(_ ids: [String], for resource: Resource) throws {
    let own = (try? Self.record(in: "\(fleet.directory)/\(resource.metadata.uid)"))?.sandboxes ?? []
    for id in ids
    where !own.contains(id) && [fleet.machines.folder(id), fleet.cells.folder(id)].contains(where: Files.exists) {
      throw APIError(.alreadyExists, "another agent has the sandbox \(id)")
    }
  }
}

extension AgentService: ImplicitSecrets {
  /// The key of the daemon's model.
  public func implicitSecrets(of resource: Resource) -> [ResourceKey] {
    guard let spec = Typed<V1.Agent>(resource)?.spec, spec.model == nil, spec.e2b == nil,
      let credential = fleet.settings.model.rule?.credential
    else { return [] }
    return [ResourceKey(owner: credential.owner, kind: V1.Secret.kind, name: credential.secret)]
  }
}
