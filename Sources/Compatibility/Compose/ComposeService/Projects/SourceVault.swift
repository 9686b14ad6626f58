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

/// Keeps the files and variables of projects in secrets. All of them count as confidential, since many Compose files
/// contain passwords. A source takes several secrets if it is too large for one.
struct SourceVault: Sendable {
  private static let valueName = "source"
  private static let saltBytes = 16

  let gateway: Gateway
  let keys: SecretKeys

  /// Writes a source to new secrets, and returns their names and the hash of their content.
  func save(_ source: ProjectSource, of project: ResourceKey, by caller: Caller) async throws -> (
    secrets: [String], digest: String
  ) {
    let content = try await Gateway.compute { SecureRandom.bytes(Self.saltBytes) + source.request(.up).json.bytes() }
    let digest = Hex.encode(Digest.sha256(content))
    var names: [String] = []
    for start in stride(from: 0, to: content.count, by: SecretSpec.bytesMax) {
      let name = "\(folder(of: project))/\(digest.prefix(12))-\(names.count + 1)"
      let part = Array(content[start..<min(content.count, start + SecretSpec.bytesMax)])
      let metadata = Metadata(name: name, owner: project.owner, annotations: [Metadata.madeBy: maker(project)])
      let secret = Resource(
        kind: V1.Secret.kind, metadata: metadata, spec: SecretSpec.declaring([(Self.valueName, part)]))
      try await gateway.commit([.create(gateway.admitted(secret, previous: nil))], by: caller)
      names.append(name)
    }
    return (names, digest)
  }

  /// Reads a source. It throws `failedPrecondition` if its secrets are gone or have been changed.
  func load(_ stored: StoredSource, of project: ResourceKey) async throws -> ProjectSource {
    let unavailable = APIError(
      .failedPrecondition, "the daemon does not have the files of project \(project.name); deploy them again")
    var content: [UInt8] = []
    for name in stored.secrets {
      let key = V1.Secret.key(owner: project.owner, name: name)
      guard let secret = try await gateway.store.find(key),
        let part = try? SecretSpec.opened(secret.spec, of: key, by: keys)[Self.valueName]
      else { throw unavailable }
      content += part.exposed()
    }
    return try await Gateway.compute { [content] in
      guard Hex.encode(Digest.sha256(content)) == stored.digest else { throw unavailable }
      let json = try JSON.parse(Array(content.dropFirst(Self.saltBytes)), limits: JSONLimits(sizeMax: content.count))
      return try ComposeRequest(json).source
    }
  }

  /// Deletes the project's secrets that none of `sources` has.
  func removeUnused(of project: ResourceKey, keeping sources: [StoredSource]) async throws {
    let used = Set(sources.flatMap(\.secrets))
    for secret in try await gateway.store.all(V1.Secret.self, owner: project.owner)
    where !used.contains(secret.key.name) && secret.metadata.annotations[Metadata.madeBy] == maker(project) {
      _ = try await gateway.store.transaction([.delete(secret.key)])
    }
  }

  /// Returns the text that the names of a project's secrets begin with.
  private func folder(of project: ResourceKey) -> String { SecretSpec.reservedPrefix + Names.resource(project.name) }

  private func maker(_ project: ResourceKey) -> String { "\(ProjectKind.definition.singular)/\(project.name)" }
}
