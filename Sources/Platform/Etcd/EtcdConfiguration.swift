import GRPC
import Net

/// Why a call of etcd failed.
public enum EtcdError: Error, Sendable, Equatable, CustomStringConvertible {
  /// A setting is not valid.
  case invalid(field: String, problem: String, accepted: String)
  /// No member with a quorum answered in time. A write may have been made, or may still be.
  case unavailable(String)
  /// The database has reached its quota. The write that reached it may have been made.
  case noSpace
  /// The revision is not in etcd's history.
  case compacted
  /// The request or its response is larger than accepted.
  case tooLarge
  case leaseExpired
  /// Any other answer, such as a missing permission.
  case refused(String)
  /// The client was closed, or the task cancelled.
  case cancelled

  /// The texts are part of etcd's API: its own clients compare them, too.
  init(_ error: GRPCError) {
    switch error.code {
    case .resourceExhausted where error.message.hasSuffix("database space exceeded"): self = .noSpace
    case .resourceExhausted where error.message.hasSuffix("too many requests"): self = .unavailable(error.message)
    case .resourceExhausted: self = .tooLarge
    case .invalidArgument where error.message.hasSuffix("request is too large"): self = .tooLarge
    case .failedPrecondition where error.message.hasSuffix("not supported for learner"):
      self = .unavailable(error.message)
    case .outOfRange: self = .compacted
    case .notFound: self = .leaseExpired
    case .deadlineExceeded: self = .unavailable("no answer in time")
    case .unavailable, .cancelled, .unknown, .internal: self = .unavailable(error.message)
    default: self = .refused(error.description)
    }
  }

  public var description: String {
    switch self {
    case .invalid(let field, let problem, let accepted): "\(field) \(problem); accepted: \(accepted)"
    case .unavailable(let reason): "etcd is unavailable (\(reason))"
    case .noSpace: "etcd has reached its quota; run `etcdctl defrag --cluster`, then `etcdctl alarm disarm`"
    case .compacted: "etcd does not have the revision"
    case .tooLarge: "a message to or from etcd is too large"
    case .leaseExpired: "the lease has expired"
    case .refused(let reason): "etcd refused: \(reason)"
    case .cancelled: "the call of etcd was cancelled"
    }
  }
}

/// How to reach an etcd cluster. There is no default address.
public struct EtcdConfiguration: Sendable, Equatable {
  /// `https://HOST:PORT` or `http://HOST:PORT` of the members.
  public var endpoints: [String]
  /// PEM files: the authority of the members (default: those of the system), and this client's certificate and key.
  public var ca: String?
  public var certificate: String?
  public var key: String?
  /// Allows `http://` to other hosts than loopback.
  public var isInsecure = false
  /// How long a call is tried, at all members together.
  public var timeout = Duration.seconds(10)

  public init(endpoints: [String]) { self.endpoints = endpoints }

  struct Member {
    var url: String
    var endpoint: Endpoint
    var usesTLS: Bool
  }

  /// Reads no file.
  public func check() throws(EtcdError) { _ = try members() }

  func members() throws(EtcdError) -> [Member] {
    guard (1...16).contains(endpoints.count) else {
      throw .invalid(field: "endpoints", problem: "has \(endpoints.count) members", accepted: "1 to 16")
    }
    guard (certificate == nil) == (key == nil) else {
      throw .invalid(
        field: key == nil ? "key" : "certificate", problem: "is missing", accepted: "certificate and key, or neither")
    }
    return try endpoints.enumerated().map { (index, url) throws(EtcdError) in try member(url, "endpoints[\(index)]") }
  }

  private func member(_ url: String, _ field: String) throws(EtcdError) -> Member {
    let form = /(https?):\/\/(?:\[([0-9A-Fa-f:.]+)\]|([A-Za-z0-9._-]+)):([0-9]{1,5})\/?/
    guard let match = url.wholeMatch(of: form), let port = UInt16(match.4), port > 0, let host = match.2 ?? match.3
    else {
      // Not quoted: it may contain a password.
      throw .invalid(field: field, problem: "is not the URL of a member", accepted: "https://HOST:PORT")
    }
    let usesTLS = match.1 == "https"
    let isLoopback =
      switch SocketAddress(literal: String(host), port: port) {
      case .ipv4(let address, _): address >> 24 == 127
      case .ipv6(let high, let low, _, _): high == 0 && low == 1
      default: host == "localhost"
      }
    guard usesTLS || isLoopback || isInsecure else {
      throw .invalid(
        field: field, problem: "is not encrypted", accepted: "https://, a loopback address, or `insecure: true`")
    }
    guard usesTLS || (ca == nil && certificate == nil) else {
      throw .invalid(field: field, problem: "would not use the certificates", accepted: "https://HOST:PORT")
    }
    return Member(url: url, endpoint: .host(String(host), port: port), usesTLS: usesTLS)
  }

  func tlsContext() throws(EtcdError) -> TLSContext {
    var tls = TLSConfiguration()
    tls.alpn = ["h2"]
    // etcd 3.4 offers nothing newer.
    tls.minimumVersion = .tls12
    tls.trustRoots = ca.map { .file($0) }
    if let certificate, let key { tls.identity = .init(chain: .file(certificate), key: .file(key)) }
    do { return try TLSContext(client: tls) } catch {
      let reason = if case .configuration(let text) = error { text } else { "\(error)" }
      throw .invalid(field: "ca, certificate or key", problem: "cannot be used: \(reason)", accepted: "PEM files")
    }
  }
}
