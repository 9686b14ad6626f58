import Model
import Net
import System

/// What a request is sent with; certificates and the key in PEM.
struct Credentials: Sendable, Equatable {
  var authority: String?
  var certificate: String?
  var key: String?
  var token: String?
}

/// Keeps credentials until they expire or the server refuses them. Concurrent requests share one run of a plugin.
actor CredentialCache {
  private typealias Loaded = Result<(credentials: Credentials, lifetime: Duration), KubernetesError>

  /// The kubelet replaces a token when a fifth of its lifetime, at least two minutes, is left.
  private static let fileLifetime = Duration.seconds(60)
  private static let expiryMargin = Duration.seconds(10)

  private let configuration: ClusterConfiguration
  private var kept: (credentials: Credentials, until: MonotonicInstant)?
  private var loading: Task<Loaded, Never>?

  init(_ configuration: ClusterConfiguration) { self.configuration = configuration }

  func current() async throws(KubernetesError) -> Credentials {
    if let kept, .now < kept.until { return kept.credentials }
    let task =
      loading
      ?? Task { [configuration] in
        let loaded = await Thread.run(name: "kube-login") {
          Loaded { () throws(KubernetesError) in try Self.load(configuration) }
        }
        if case .success(let new) = loaded { kept = (new.credentials, .now + new.lifetime) }
        loading = nil
        return loaded
      }
    loading = task
    return try await task.value.get().credentials
  }

  /// - Returns: whether there are other credentials than the refused ones now.
  func renew(_ refused: Credentials) async throws(KubernetesError) -> Bool {
    if kept?.credentials == refused { kept = nil }
    return try await current() != refused
  }

  private static func load(
    _ configuration: ClusterConfiguration
  ) throws(KubernetesError) -> (credentials: Credentials, lifetime: Duration) {
    var (found, lifetime) = (Credentials(), fileLifetime)
    if let plugin = configuration.plugin {
      let answer = try plugin.run()
      found = answer.credentials
      lifetime = answer.expiry.map { $0 - .now() - expiryMargin } ?? .seconds(86_400)
    } else {
      (found.certificate, found.key) = (try configuration.certificate?.read(), try configuration.key?.read())
      found.token = try configuration.token?.read().trimmed
    }
    found.authority = try configuration.authority?.read()
    return (found, lifetime)
  }
}
