import Model

/// Reads resources of a kind that is known at compile time.
extension ResourceStore {
  /// Returns the resource with a key, or `nil` if there is none or the key is of another kind.
  public func find<Kind>(_ kind: Kind.Type, _ key: ResourceKey) async throws(StoreError) -> Typed<Kind>? {
    try await find(key).flatMap(Typed<Kind>.init(_:))
  }

  /// Returns the resource with a key.
  ///
  /// - Throws: `notFound` if there is none or the key is of another kind.
  public func get<Kind>(_ kind: Kind.Type, _ key: ResourceKey) async throws(StoreError) -> Typed<Kind> {
    guard let resource = try await find(kind, key) else { throw .notFound(key) }
    return resource
  }

  /// Returns all resources of a kind, of one owner or of all.
  public func all<Kind>(_ kind: Kind.Type, owner: String? = nil) async throws(StoreError) -> [Typed<Kind>] {
    try await all(kind: Kind.kind, owner: owner).map(Typed<Kind>.init(expecting:))
  }

  /// Returns the resources of a kind whose names are below that of `outer`, including those that are being deleted.
  public func all<Kind>(_ kind: Kind.Type, inside outer: ResourceKey) async throws(StoreError) -> [Typed<Kind>] {
    try await all(kind: Kind.kind, inside: outer).map(Typed<Kind>.init(expecting:))
  }
}
