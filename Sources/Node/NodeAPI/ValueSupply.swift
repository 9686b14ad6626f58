import Control
import Crypto
import Model
import Node
import Secrets

/// Reads the secrets and configs that a workload refers to.
public struct ValueSupply: Sendable {
  private let secrets: (any SecretSource)?

  public init(_ secrets: (any SecretSource)?) { self.secrets = secrets }

  /// Returns the files for mounts of secrets and configs.
  public func files(_ mounts: [ValueMount], owner: String) async throws(NodeFailure) -> [SecretFiles] {
    var files: [SecretFiles] = []
    for mount in mounts {
      let reference = mount.reference
      let values = try await values(reference.kind, reference.name, owner: owner)
        .filter { $0.key == reference.key ?? $0.key }
      if let key = reference.key, values.isEmpty {
        throw NodeFailure(
          .node, code: reference.kind.missingReason, message: "\(reference.kind) \(reference.name) has no value \(key)")
      }
      files.append(SecretFiles(target: mount.target, files: values.mapValues { $0.exposed() }, single: mount.access))
    }
    return files
  }

  /// Returns the values of environment variables that refer to secrets and configs. Each value must be text.
  public func variables(_ references: [String: ValueReference], owner: String) async throws(NodeFailure)
    -> [String: String]
  {
    var variables: [String: String] = [:]
    for (name, reference) in references {
      let kind = reference.kind
      let key = reference.key ?? ""
      guard let value = try await values(kind, reference.name, owner: owner)[key] else {
        throw NodeFailure(.node, code: kind.missingReason, message: "\(kind) \(reference.name) has no value \(key)")
      }
      guard let text = String(validating: value.exposed(), as: UTF8.self), !text.utf8.contains(0) else {
        throw NodeFailure(
          .node, code: kind.missingReason,
          message: "\(key) of \(kind) \(reference.name) is not text, which a variable needs; mount the \(kind)")
      }
      variables[name] = text
    }
    return variables
  }

  /// Returns all values of a secret or config, by key.
  public func values(_ kind: ValueReference.Kind, _ name: String, owner: String) async throws(NodeFailure)
    -> [String: Crypto.Secret]
  {
    guard let secrets else { throw NodeFailure(.node, code: "NoSecrets", message: "this daemon has no \(kind)s") }
    do throws(APIError) {
      return try await kind == .secret ? secrets.secret(name, owner: owner) : secrets.config(name, owner: owner)
    } catch {
      throw NodeFailure(.node, code: kind.missingReason, message: "\(kind) \(name): \(error.message)")
    }
  }
}
