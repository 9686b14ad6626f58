import Gateway
import Images
import JSON
import Model

/// The section `kubernetes` of the configuration.
public struct KubernetesSettings: ServiceSettings {
  public static let section = "kubernetes"

  /// A level of the Pod Security Standards.
  enum PodSecurity: String { case restricted, baseline }

  /// The configuration has the section.
  var isOn = false
  /// `nil`: the service account of the pod that this daemon runs in.
  var kubeconfig: String?
  var context: String?
  /// `nil`: that of the context or service account.
  var namespace: String?
  var node = "kubernetes"
  /// For `isolation: machine`.
  var runtimeClass = "kata-fc"
  /// Aether's own, from which the pods of agents and machines get `aether-agent`.
  var image: String?
  /// `nil`: the cluster's default.
  var storageClass: String?
  var accessMode = "ReadWriteOnce"
  /// Of a volume without `size`, in bytes.
  var volumeSize: Int64 = 1 << 30
  var podSecurity = PodSecurity.restricted
  /// Of a process that names none, under `restricted`.
  var user: Int64 = 1000
  /// For ports that are published beyond the loopback address.
  var serviceType = "LoadBalancer"
  var clusterDomain = "cluster.local"

  public init() {}

  public mutating func read(_ section: JSON) throws(APIError) {
    var reader = try FieldReader(section, path: Self.section)
    func text(_ field: String, _ accepted: String, _ isValid: (String) -> Bool) throws(APIError) -> String? {
      guard let text = try reader.optionalString(field) else { return nil }
      guard isValid(text) else { throw .invalid(reader.path(field), "is \"\(text.prefix(80))\"", accepted: accepted) }
      return text
    }
    func choice(_ field: String, _ choices: String...) throws(APIError) -> String? {
      try text(field, choices.joined(separator: ", "), choices.contains)
    }
    let (label, domain) = ("up to 63 of a-z, 0-9 and -", "up to 253 of a-z, 0-9, - and .")
    isOn = true
    kubeconfig = try text("kubeconfig", "an absolute path") { $0.hasPrefix("/") }
    context = try text("context", "a context of the file in kubeconfig") { [kubeconfig] in
      kubeconfig != nil && !$0.isEmpty
    }
    namespace = try text("namespace", label, Names.isLabel)
    node = try text("node", label, Names.isLabel) ?? node
    runtimeClass = try text("runtimeClass", domain, Names.isDomain) ?? runtimeClass
    image = try text("image", "the name of an image in a registry") { (try? ImageReference($0)) != nil }
    storageClass = try text("storageClass", domain, Names.isDomain)
    clusterDomain = try text("clusterDomain", domain, Names.isDomain) ?? clusterDomain
    accessMode = try choice("accessMode", "ReadWriteOnce", "ReadWriteMany") ?? accessMode
    serviceType = try choice("serviceType", "LoadBalancer", "NodePort", "ClusterIP") ?? serviceType
    podSecurity = try choice("podSecurity", "restricted", "baseline").flatMap(PodSecurity.init) ?? podSecurity
    if let size = reader.optional("volumeSize") {
      guard let bytes = Quantity.parse(size, .bytes), bytes >= 16 << 20 else {
        throw .invalid(reader.path("volumeSize"), "is \(size.text().prefix(80))", accepted: "16Mi or more, such as 1Gi")
      }
      volumeSize = bytes
    }
    user = try reader.optionalInteger("user") ?? user
    guard (1...Int64(Int32.max)).contains(user) else {
      throw .invalid(reader.path("user"), "is \(user)", accepted: "1 to \(Int32.max)")
    }
    try reader.refuseUnknown()
  }
}
