import JSON
import Net

/// The API of a Kubernetes cluster. Objects are `JSON`; `apiVersion` and `kind` are filled in. Copies share connections,
/// credentials and the limit on writes.
public struct KubernetesClient: Sendable {
  public enum Patch: Sendable {
    /// RFC 7386. With `metadata.resourceVersion` it is conditional.
    case merge(JSON)
    /// Merges lists by their keys, such as containers by name.
    case strategic(JSON)
    /// RFC 6902.
    case operations([JSON])
  }

  public enum Propagation: String, Sendable {
    case background = "Background"
    case foreground = "Foreground"
    case orphan = "Orphan"
  }

  static let pageSize = 500

  /// Where namespaced objects are; at first that of the configuration.
  public var namespace: String
  /// The name under which the server records who has set a field.
  public var fieldManager = "aether"
  var transport: Transport

  /// Connects to nothing yet.
  /// - Parameter loops: for exec and port-forward.
  public init(
    _ configuration: ClusterConfiguration, loops: EventLoopGroup, writesPerSecond: Int = 50, burst: Int = 100
  ) throws(KubernetesError) {
    namespace = configuration.namespace
    transport = try Transport(configuration, loops: loops, writesPerSecond: writesPerSecond, burst: burst)
  }

  /// Ends all requests and watches, also those of copies.
  public func close() { transport.close() }

  /// Such as `v1.34.1`.
  public func serverVersion() async throws(KubernetesError) -> String {
    try await transport.json("GET", "/version")["gitVersion"].text
  }

  /// - Returns: `nil` if there is none.
  public func get(_ type: ResourceType, _ name: String) async throws(KubernetesError) -> JSON? {
    do { return try await transport.json("GET", type.path(of: name, in: namespace)) } catch {
      guard error.isNotFound else { throw error }
      return nil
    }
  }

  /// All objects at one resource version, read in pages.
  public func list(
    _ type: ResourceType, _ selector: Selector = Selector()
  ) async throws(KubernetesError) -> (items: [JSON], resourceVersion: String) {
    var (items, next, limit) = ([JSON](), String?.none, Optional("\(Self.pageSize)"))
    while true {
      let page: JSON
      do {
        page = try await transport.json(
          "GET", type.path(in: namespace), selector.query + [("limit", limit), ("continue", next)])
      } catch {
        // The version of the first page has been compacted. In one piece that cannot happen again.
        guard error.code == 410, next != nil else { throw error }
        (items, next, limit) = ([], nil, nil)
        continue
      }
      // Taking anything else for an empty list would report every object as deleted.
      guard page["items"] != nil, page["metadata"] != nil else { throw .badAnswer("not a list of \(type.plural)") }
      items += page["items"].items.map(type.typed)
      let token = (page["metadata"]?["continue"]).text
      if token.isEmpty { return (items, page.resourceVersion) }
      guard token != next else { throw .badAnswer("the list of \(type.plural) repeats a page") }
      next = token
    }
  }

  @discardableResult
  public func create(_ type: ResourceType, _ object: JSON) async throws(KubernetesError) -> JSON {
    try await transport.json("POST", type.path(in: namespace), writing, body: type.typed(object))
  }

  /// Fails with a conflict if `object` has a resource version that is not the current one.
  @discardableResult
  public func replace(_ type: ResourceType, _ object: JSON) async throws(KubernetesError) -> JSON {
    try await transport.json("PUT", type.path(of: object.objectName, in: namespace), writing, body: type.typed(object))
  }

  /// Server-side apply: creates the object, or makes the fields of `fieldManager` these, taking them from other managers.
  @discardableResult
  public func apply(_ type: ResourceType, _ object: JSON) async throws(KubernetesError) -> JSON {
    try await transport.json(
      "PATCH", type.path(of: object.objectName, in: namespace), writing + [("force", "true")],
      body: type.typed(object), as: "application/apply-patch+yaml")
  }

  @discardableResult
  public func patch(
    _ type: ResourceType, _ name: String, _ patch: Patch, subresource: String? = nil
  ) async throws(KubernetesError) -> JSON {
    let (body, format): (JSON, String) =
      switch patch {
      case .merge(let body): (body, "merge-patch")
      case .strategic(let body): (body, "strategic-merge-patch")
      case .operations(let list): (.array(list), "json-patch")
      }
    return try await transport.json(
      "PATCH", type.path(of: name, in: namespace, subresource: subresource), writing, body: body,
      as: "application/\(format)+json")
  }

  /// Starts the deletion; the object may stay for its grace period and its finalizers.
  /// - Parameter uid: like `resourceVersion` a precondition, which fails with a conflict.
  /// - Returns: false if there was none.
  @discardableResult
  public func delete(
    _ type: ResourceType, _ name: String, uid: String? = nil, resourceVersion: String? = nil,
    graceSeconds: Int? = nil, propagation: Propagation = .background
  ) async throws(KubernetesError) -> Bool {
    let preconditions = JSON.object([:]).with([
      "uid": uid.map(JSON.string), "resourceVersion": resourceVersion.map(JSON.string),
    ])
    let options = JSON.object(["apiVersion": "v1", "kind": "DeleteOptions"]).with([
      "propagationPolicy": .string(propagation.rawValue), "preconditions": preconditions,
      "gracePeriodSeconds": graceSeconds.map { .integer(Int64($0)) },
    ])
    do { _ = try await transport.json("DELETE", type.path(of: name, in: namespace), body: options) } catch {
      guard error.isNotFound else { throw error }
      return false
    }
    return true
  }

  /// Without `Strict` the server drops a field that it does not know, such as one of a security context.
  private var writing: Query { [("fieldManager", fieldManager), ("fieldValidation", "Strict")] }
}
