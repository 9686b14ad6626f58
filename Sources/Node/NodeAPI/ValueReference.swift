import ContainersSchema
import Control
import JSON
import Model
import Node
import OperationsSchema

/// A secret or a config, or one of its values.
public struct ValueReference: Sendable, Equatable {
  public enum Kind: String, CaseIterable, Sendable {
    case secret, config

    public var name: String { self == .secret ? V1.Secret.kind : V1.Config.kind }
    var missingReason: String { "No" + name }
  }

  public var kind: Kind
  public var name: String
  /// The key of one value, or `nil` for all values.
  public var key: String?

  /// Returns `nil` unless the mount names a secret or a config.
  public init?(_ mount: V1.Cell.Spec.Mount) { self.init(secret: mount.secret, config: mount.config, key: mount.key) }

  /// Returns `nil` for a variable whose value is plain text.
  public init?(_ variable: TextOr<V1.Process.Spec.EnvironmentValue>) {
    self.init(secret: variable.value?.secret, config: variable.value?.config, key: variable.value?.key)
  }

  private init?(secret: String?, config: String?, key: String?) {
    guard let name = secret ?? config else { return nil }
    kind = secret == nil ? .config : .secret
    self.name = name
    self.key = key
  }

  public func resource(of owner: String) -> ResourceKey { ResourceKey(owner: owner, kind: kind.name, name: name) }
}

/// An item of `spec.mounts` that names a secret or a config.
public struct ValueMount: Sendable, Equatable {
  public let reference: ValueReference
  let target: String
  /// The mode and owner of the file, if a single value is mounted.
  private(set) var access: SecretFiles.Access?

  /// Returns `nil` unless the mount names a secret or a config.
  public init?(_ mount: V1.Cell.Spec.Mount) {
    guard let reference = ValueReference(mount) else { return nil }
    self.reference = reference
    target = mount.target
    guard mount.key != nil else { return }
    access = SecretFiles.Access(
      permissions: UInt32(mount.permissions ?? "", radix: 8) ?? 0o444, user: UInt32(clamping: mount.user ?? 0),
      group: UInt32(clamping: mount.group ?? 0))
  }

  /// Validates the mounts of secrets and configs in `spec.mounts`, beyond what the schema can check.
  public static func check(_ mounts: [V1.Cell.Spec.Mount]) throws(APIError) {
    for (index, mount) in mounts.enumerated() where ValueReference(mount) != nil {
      if mount.key == nil, let field = mount.only(.permissions, .user, .group).object.names.first {
        throw .invalid("spec.mounts[\(index)].\(field)", "needs key")
      }
      if let text = mount.permissions, UInt32(text, radix: 8) ?? .max > 0o777 {
        throw .invalid("spec.mounts[\(index)].permissions", "is \"\(text)\"", accepted: "\"000\" to \"777\", in octal")
      }
    }
  }
}

extension [ValueReference] {
  /// The current version of the referenced values.
  public enum Version: Equatable {
    /// A fingerprint that changes with the values. It is empty if there are no references.
    case known(String)
    case missing(ValueReference)

    public var text: String? { if case .known(let text) = self { text } else { nil } }
  }

  /// Returns a fingerprint of the referenced values, or the first secret or config that is missing.
  public func version(in view: WorkloadView) -> Version {
    var digests: [String] = []
    for reference in self {
      guard let values = view.values[reference.resource(of: view.resource.metadata.owner)] else {
        return .missing(reference)
      }
      digests += values.filter { $0.key == reference.key ?? $0.key }.map(\.value).sorted() + ["/"]
    }
    return .known(isEmpty ? "" : Fingerprint(.string(digests.joined())).text)
  }
}

extension Progress {
  public init(phase: String, waitingFor reference: ValueReference) {
    self.init(
      phase: phase, reason: reference.kind.missingReason,
      message: "\(reference.kind) \(reference.name) does not exist, or cannot be read",
      isUpdated: false)
  }
}
