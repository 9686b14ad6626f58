import HTTP
import JSON

/// A kind of Kubernetes, and where the API has it.
public struct ResourceType: Sendable, Hashable {
  public let apiVersion: String
  public let kind: String
  public let plural: String
  public let isNamespaced: Bool

  public init(_ apiVersion: String, _ kind: String, _ plural: String, isNamespaced: Bool = true) {
    (self.apiVersion, self.kind, self.plural, self.isNamespaced) = (apiVersion, kind, plural, isNamespaced)
  }

  public static let pod = Self("v1", "Pod", "pods")
  public static let secret = Self("v1", "Secret", "secrets")
  public static let configMap = Self("v1", "ConfigMap", "configmaps")
  public static let service = Self("v1", "Service", "services")
  public static let event = Self("v1", "Event", "events")
  public static let persistentVolumeClaim = Self("v1", "PersistentVolumeClaim", "persistentvolumeclaims")
  public static let resourceQuota = Self("v1", "ResourceQuota", "resourcequotas")
  public static let node = Self("v1", "Node", "nodes", isNamespaced: false)
  public static let networkPolicy = Self("networking.k8s.io/v1", "NetworkPolicy", "networkpolicies")
  public static let lease = Self("coordination.k8s.io/v1", "Lease", "leases")
  public static let runtimeClass = Self("node.k8s.io/v1", "RuntimeClass", "runtimeclasses", isNamespaced: false)

  func path(in namespace: String) -> String {
    (apiVersion.contains("/") ? "/apis/" : "/api/") + apiVersion
      + (isNamespaced ? "/namespaces/" + PercentCoding.encode(namespace) : "") + "/" + plural
  }

  /// An empty name would address the whole collection, and `..` its namespace.
  func path(of name: String, in namespace: String, subresource: String? = nil) throws(KubernetesError) -> String {
    guard !["", ".", ".."].contains(name), !name.utf8.contains(UInt8(ascii: "/")) else {
      throw KubernetesError(code: 400, reason: "BadRequest", "\"\(name)\" is not the name of a \(kind)")
    }
    return path(in: namespace) + "/" + PercentCoding.encode(name) + (subresource.map { "/" + $0 } ?? "")
  }

  /// `object` with the two members that items of a list lack.
  func typed(_ object: JSON) -> JSON { object.with(["apiVersion": .string(apiVersion), "kind": .string(kind)]) }
}

/// Which objects of a collection are meant, in the syntax of Kubernetes: `app=web,tier`, `metadata.name=web`.
public struct Selector: Sendable {
  public var labels: String?
  public var fields: String?

  public init(labels: String? = nil, fields: String? = nil) { (self.labels, self.fields) = (labels, fields) }

  var query: Query { [("labelSelector", labels), ("fieldSelector", fields)] }
}

/// Parameters without a value are left out.
typealias Query = [(name: String, value: String?)]

/// The metadata of an object of Kubernetes; empty where it is missing.
extension JSON {
  public var objectName: String { (self["metadata"]?["name"]).text }
  public var objectUID: String { (self["metadata"]?["uid"]).text }
  public var resourceVersion: String { (self["metadata"]?["resourceVersion"]).text }
}
