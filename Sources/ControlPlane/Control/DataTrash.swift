import Model

/// Receives the data of deleted resources before their drivers erase what is left.
public protocol DataTrash: Sendable {
  /// Moves the data of a deleted resource to the trash. The call is idempotent. If it throws, nothing may be erased.
  ///
  /// - Returns: Whether the trash holds the data.
  func take(_ deleted: Resource) async throws -> Bool
  /// Trashes or erases the data of a deleted resource. Data that its driver lists is left to the control loop.
  ///
  /// - Returns: Whether that succeeded.
  func finishDeletion(of deleted: Resource) async -> Bool
  /// Moves an item's files to the trash, unless the trash is turned off. If it throws, nothing may be erased.
  func keep(_ item: TrashItem) async throws
}

/// What a service moves to the trash on its own: an image, the writable layer of a cell, or the definition of a pod.
public struct TrashItem: Sendable {
  /// The resource that a restore declares. It has a new uid.
  public var resource: Resource
  /// The resources that are restored with it. Their names are relative to its name.
  public var parts: [Resource] = []
  /// The name under which the resource is restored, or `nil` for its own name.
  public var name: String?
  /// The paths of its folders, by the names under which its service adopts them.
  public var files: [String: String] = [:]
  /// The digest of one of the owner's images that is kept with it.
  public var image: String?
  /// The uid of the cell that has written the files.
  public var origin: String?

  public init(_ resource: Resource) { self.resource = resource }
}

extension Metadata {
  /// Whether deleting the resource erases its data at once.
  public var skipsTrash: Bool {
    get { annotations["aether/purge"] == "true" }
    set { annotations["aether/purge"] = newValue ? "true" : nil }
  }
}

extension Hold {
  /// The hold that keeps a restored resource from starting before its data is back from the trash.
  public static let trash = {
    var hold = Hold(removesWork: false, message: "its data is being restored")
    hold.delaysDeletion = false
    return hold
  }()
}
