import Control
import Gateway
import Model

/// A service whose resources have data on their node. The trash and backups know kinds only through this.
public protocol DataOwner: Service {
  /// Where data waits until its resource is placed here: a folder on the file system of the service's data.
  var staging: String { get }
  /// Whether a deletion promises that the data is erased.
  var skipsTrash: Bool { get }

  /// The files and folders of a resource, by the paths under which ``adopt(_:from:)`` expects them. They need not exist.
  func files(of resource: Resource) async throws -> [String: String]
  /// Further folders that it writes to, which are not kept but count for the disk quota.
  func temporaryFiles(of resource: Resource) -> [String]
  /// Files of the node that are linked into the folders of resources, and count for nobody's quota.
  var nodeFiles: [String] { get }
  /// Makes the files of a deleted resource complete, and ready to be moved. Its driver removes it afterwards.
  func retire(_ resource: Resource) async throws
  /// Called once, before the control loop starts.
  func use(_ trash: any DataTrash)
  /// The resource as it can be declared beside the original.
  func copy(of resource: Resource) -> Resource
  /// Changes a copy of a resource's files so that it belongs to `resource`, and can exist beside the original.
  func reassign(_ folder: String, to resource: Resource) async throws
  /// Moves data into place, instead of any earlier copy.
  func adopt(_ resource: Resource, from folder: String) async throws
  /// Lets adopted or halted data be used. The control loop removes what its driver lists of a resource that has left.
  func release(_ uid: String, hasLeft: Bool) async throws
}

extension DataOwner {
  public var skipsTrash: Bool { false }
  /// Beside ``staging``, so that data gets there by renaming.
  public var trash: String { staging[..<(staging.lastIndex(of: "/") ?? staging.endIndex)] + "/trash" }

  public func temporaryFiles(of resource: Resource) -> [String] { [] }
  public var nodeFiles: [String] { [] }
  public func use(_ trash: any DataTrash) {}
  public func copy(of resource: Resource) -> Resource { resource }
  public func retire(_ resource: Resource) async throws {}
  public func reassign(_ folder: String, to resource: Resource) async throws {
    throw APIError(.failedPrecondition, "a \(resource.kind) is restored only with its whole node (aetherd restore)")
  }
}

extension ServiceContext {
  /// Among the services that were started before, by kind.
  public var dataOwners: [String: any DataOwner] {
    services.reduce(into: [:]) { owners, service in
      for kind in type(of: service).kinds { owners[kind.definition.kind] = service as? any DataOwner }
    }
  }
}

/// A service with files that a backup must not simply copy. Everything else in the state folder is copied.
public protocol BackupParticipant: Sendable {
  /// The paths below `folder` that are useless or harmful after a restore.
  ///
  /// - Parameter folder: one directly in the state folder, or one of ``DataOwner/files(of:)``.
  func scratchFiles(in folder: String) async throws -> [String]
  /// The name of a folder of the state with a database, of which a backup takes a checkpoint instead.
  var database: String? { get }
  /// - Parameter folder: does not exist yet.
  func checkpoint(to folder: String) async throws
}

extension BackupParticipant {
  public func scratchFiles(in folder: String) async throws -> [String] { [] }
  public var database: String? { nil }
  public func checkpoint(to folder: String) async throws {}
}
