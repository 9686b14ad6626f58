import Confinement
import Net

/// From the daemon to the proxy. The first three also reach proxies of earlier versions, so they must keep their form.
enum ProxyMessage: Codable, Sendable {
  /// Answered with a ``ProxyGreeting``.
  case hello
  /// Answered with its sockets.
  case share(RoutePort)
  /// Finish what is in progress, and exit.
  case retire
  /// - Parameter daemons: where later daemons connect.
  case begin(stamp: String, daemons: Descriptor?, connections: Int, trustedProxies: [String])
  case listen(RoutePort, [Descriptor])
  case close(RoutePort)
  /// - Parameter all: the uids of all routes.
  case routes(changed: [SitePlan], all: Set<String>, securePort: UInt16?)
  case serving([String: Bool])
  case peers(PeerPlan)
  /// See ``Role/dialer``.
  case dialer(Descriptor)
  case challenge(host: String, ChallengeAnswer?)
  /// Answered with the number of requests in progress.
  case count(cell: String)
  /// Answered with ``Traffic``.
  case traffic
  /// Keep these sockets for the next daemon, without accepting; see ``HeldPorts``.
  case hold(RoutePort, [Descriptor])
}

/// From the proxy to the daemon; both are answered with a socket.
enum ProxyQuestion: Codable, Sendable {
  case connector(Target)
  /// For targets without a connector: agents, those of other nodes, and those of supervisors of earlier versions.
  case connect(Target, attempt: UInt8)
}

struct ProxyGreeting: Codable, Sendable {
  /// Differs when its program or its settings are not those of this daemon.
  var stamp: String
  var ports: [RoutePort]
  var serving: Set<String>
  /// The uids of the routes for which it asks for a login; `nil` from versions without logins.
  var guarded: Set<String>?
}

struct RoutePort: Codable, Hashable, Sendable {
  var address: SocketAddress
  var isSecure: Bool
  /// For the proxies of other nodes; `nil` otherwise, as earlier versions have it.
  var isRelay: Bool?
}

/// What the proxy knows of the other nodes of a cluster.
struct PeerPlan: Codable, Equatable, Sendable {
  struct Node: Codable, Equatable, Sendable {
    /// Of its range in the cluster's pool.
    var index: UInt8
    var token: String
    var cells: [String]
  }

  /// Those with targets of the routes that this node serves.
  var nodes: [Node] = []
  /// The targets on this node, also of routes that it does not serve.
  var own: Set<Target> = []
  /// What other nodes must show to reach them, and from which addresses.
  var token = ""
  var origins: Set<String> = []
}

struct Target: Codable, Hashable, Sendable {
  var cell: String
  var port: UInt16
}

/// All that the proxy knows of a route.
struct SitePlan: Codable, Equatable, Sendable {
  var uid: String
  var spec: RouteSpec
  /// For each of `spec.endpoints`, whether they are ready or not.
  var cells: [[String]] = []
  var identity: KeyPair?
  /// Without them, a route with basic authentication lets nobody in.
  var users: PasswordFile?

  var targets: [Target] {
    zip(spec.endpoints, cells).flatMap { endpoint, cells in cells.map { Target(cell: $0, port: endpoint.port) } }
  }

  /// Far below the limit of a channel. A single plan may be larger, but has only a few MiB of certificates and users.
  static let batchBytesMax = 2 << 20

  /// The plans for one message each. There is always one, which also tells the proxy which routes are gone.
  static func batches(of plans: [SitePlan]) -> [[SitePlan]] {
    var batches: [[SitePlan]] = [[]]
    var byteCount = 0
    for plan in plans {
      let size = Channel.byteCount(of: plan)
      if byteCount > 0, byteCount + size > batchBytesMax {
        batches.append([])
        byteCount = 0
      }
      batches[batches.count - 1].append(plan)
      byteCount += size
    }
    return batches
  }
}

/// In PEM.
struct KeyPair: Codable, Equatable, Sendable {
  var chain: [UInt8]
  var key: [UInt8]

  func context(_ configuration: TLSConfiguration = .ofRoutes) throws(TLSError) -> TLSContext {
    var configuration = configuration
    configuration.identity = .init(chain: .text(chain), key: .text(key))
    return try TLSContext(server: configuration)
  }
}

/// What has been counted since the daemon last asked.
struct Traffic: Codable, Sendable {
  var unrouted: UInt64
  /// By uid, without those that were idle.
  var routes: [String: RouteFigures.Counts]
}
