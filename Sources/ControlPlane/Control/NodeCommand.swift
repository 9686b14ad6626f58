import Model

/// Identifies a workload on the node: the resource's `uid`, which changes when a resource is recreated under the same
/// name.
public typealias WorkloadID = String

/// A command to a driver about one workload. Every command is idempotent.
public protocol NodeCommand: Sendable {
  var workload: WorkloadID { get }
  /// The verb for messages.
  var name: String { get }
  /// The command removes everything of the workload from the node.
  var isRemoval: Bool { get }
  /// The owner whose workload it starts; `nil` for commands that are quick, or must not wait for other starts.
  var starter: String? { get }
}

/// Why a command failed on the node.
public struct NodeFailure: Error, Sendable, Equatable {
  public enum Kind: Sendable {
    /// A problem of the node: retry later.
    case node
    /// A fault of the declared workload, such as a program that does not exist: counts as a failed run.
    case workload
    /// The state of the node is not what the command expected: list it, then decide again.
    case conflict
  }

  public var kind: Kind
  /// A CamelCase identifier for programs.
  public var code: String
  /// A sentence for people.
  public var message: String

  public init(_ kind: Kind, code: String, message: String) {
    self.kind = kind
    self.code = code
    self.message = message
  }
}
