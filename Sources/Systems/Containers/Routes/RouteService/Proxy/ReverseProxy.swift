import Dialer
import HTTP
import HTTPServer
import Model
import Net
import Synchronization

/// Finds the route of each request and handshake. Shared by the threads of all listeners.
final class ReverseProxy: Sendable {
  let targets: Targets
  /// Of each listener; as many requests may be in progress in all.
  let connectionsMax: Int
  let securePort = Atomic<UInt16>(443)
  /// By host.
  let challenges = Mutex<[String: ChallengeAnswer]>([:])
  /// Requests in progress, of all routes.
  let active = Atomic(0)
  let unrouted = Atomic<UInt64>(0)
  private let trustedProxies: [IPNetwork]
  private let sites = Mutex<[String: Site]>([:])

  init(_ targets: Targets, connectionsMax: Int, trustedProxies: [IPNetwork]) {
    self.targets = targets
    self.connectionsMax = connectionsMax
    self.trustedProxies = trustedProxies
  }

  /// Replaces all routes; requests in progress end with the one that they began with.
  func serve(_ all: [Site]) {
    let byHost = Dictionary(all.map { ($0.spec.host, $0) }) { first, _ in first }
    sites.withLock { $0 = byHost }
    targets.keepOnly(Set(all.flatMap(\.plan.targets)))
  }

  private func site(of host: String) -> Site? {
    sites.withLock { sites in sites[host] ?? HostPattern.wildcard(of: host).flatMap { sites[$0] } }
  }

  func context(for name: String?, onlyProtocol: String?) -> TLSContext? {
    guard let host = name.flatMap(HTTPAuthority.host)?.name else { return nil }
    return onlyProtocol == ChallengeAnswer.protocolName
      ? challenges.withLock { $0[host] }?.context : site(of: host)?.context
  }

  /// - Parameter port: that of the listener.
  func accept(_ stream: HTTPStream, port: UInt16, pool: UpstreamPool) {
    var request = stream.request
    // HTTP/2 allows this field instead of `:authority`.
    if request.authority.isEmpty, let host = request.headers["host"] { request.authority = host }
    guard let host = HTTPAuthority.host(of: request.authority), let site = site(of: host.name) else {
      unrouted.add(1, ordering: .relaxed)
      return stream.fail(HTTPFailure(.notFound, "no route has this host name"))
    }
    func refuse(_ failure: HTTPFailure) {
      site.figures.count(failure.status)
      stream.fail(failure)
    }
    guard request.method != .connect else { return refuse(HTTPFailure(.notImplemented, "CONNECT is not forwarded")) }
    guard Forwarding.hasValidLine(request) else { return refuse(HTTPFailure(.badRequest, "invalid method or target")) }
    var origin = Origin(client: stream.peer.host, authority: request.authority, isSecure: stream.peer.isSecure)
    if !trustedProxies.isEmpty { origin.applyForwardingHeaders(request.headers, from: trustedProxies) }
    if stream.peer.isSecure {
      // A client may reuse the connection of another host whose certificate has this name, too.
      guard site.spec.certificate != nil else { return refuse(HTTPFailure(HTTPStatus(421), "this host has no HTTPS")) }
    } else if site.spec.certificate == .acme,
      case .http(request.path, let answer) = challenges.withLock({ $0[host.name] })
    {
      let head = HTTPResponseHead(status: .ok, headers: ["content-type": "application/octet-stream"])
      return stream.respond(head, content: Array(answer.utf8))
    }
    if !origin.isSecure, site.spec.redirects, request.path.hasPrefix("/") {
      // A client that names no port, yet arrives at another one than 80, came through a translation of ports.
      let isDirect = !origin.isForwarded && (host.hasPort || port == 80)
      let secure = isDirect ? securePort.load(ordering: .relaxed) : 443
      let name = HTTPAuthority.host(of: origin.authority)?.name ?? host.name
      let location = "https://\(name)\(secure == 443 ? "" : ":\(secure)")\(request.target)"
      return refuse(HTTPFailure(.permanentRedirect, "use HTTPS", headers: ["location": location]))
    }
    switch site.table.match(request.path) {
    case .refused(let reason): refuse(HTTPFailure(.badRequest, reason))
    case .none: refuse(HTTPFailure(.notFound, "the route has no such path"))
    case .rule(let index):
      // One route cannot take all.
      guard active.load(ordering: .relaxed) < connectionsMax,
        site.figures.active.load(ordering: .relaxed) < connectionsMax / 2
      else {
        return refuse(HTTPFailure(.serviceUnavailable, "too many requests at once", headers: ["retry-after": "1"]))
      }
      do throws(HTTPFailure) {
        let gate = try AuthRequirement(&request, &origin, site: site, rule: index)
        Exchange(stream, request, from: origin, site: site, path: index, proxy: self, pool: pool).start(at: gate)
      } catch { refuse(error) }
    }
  }
}
