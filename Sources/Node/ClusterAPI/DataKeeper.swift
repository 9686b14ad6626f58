import Gateway
import Glibc
import Model
import System

/// A service whose resources have data on their node (``NodeNeeds/keepsData``), which a move takes along.
///
/// The control loop sends no commands for a resource meanwhile. After a crash, every call may be repeated.
public protocol DataKeeper: DataOwner {
  /// On the node that it is to move to, before anything is stopped.
  ///
  /// - Throws: why it cannot move here.
  func checkArrival(of resource: Resource) async throws

  /// Stops them until ``release(_:hasLeft:)``; their data does not change from now on.
  ///
  /// - Returns: the files and folders of each resource by its uid, under names that ``receive(_:_:into:)`` knows.
  /// - Throws: why one cannot move.
  func halt(_ resources: [Resource]) async throws -> [String: [String: String]]

  /// Unpacks the parts, in their order, and checks them: the other node is not trusted.
  ///
  /// - Parameter folder: an empty one in ``staging``, which is renamed afterwards.
  func receive(_ resource: Resource, _ parts: [ArrivingPart], into folder: String) async throws
  /// Removes a folder of ``staging``. Blocks.
  func discard(_ folder: String) throws
}

extension DataKeeper {
  public func checkArrival(of resource: Resource) async throws {}
  public func discard(_ folder: String) throws { try Files.removeTree(folder) }
}

/// A file or folder on its way from another node.
public struct ArrivingPart: Sendable {
  public enum Contents: Sendable, Equatable {
    /// What the daemon itself reads: regular files and folders, which belong to it.
    case plain
    /// What only a cell reads: anything but devices, with owners, modes and attributes.
    case exact
    /// The same for the upper layer of overlayfs, with its whiteouts and those of its marks.
    case overlay(marks: [String])
  }

  public typealias Unpack = @Sendable (_ folder: String, Contents) async throws -> Void

  public let name: String
  private let unpack: Unpack

  public init(name: String, _ unpack: @escaping Unpack) { (self.name, self.unpack) = (name, unpack) }

  /// Unpacks the contents of a folder, or a file under its own name.
  ///
  /// - Parameter folder: created if it is missing.
  public func unpack(into folder: String, as contents: Contents = .plain) async throws {
    try await unpack(folder, contents)
  }

  /// For a name that the service does not know.
  public var unknown: APIError {
    APIError(.failedPrecondition, "this version does not know the data \"\(name.prefix(80))\"; upgrade the node")
  }
}

extension Files {
  /// Puts a file or folder in the place of another. Does nothing once `source` is gone, so that it can be repeated.
  public static func move(_ source: String, over target: String) throws(SystemError) {
    guard exists(source) else { return }
    try Files.removeTree(target)
    guard rename(source, target) == 0 else { throw SystemError("rename", target, errno: errno) }
  }
}

/// A service whose settings name a secret that its resources use without naming it.
public protocol ImplicitSecrets: Sendable {
  func implicitSecrets(of resource: Resource) -> [ResourceKey]
}
