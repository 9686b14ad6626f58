import Containerfile
import Dialer
import Model
import Node

/// Decides where `ADD` may connect: only where the steps of its build may, and within the daemon's `outbound` settings.
struct DownloadPolicy: Sendable {
  /// The destinations that `--egress` allows, or `nil` if the scope alone decides.
  private var listed: [CellNetwork.Destination]?
  private let scope: Dialer.Scope

  init(_ scope: Dialer.Scope) { self.scope = scope }

  init(_ request: BuildRequest) throws {
    let egress = try CellNetwork.Egress(request.egress ?? "all", field: "egress")
    guard request.network != .none, egress != .none else {
      throw APIError(.forbidden, "this build has no network; allow one, or put the files into the context")
    }
    if request.network == .host {
      scope = Dialer.Scope(.node)
    } else if case .only(let destinations) = egress {
      listed = destinations
      scope = Dialer.Scope(.privateNetwork, beyond: "--network host")
    } else {
      scope = Dialer.Scope(.internet, beyond: "--egress HOST for a private network, or --network host")
    }
  }

  /// Returns how to reach a host. It throws if the build may not connect to it.
  func route(to host: String, port: UInt16) async throws(APIError) -> Dialer.Route {
    guard let listed else { return try await daemonRoute(to: host, port: port) }
    let name = host.lowercased()
    var networks: [IPNetwork] = []
    for destination in listed where destination.transport != .udp {
      guard destination.ports.isEmpty || destination.ports.contains(where: { $0.contains(port) }) else { continue }
      switch destination.target {
      case .network(let network): networks.append(network)
      case .name(let pattern):
        guard pattern.hasPrefix("*.") ? name.hasSuffix(pattern.dropFirst()) : name == pattern else { continue }
        return try await daemonRoute(to: host, port: port)
      }
    }
    func isListed(_ address: String) -> Bool {
      IPNetwork(address: address).map { address in networks.contains { $0.contains(address) } } ?? false
    }
    // Unless the list has a network, the name is not even resolved, so it does not leave the node.
    if !networks.isEmpty {
      let route = try await daemonRoute(to: host, port: port)
      if isListed(host) { return route }
      if case .direct(let addresses) = route, addresses.contains(where: { isListed($0.host) }) {
        return .direct(addresses.filter { isListed($0.host) })
      }
    }
    throw APIError(.forbidden, "\(Dialer.bracketed(host)):\(port) is not among the hosts of --egress")
  }

  /// Resolves a host under the daemon's `outbound` settings.
  private func daemonRoute(to host: String, port: UInt16) async throws(APIError) -> Dialer.Route {
    do { return try await Dialer.shared.route(to: host, port: port, scope) } catch {
      throw APIError(error is Dialer.Refusal ? .forbidden : .unavailable, "\(host): \(error)")
    }
  }
}
