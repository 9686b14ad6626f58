import Control
import Gateway
import Model

/// A service whose resources have data on their node. The trash and backups handle all kinds through this protocol.
public protocol DataOwner: Service {
  /// The folder where data waits until its resource is placed on this node. It is on the same file system as the
  /// service's data.
  var staging: String { get }
  /// Whether deleting a resource erases its data at once, instead of moving it to the trash.
  var skipsTrash: Bool { get }

  /// Returns the files and folders of a resource, by the paths under which ``adopt(_:from:)`` expects them. They need
  /// not exist.
  func files(of resource: Resource) async throws -> [String: String]
  /// Returns further folders that the resource writes to. They are not preserved, but count towards the disk quota.
  func temporaryFiles(of resource: Resource) -> [String]
  /// The node's own files that are linked into the folders of resources. They count towards nobody's quota.
  var nodeFiles: [String] { get }
  /// Prepares the files of a deleted resource, so that they are complete and can be moved. The resource's driver
  /// removes it afterwards.
  func retire(_ resource: Resource) async throws
  /// Gives the service the trash. It is called once, before the control loop starts.
  func use(_ trash: any DataTrash)
  /// Returns the resource in a form that can be declared beside the original.
  func copy(of resource: Resource) -> Resource
  /// Changes a copy of a resource's files so that it belongs to `resource`, and can exist beside the original.
  func reassign(_ folder: String, to resource: Resource) async throws
  /// Moves the data in `folder` into place, replacing any earlier copy.
  func adopt(_ resource: Resource, from folder: String) async throws
  /// Allows adopted or halted data to be used again.
  ///
  /// - Parameter hasLeft: Whether the resource has moved to another node. The control loop then removes whatever the
  ///   driver still lists for it.
  func release(_ uid: String, hasLeft: Bool) async throws
}

extension DataOwner {
  public var skipsTrash: Bool { false }
  /// The folder of the trash. It is beside ``staging``, so that data can be moved there by renaming.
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
  /// The data owners among the services that have already been started, by kind.
  public var dataOwners: [String: any DataOwner] {
    services.reduce(into: [:]) { owners, service in
      for kind in type(of: service).kinds { owners[kind.definition.kind] = service as? any DataOwner }
    }
  }
}

/// A service with files that a backup must not simply copy. Everything else in the state folder is copied.
public protocol BackupParticipant: Sendable {
  /// Returns the paths below `folder` that would be useless or harmful after a restore.
  ///
  /// - Parameter folder: A folder directly in the state folder, or one of ``DataOwner/files(of:)``.
  func scratchFiles(in folder: String) async throws -> [String]
  /// The name of a folder in the state folder that holds a database. A backup takes a checkpoint of it instead of a
  /// copy.
  var database: String? { get }
  /// Writes a checkpoint of the database to `folder`, which does not exist yet.
  func checkpoint(to folder: String) async throws
}

extension BackupParticipant {
  public func scratchFiles(in folder: String) async throws -> [String] { [] }
  public var database: String? { nil }
  public func checkpoint(to folder: String) async throws {}
}
