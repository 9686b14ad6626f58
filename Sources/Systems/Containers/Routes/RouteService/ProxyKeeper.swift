import Confinement
import Dialer
import Glibc
import Linux
import Logging
import Net
import Node
import System

/// Why an address is not open.
struct ListenerProblems: Sendable, Equatable {
  var http: String?
  var https: String?
}

/// Keeps a proxy of this version running while there are routes. The listening sockets pass from each to the next, so that
/// no client is refused in between.
actor ProxyKeeper {
  static let socketName = "routes.sock"

  private let link: ProxyLink
  private var settings: RouteSettings
  /// Where the next daemon finds the proxy.
  private let folder: String
  private let networks: DeclaredNetworks
  private let program: String
  private let wake: @Sendable () -> Void
  private var proxy: Child?
  /// Of another version; it serves until ``proxy`` does.
  private var predecessor: Child?
  private var guardedByPredecessor: Set<String> = []
  private var sockets: [RoutePort: [Descriptor]] = [:]
  /// What ``proxy`` has; the routes by uid.
  private var sent: (ports: Set<RoutePort>, routes: [String: SitePlan]) = ([], [:])
  /// Set while `sockets` are ``HeldPorts`` that no proxy serves yet.
  private var holdsUntil: ContinuousClock.Instant?
  private var hasWarned = false
  private var sentPeers: PeerPlan?
  /// The dialer that ``proxy`` has, and a copy of the proxy's end of their socket, which shows whether it still runs.
  private var dialer: (pool: IPNetwork, socket: Descriptor)?

  /// - Parameter wake: asks for another ``serve(_:peers:)``.
  init(
    _ link: ProxyLink, _ settings: RouteSettings, folder: String, networks: DeclaredNetworks,
    wake: @escaping @Sendable () -> Void
  ) {
    self.link = link
    self.settings = settings
    self.folder = folder
    self.wake = wake
    var program = stat()
    stat("/proc/self/exe", &program)
    self.program = "\(program.st_ino) \(program.st_size) \(program.st_mtim.tv_sec)"
    self.networks = networks
  }

  private var stamp: String { "\(program) \(settings.connections) \(settings.trustedProxies)" }

  /// For the next ``serve(_:peers:)``.
  func use(_ settings: RouteSettings) {
    let before = stamp
    self.settings = settings
    guard stamp != before, let earlier = proxy.take() else { return }
    predecessor?.leave()
    predecessor = earlier
    guardedByPredecessor = Set(sent.routes.filter { $0.value.spec.login != nil }.keys)
  }

  /// Ends the proxy that a daemon has left running.
  static func end(in folder: String) async {
    await Thread.run(name: "routes") { Child(listeningAt: socketName, in: folder)?.killAndWait() }
  }

  /// Takes that proxy over, before the control loop decides anything.
  func adopt() async {
    guard let found = Child(listeningAt: Self.socketName, in: folder) else { return }
    do {
      try listen(to: found)
      let greeting: ProxyGreeting = try await found.channel.ask(ProxyMessage.hello, within: ProxyLink.patience)
      for port in greeting.ports {
        sockets[port] = try await found.channel.ask(
          ProxyMessage.share(port), for: [Descriptor].self, within: ProxyLink.patience)
      }
      link.use(found.channel, serving: greeting.serving)
      if greeting.stamp == stamp { proxy = found } else { predecessor = found }
      if greeting.stamp == HeldPorts.stamp { holdsUntil = .now + HeldPorts.readyTime }
      guardedByPredecessor = greeting.guarded ?? []
      await link.forgetEndedCells()
      // Another listener of the daemon may have got the port.
      closeAll(except: settings.ports(https: true) + relayPorts)
    } catch { found.kill() }
  }

  private func listen(to child: Child) throws {
    let since = ContinuousClock.now
    try child.listen { [link] (question: ProxyQuestion, call) in
      call.run { try await link.answer(question) }
    } ended: { [wake] in
      // One that fails at once is not started again without a pause.
      Task {
        try await Task.sleep(until: since + .seconds(1))
        wake()
      }
    }
  }

  private func running() throws -> Child {
    if let proxy, proxy.channel.isOpen { return proxy }
    // Its successor takes the socket at which it could be found.
    predecessor?.channel.post(ProxyMessage.retire)
    let daemons = try Descriptor.bound(to: Self.socketName, in: folder)
    let child = try Child(.routes)
    try listen(to: child)
    child.channel.post(
      ProxyMessage.begin(
        stamp: stamp, daemons: daemons, connections: settings.connections,
        trustedProxies: settings.trustedProxies.map(\.description)))
    link.use(child.channel)
    proxy = child
    sent = ([], [:])
    sentPeers = nil
    dialer = nil
    return child
  }

  private func provideDialer(to proxy: Channel) throws {
    guard let pool = networks.overlay?.pool, dialer?.pool != pool || dialer?.socket.hasHungUp == true else { return }
    let ends = try MessageSocket.pair()
    let near = Descriptor(owning: ends.0)
    let child = try Child(.dialer)
    child.channel.post(DialerSetup(socket: Descriptor(owning: ends.1), pool: "\(pool)"))
    child.channel.flush()
    child.leave()
    proxy.post(ProxyMessage.dialer(near))
    dialer = (pool, near)
  }

  /// Returns when they are in effect.
  func serve(_ routes: [String: SitePlan], peers plan: PeerPlan = PeerPlan()) async -> ListenerProblems {
    if keepsHolding(for: routes) {
      let message = "clients wait for ready targets after the upgrade"
      return ListenerProblems(http: message, https: message)
    }
    let peers = networks.hasTunnel ? plan : PeerPlan()
    guard !routes.isEmpty || !peers.own.isEmpty else {
      dismiss()
      return ListenerProblems()
    }
    // It is never told of changes, and would serve such a route without a login for as long as it runs.
    if routes.values.contains(where: { $0.spec.login != nil && !guardedByPredecessor.contains($0.uid) }) {
      predecessor.take()?.kill()
    }
    let wanted =
      (routes.isEmpty ? [] : settings.ports(https: routes.values.contains { $0.spec.certificate != nil }))
      + (peers.origins.isEmpty ? [] : relayPorts)
    closeAll(except: wanted)
    let problems = open(wanted)
    do {
      let channel = try running().channel
      link.allow(peers.own.union(routes.values.flatMap(\.targets)))
      // If it fails, the proxy may still have the last one, and the next round tries again.
      do { if !peers.nodes.isEmpty { try provideDialer(to: channel) } } catch {
        Logger("routes").warning("requests for other nodes may fail, without a dialer", ["error": .init(error)])
      }
      let news: [ProxyMessage] = exchange(&sentPeers, with: peers) == peers ? [] : [.peers(peers)]
      let messages =
        news + changes(to: routes) + sockets.filter { !sent.ports.contains($0.key) }.map { ProxyMessage.listen($0, $1) }
      sent = (Set(sockets.keys), routes)
      for message in messages { _ = try await channel.ask(message, for: Bool.self, within: ProxyLink.patience) }
      predecessor.take()?.leave()
      return problems
    } catch {
      proxy.take()?.kill()
      let message = "the proxy is not running, retrying: \(error)"
      return ListenerProblems(http: message, https: message)
    }
  }

  private func changes(to routes: [String: SitePlan]) -> [ProxyMessage] {
    guard routes != sent.routes else { return [] }
    let all = Set(routes.keys)
    return SitePlan.batches(of: routes.values.filter { sent.routes[$0.uid] != $0 }).map {
      .routes(changed: $0, all: all, securePort: settings.https.first?.port)
    }
  }

  /// Whether the clients at held ports have to wait longer, since they would be refused now.
  private func keepsHolding(for routes: [String: SitePlan]) -> Bool {
    guard let deadline = holdsUntil else { return false }
    let endpoints = routes.values.flatMap(\.cells)
    guard .now < deadline,
      routes.isEmpty || endpoints.contains(where: { !$0.isEmpty && !$0.contains(where: link.isServing) })
    else {
      holdsUntil = nil
      return false
    }
    Task { [wake] in
      try await Task.sleep(for: .milliseconds(100))
      wake()
    }
    return true
  }

  private var relayPorts: [RoutePort] {
    let address = networks.overlay.flatMap { SocketAddress(literal: "\($0.range.address(1))", port: Overlay.relayPort) }
    return address.map { [RoutePort(address: $0, isSecure: false, isRelay: true)] } ?? []
  }

  private func open(_ wanted: [RoutePort]) -> ListenerProblems {
    var problems = ListenerProblems()
    for port in wanted where sockets[port] == nil {
      do throws(NetError) {
        sockets[port] = try Listener.sockets(for: port.address, count: ProxyProcess.threadCount).map(
          Descriptor.init(owning:))
      } catch {
        // Other nodes then reach its targets through the leader.
        if port.isRelay == true {
          if !exchange(&hasWarned, with: true) {
            Logger("routes").warning("cannot listen for other nodes", ["error": .init(error)])
          }
          continue
        }
        let advice =
          error == .system(call: "bind", errno: EACCES) ? "; a port below 1024 needs root or CAP_NET_BIND_SERVICE" : ""
        let setting = port.isSecure ? "routes.https" : "routes.http"
        let message = "cannot listen on \(port.address) (\(setting)), retrying: \(error)\(advice)"
        if port.isSecure { problems.https = message } else { problems.http = message }
      }
    }
    return problems
  }

  private func closeAll(except wanted: [RoutePort]) {
    for port in sockets.keys where !wanted.contains(port) {
      // This frees the port at once, whoever else has the socket.
      for socket in sockets.removeValue(forKey: port) ?? [] { shutdown(socket.raw, Int32(SHUT_RDWR)) }
      (proxy ?? predecessor)?.channel.post(ProxyMessage.close(port))
      sent.ports.remove(port)
    }
  }

  /// Closes the ports; the proxy exits after its requests.
  func dismiss() {
    closeAll(except: [])
    for child in [proxy, predecessor] { child?.channel.post(ProxyMessage.retire) }
    leave()
  }

  /// The proxy goes on with what it knows.
  func leave() {
    link.use(nil)
    for child in [proxy.take(), predecessor.take()] { child?.leave() }
    sockets = [:]
    dialer = nil
  }
}

extension RouteSettings {
  func ports(https hasHTTPS: Bool) -> [RoutePort] {
    http.map { RoutePort(address: $0, isSecure: false) }
      + (hasHTTPS ? https : []).map { RoutePort(address: $0, isSecure: true) }
  }
}

extension Descriptor {
  fileprivate var hasHungUp: Bool {
    var wanted = pollfd(fd: raw, events: 0, revents: 0)
    return poll(&wanted, 1, 0) > 0
  }
}
