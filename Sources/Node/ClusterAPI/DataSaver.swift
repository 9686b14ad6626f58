import Gateway
import Model

/// A copy of a volume or host path that waits in the trash.
public struct SavedData: Sendable, Equatable {
  /// The kind under which the trash lists a directory or file of a node.
  public static let hostPathKind = "HostPath"

  /// The id of the item in the trash. A restored volume has it as its uid.
  public var id: String
  public var kind: String
  /// The name of the volume, or the real path.
  public var name: String
  public var node: String?

  public init(id: String, kind: String, name: String, node: String?) {
    self.id = id
    self.kind = kind
    self.name = name
    self.node = node
  }

  public var title: String { kind == Self.hostPathKind ? name : "\(kind.lowercased()) \(name)" }
}

/// Saves the data of an application at one moment, and brings it back. An application is given as its pods and cells.
public protocol DataSaver: Sendable {
  /// Copies the volumes and host paths that an application can write to into the trash. It saves all of them or none.
  ///
  /// - Parameter excepted: The names of volumes, and the host paths, that are left out.
  func saveData(
    of application: [Resource], except excepted: [String], _ gateway: Gateway, by caller: Caller,
    report: @escaping NodeCall.ProgressHandler
  ) async throws -> [SavedData]

  /// Throws unless the caller can replace the data of an application with these copies. The trash then keeps them for
  /// some minutes in any case.
  func claim(_ copies: [SavedData], for application: [Resource], _ gateway: Gateway, by caller: Caller) async throws

  /// Moves the files at a host path to the trash, and puts those of the copy in their place. The copy stays.
  ///
  /// - Parameter attempt: Identifies the undertaking. If the call is repeated, the trash keeps what it got first.
  func replaceHostPath(with copy: SavedData, attempt: String, _ gateway: Gateway, by caller: Caller) async throws
}
