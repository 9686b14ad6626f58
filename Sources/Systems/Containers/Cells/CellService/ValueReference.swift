import Control
import JSON
import Model
import Node

/// A secret or a config, or one of its values.
public struct ValueReference: Sendable, Equatable {
  enum Kind: String, CaseIterable {
    case secret, config

    var name: String { self == .secret ? "Secret" : "Config" }
  }

  var kind: Kind
  var name: String
  /// `nil`: all its values.
  var key: String?

  /// - Parameter json: a mount or the value of a variable; `nil` if that refers to neither.
  init?(_ json: JSON) {
    guard let kind = Kind.allCases.first(where: { json[$0.rawValue] != nil }),
      let name = json[kind.rawValue]?.stringValue
    else { return nil }
    (self.kind, self.name, key) = (kind, name, json["key"]?.stringValue)
  }

  func resource(of owner: String) -> ResourceKey { ResourceKey(owner: owner, kind: kind.name, name: name) }
}

extension SecretFiles.Access {
  /// `nil` for a mount without `key`.
  init?(mount: JSON) {
    guard mount["key"] != nil else { return nil }
    self.init(
      permissions: UInt32(mount["permissions"].text, radix: 8) ?? 0o444, user: UInt32(clamping: mount["user"].whole),
      group: UInt32(clamping: mount["group"].whole))
  }

  static func check(mounts: JSON?) throws(APIError) {
    for (index, mount) in mounts.items.enumerated() where ValueReference(mount) != nil {
      if mount["key"] == nil, let field = ["permissions", "user", "group"].first(where: { mount[$0] != nil }) {
        throw .invalid("spec.mounts[\(index)].\(field)", "needs key")
      }
      if let text = mount["permissions"]?.stringValue, UInt32(text, radix: 8) ?? .max > 0o777 {
        throw .invalid("spec.mounts[\(index)].permissions", "is \"\(text)\"", accepted: "\"000\" to \"777\", in octal")
      }
    }
  }
}

extension [ValueReference] {
  /// What the values are at present.
  enum Version: Equatable {
    /// Changes with the values; empty for none.
    case known(String)
    case missing(ValueReference)

    var text: String? { if case .known(let text) = self { text } else { nil } }
  }

  func version(in view: WorkloadView) -> Version {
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
  init(phase: String, waitingFor reference: ValueReference) {
    self.init(
      phase: phase, reason: "No\(reference.kind.name)",
      message: "\(reference.kind) \(reference.name) does not exist, or cannot be read",
      isUpdated: false)
  }
}
