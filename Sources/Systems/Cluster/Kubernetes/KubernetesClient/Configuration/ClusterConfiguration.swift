import System

/// Where a cluster is, and who we are there.
public struct ClusterConfiguration: Sendable {
  /// A certificate, key or token. A file is read again from time to time, because such files are rotated.
  public enum Source: Sendable, Equatable {
    case text(String)
    case file(String)
  }

  public static let serviceAccountFolder = "/var/run/secrets/kubernetes.io/serviceaccount"

  public var server: ServerAddress
  public var namespace = "default"
  /// The name in the server's certificate, if it is not the host of `server`.
  public var serverName: String?
  /// `nil`: the system's authorities.
  public var authority: Source?
  public var certificate: Source?
  public var key: Source?
  public var token: Source?
  var plugin: CredentialPlugin?
  /// Header fields.
  var impersonation: [(String, String)] = []

  public init(server: ServerAddress) { self.server = server }

  /// The service account of the pod that this process runs in.
  public static func inCluster(
    environment: (String) -> String?, folder: String = serviceAccountFolder
  ) throws(KubernetesError) -> Self {
    guard let host = environment("KUBERNETES_SERVICE_HOST"), let port = environment("KUBERNETES_SERVICE_PORT") else {
      throw .configuration("this is not a pod (KUBERNETES_SERVICE_HOST and _PORT are not set); name a kubeconfig")
    }
    guard Files.exists(folder + "/token") else {
      throw .configuration("\(folder)/token is missing; set automountServiceAccountToken: true, or name a kubeconfig")
    }
    var result = Self(server: try ServerAddress("https://\(host.contains(":") ? "[\(host)]" : host):\(port)"))
    (result.authority, result.token) = (.file(folder + "/ca.crt"), .file(folder + "/token"))
    result.namespace = try Source.file(folder + "/namespace").read().trimmed
    return result
  }
}

extension ClusterConfiguration.Source {
  func read() throws(KubernetesError) -> String {
    switch self {
    case .text(let text): return text
    case .file(let path): do { return try Files.text(path) } catch { throw .configuration("\(error)") }
    }
  }
}

extension String {
  var trimmed: String { String(String(reversed().drop(while: \.isWhitespace).reversed()).drop(while: \.isWhitespace)) }
}
