import Model

/// Gets the data of deleted resources before their drivers erase what is left.
public protocol DataTrash: Sendable {
  /// Can be repeated.
  ///
  /// - Returns: whether the trash has its data. If it throws, nothing may be erased.
  func take(_ deleted: Resource) async throws -> Bool
  /// Deals with the data of a deleted resource, unless its driver lists that data and so the control loop does.
  ///
  /// - Returns: `false` if that has failed.
  func finishDeletion(of deleted: Resource) async -> Bool
  /// Moves the files away, unless the trash is turned off. If it throws, nothing may be erased.
  func keep(_ remains: Remains) async throws
}

/// What a service gives to the trash by itself: an image, or what a cell has written over one.
public struct Remains: Sendable {
  /// What a restore declares. Its uid is a new one.
  public var resource: Resource
  /// Declared with it; their names are relative to its own.
  public var parts: [Resource] = []
  /// The name under which it comes back, if not its own.
  public var name: String?
  /// Folders, by the names under which its service adopts them.
  public var files: [String: String] = [:]
  /// The digest of an image of its owner, which is kept with it.
  public var image: String?

  public init(_ resource: Resource) { self.resource = resource }
}

extension Metadata {
  /// Whether a deletion erases its data at once.
  public var skipsTrash: Bool {
    get { annotations["aether/purge"] == "true" }
    set { annotations["aether/purge"] = newValue ? "true" : nil }
  }
}

extension Hold {
  /// Keeps a resource that is declared again from starting before its data is back from the trash.
  public static let trash = {
    var hold = Hold(removesWork: false, message: "its data is being restored")
    hold.delaysDeletion = false
    return hold
  }()
}
