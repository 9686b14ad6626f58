import HTTPClient

/// How registries are reached. Registries are named as in references: `docker.io`, `localhost:5000`.
public struct PullOptions: Sendable {
  public struct Credentials: Sendable {
    public var user: String
    public var password: String
    /// A refresh token of OAuth 2, which `docker login` keeps for some registries instead of the password.
    public var identityToken: String?

    public init(user: String, password: String, identityToken: String? = nil) {
      self.user = user
      self.password = password
      self.identityToken = identityToken
    }
  }

  /// By registry. They are sent to that registry and to the token server that it names, never to others.
  public var credentials: [String: Credentials] = [:]
  /// By registry: where to look first, in order. `HOST[:PORT]`, or `HOST[:PORT]/PATH` for a registry that keeps the
  /// mirrored repositories below a path of its own.
  public var mirrors: [String: [String]] = [:]
  /// Registries and mirrors without TLS. On loopback it is used where it is offered.
  public var plainHTTP: Set<String> = []
  /// Those that the configuration names.
  public var registries: Set<String> = []
  /// If not, only those may be on this machine, so that no request reaches its other services.
  public var allowsPlainLoopback = true
  /// A certificate authority that is trusted in addition to those of the system.
  public var authority: HTTPClient.PEM?
  /// `http://host:port`; `nil` connects directly.
  public var proxy: String?

  public init() {}
}

/// How far the transfer of an image is.
public struct ImageProgress: Sendable, Equatable {
  public var layersDone: Int
  public var layers: Int
  /// Transferred so far, or found to be there already.
  public var bytes: Int
  /// `nil` if it is not known in advance.
  public var bytesTotal: Int?
}
