import Bytes
import ComposePlanning
import ComposeSchema
import ComposeTranslation
import Crypto
import Gateway
import JSON
import Model
import OperationsSchema
import Secrets
import Store

/// Keeps the files, variables and snapshots of projects in secrets. All of them count as confidential, since many Compose files
/// contain passwords. A source takes several secrets if it is too large for one.
struct SourceVault: Sendable {
  private static let valueName = "source"
  private static let saltBytes = 16

  let gateway: Gateway
  let keys: SecretKeys

  /// Writes a document to new secrets, and returns their names and the hash of their content.
  ///
  /// - Parameter caller: The user whose quota applies, if any.
  func save(_ document: @escaping @Sendable () -> JSON, of project: ResourceKey, by caller: Caller?) async throws
    -> V1.ProjectSnapshot
  {
    let content = try await Gateway.compute { SecureRandom.bytes(Self.saltBytes) + document().bytes() }
    let digest = Hex.encode(Digest.sha256(content))
    var names: [String] = []
    for start in stride(from: 0, to: content.count, by: SecretSpec.bytesMax) {
      let name = "\(folder(of: project))/\(digest.prefix(12))-\(names.count + 1)"
      let part = Array(content[start..<min(content.count, start + SecretSpec.bytesMax)])
      try await create(name, spec: SecretSpec.declaring([(Self.valueName, part)]), of: project, by: caller)
      names.append(name)
    }
    return V1.ProjectSnapshot(secrets: names, digest: digest)
  }

  /// Creates one of a project's secrets.
  func create(_ name: String, spec: JSON, of project: ResourceKey, by caller: Caller?) async throws {
    let metadata = Metadata(name: name, owner: project.owner, annotations: [Metadata.madeBy: maker(project)])
    let secret = try await gateway.admitted(
      Resource(kind: V1.Secret.kind, metadata: metadata, spec: spec), previous: nil)
    if let caller {
      try await gateway.commit([.create(secret)], by: caller)
    } else {
      _ = try await gateway.store.transaction([.create(secret)])
    }
  }

  /// Reads a source. It throws `failedPrecondition` if its secrets are gone or have been changed.
  func load(_ stored: StoredSource, of project: ResourceKey) async throws -> ProjectSource {
    guard let json = try await document(in: stored.secrets, digest: stored.digest, of: project) else {
      throw APIError(
        .failedPrecondition, "the daemon does not have the files of project \(project.name); deploy them again")
    }
    return try await Gateway.compute { try ComposeRequest(json).source }
  }

  /// Reads a document. Returns `nil` if its secrets are gone or have been changed.
  func document(in secrets: [String], digest: String?, of project: ResourceKey) async throws -> JSON? {
    var content: [UInt8] = []
    for name in secrets {
      let key = V1.Secret.key(owner: project.owner, name: name)
      guard let secret = try await gateway.store.find(key),
        let part = try? SecretSpec.opened(secret.spec, of: key, by: keys)[Self.valueName]
      else { return nil }
      content += part.exposed()
    }
    return try await Gateway.compute { [content] () -> JSON? in
      guard Hex.encode(Digest.sha256(content)) == digest else { return .none }
      return try JSON.parse(Array(content.dropFirst(Self.saltBytes)), limits: JSONLimits(sizeMax: content.count))
    }
  }

  /// Returns all secrets that the daemon keeps for a project.
  func secrets(of project: ResourceKey) async throws -> [Resource] {
    try await gateway.store.all(kind: V1.Secret.kind, owner: project.owner).filter {
      $0.metadata.annotations[Metadata.madeBy] == maker(project)
    }
  }

  /// Deletes the project's secrets but those with these names.
  func removeUnused(of project: ResourceKey, keeping used: Set<String>) async throws {
    for secret in try await secrets(of: project) where !used.contains(secret.key.name) {
      _ = try await gateway.store.transaction([.delete(secret.key)])
    }
  }

  /// Returns the text that the names of a project's secrets begin with.
  private func folder(of project: ResourceKey) -> String { SecretSpec.reservedPrefix + Names.resource(project.name) }

  private func maker(_ project: ResourceKey) -> String { "\(ProjectKind.definition.singular)/\(project.name)" }
}
