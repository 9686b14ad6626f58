import Model

/// Gets the data of deleted resources before their drivers erase what is left.
public protocol DataTrash: Sendable {
  /// Can be repeated.
  ///
  /// - Returns: whether the trash has its data. If it throws, nothing may be erased.
  func take(_ deleted: Resource) async throws -> Bool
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
    var hold = Hold(removesWork: false, message: "its data is being put back")
    hold.delaysDeletion = false
    return hold
  }()
}
