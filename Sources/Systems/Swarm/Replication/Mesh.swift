import Async
import Consensus
import Dialer
import Glibc
import Net

/// A replica as others find it. During a change of keys it has one contact for each.
public struct Contact: Sendable, Equatable {
  public var id: ID
  public var key: Key
  /// `HOST:PORT`; `nil`: it connects to us.
  public var address: String?

  public init(id: ID, key: Key, address: String?) { (self.id, self.key, self.address) = (id, key, address) }

  public static func endpoint(_ address: String) -> Endpoint? {
    if let literal = try? SocketAddress(parsing: address), !literal.isUnix { return .address(literal) }
    let parts = address.split(separator: ":", omittingEmptySubsequences: false)
    guard parts.count == 2, !parts[0].isEmpty, let port = UInt16(parts[1]) else { return nil }
    return .host(String(parts[0]), port: port)
  }
}

/// The links of one replica or client: TLS 1.3, each end known by its key. Nothing waits for a link that is down, since
/// the protocol repairs losses.
final class Mesh: @unchecked Sendable {
  // Sendable: confined to `loop`.

  struct Identity: Equatable {
    /// `nil`: only a client.
    var replica: ID?
    var client: ID

    var sender: ID { replica ?? client }
  }

  /// A peer that has sent what no honest one sends is shut out, for longer each time.
  struct Score {
    var offences = 0
    var bannedUntil = MonotonicInstant.now
  }

  /// Of one host: those under way, and those that have failed in this second.
  private static let handshakesMax = (open: 128, failed: 50)
  /// A client may send 2000 requests per second, and 4000 at once.
  private static let requestInterval = Duration.microseconds(500)
  private static let burst = Duration.seconds(2)
  /// In requests: a handshake, or a list of handovers.
  static let expensive = 100
  private static let scoresMax = 4096

  let cluster: Cluster
  let loop: EventLoop
  var contacts: [Contact] = []
  var admits: (ID) -> Bool = { _ in false }
  /// `nil` once it is closed.
  var deliver: ((Message, Link) -> Void)?
  /// A link has begun or ended, or an attempt has failed.
  var onChange: (() -> Void)?
  private(set) var scores: [ID: Score] = [:]
  private(set) var dropped = 0
  var mayDial: @Sendable (ID) -> Bool = { _ in true }
  /// Why the last attempt to reach a replica failed.
  private(set) var failures: [ID: String] = [:]

  private let own: ID?
  /// Replicas send their status all the time unless they rest, so a link that is silent for this long is dead.
  let silenceMax: Duration
  private let keys: [SigningKey]
  /// One for each of its keys.
  private let clientTLS: [TLSContext]
  /// How often a replica has closed a link without a word. Each time, the next key is tried: the others may have changed
  /// to the new one while this member was away.
  private var refusals: [ID: Int] = [:]
  private var listener: Listener?
  /// One for each replica and client. That of a replica is also found by the name of its client.
  private var links: [ID: Link] = [:]
  private var replicaLinks: [Link] = []
  /// A client repeats it on every new link, so that its first call does not have to wait for a retry.
  private var lastFrame: [UInt8]?
  private var dials: [ID: (at: MonotonicInstant, attempts: Int)] = [:]
  private var handshakes: (open: [String: Int], failed: [String: Int]) = ([:], [:])
  /// When the sender's token bucket will be full again.
  private var refilledAt: [ID: MonotonicInstant] = [:]
  private var maintainedAt = MonotonicInstant.now
  private var resumedAt = MonotonicInstant.now

  /// - Parameters:
  ///   - keys: it answers with the first, unless the caller asks for another.
  ///   - own: `nil` for a client.
  init(_ cluster: Cluster, keys: [SigningKey], own: ID?, parameters: Parameters, loop: EventLoop) throws {
    (self.cluster, self.own, self.loop) = (cluster, own, loop)
    silenceMax = .milliseconds(12 * parameters.statusInterval)
    self.keys = keys
    clientTLS = try keys.map { try TLSContext(client: $0.tls()) }
  }

  func listen(on address: SocketAddress, group: EventLoopGroup) throws {
    var options = ListenerOptions()
    // Strangers must not use up the descriptors: libdispatch traps when it cannot open a thread's file in /proc.
    options.connectionsMax = min(8192, sysconf(Int32(_SC_OPEN_MAX)) / 2)
    // The caller names the key that it expects: this member may have missed the change, and be unable to dial.
    let names = keys.map { serverName(for: $0.key) }
    let contexts = try keys.map { try TLSContext(server: $0.tls()) }
    options.tls = try TLSContext(server: contexts[0].configuration) { name, _ in
      contexts[names.firstIndex(of: name ?? "") ?? 0]
    }
    options.connection.handshakeTimeout = .seconds(5)
    listener = try Listener.bind(address, group: group, options: options) { [self] connection in
      let host = connection.remoteAddress.host
      handshakes.open[host, default: 0] += 1
      if handshakes.open[host, default: 0] > Self.handshakesMax.open
        || handshakes.failed[host, default: 0] > Self.handshakesMax.failed
      {
        loop.execute { connection.abort() }
      }
      return Link(connection, of: self, dialled: nil)
    }
  }

  /// For SNI. The key itself is too long for a DNS label.
  private func serverName(for key: Key) -> String { cluster.client(with: key).hex }

  func close() async {
    let listener = await loop.run { [self] in
      (deliver, admits, contacts) = (nil, { _ in false }, [])
      onChange = nil
      for link in links.values { link.connection.close() }
      return self.listener.take()
    }
    await listener?.close(grace: .milliseconds(100))
  }

  // MARK: Links

  func identify(_ key: Key) -> Identity? {
    let identity = Identity(replica: contacts.first { $0.key == key }?.id, client: cluster.client(with: key))
    guard identity.replica.map({ $0 != own }) ?? admits(identity.client) else { return nil }
    return scores[identity.sender].map { $0.bannedUntil > loop.now } == true ? nil : identity
  }

  func isLinked(_ id: ID) -> Bool { links[id] != nil }

  /// Whether every other replica is linked, and knows that silence may be a rest.
  var allowsRest: Bool { contacts.allSatisfy { $0.id == own || links[$0.id]?.allowsRest == true } }

  /// Forgives the silence of a rest.
  func resume() { resumedAt = loop.now }

  /// When the next attempt to reach a replica is due, if that is still to come.
  var nextDial: MonotonicInstant? {
    dials.filter { links[$0.key] == nil && $0.value.at > loop.now }.map(\.value.at).min()
  }

  func add(_ link: Link, _ identity: Identity) {
    defer { onChange?() }
    endHandshake(of: link)
    if let old = links[identity.sender] {
      // When both ends have dialled, both keep the link that the lower one dialled. Otherwise the old one may be dead.
      let isCrossed = (old.dialled == nil) != (link.dialled == nil) && link.openedAt - old.openedAt < silenceMax
      let keepsOld = isCrossed && (old.dialled != nil) == ((own ?? .zero) < identity.sender)
      if keepsOld { return link.connection.close() }
      old.connection.abort()
    }
    // It may have been only a client until now.
    links[identity.client]?.connection.abort()
    guard own == nil || spend(Self.expensive, of: identity.sender) == nil else { return link.connection.abort() }
    (links[identity.sender], links[identity.client], failures[identity.sender]) = (link, link, nil)
    if identity.replica != nil { replicaLinks.append(link) }
    if let lastFrame { _ = link.send(lastFrame) }
  }

  func remove(_ link: Link) {
    defer { onChange?() }
    guard let identity = link.identity else {
      if let id = link.dialled { return failures[id] = "another key than the member's answers there" }
      endHandshake(of: link)
      return handshakes.failed[link.connection.remoteAddress.host, default: 0] += 1
    }
    // In TLS 1.3 the one who dials has finished before the other has seen its certificate.
    if let id = link.dialled, link.heardAt == nil {
      failures[id] = "it closes the link; it may not know this key"
      refusals[id, default: 0] += 1
    }
    for id in [identity.sender, identity.client] where links[id] === link { links[id] = nil }
    replicaLinks.removeAll { $0 === link }
  }

  private func endHandshake(of link: Link) {
    guard link.dialled == nil else { return }
    let host = link.connection.remoteAddress.host
    handshakes.open[host] = handshakes.open[host].flatMap { $0 > 1 ? $0 - 1 : nil }
  }

  /// Takes from the sender's token bucket, which outlasts its links. A single request is taken even from an empty one.
  ///
  /// - Returns: how long the sender has to wait, if the bucket is empty.
  func spend(_ requests: Int, of sender: ID) -> Duration? {
    let time = max(refilledAt[sender] ?? loop.now, loop.now) + Self.requestInterval * requests
    let excess = time - loop.now - Self.burst
    if excess <= .zero || requests == 1 { refilledAt[sender] = time }
    return excess > .zero ? excess : nil
  }

  func penalize(_ id: ID) {
    links[id]?.connection.abort()
    if scores.count >= Self.scoresMax { scores = scores.filter { entry in contacts.contains { $0.id == entry.key } } }
    var score = scores[id] ?? Score()
    guard score.bannedUntil <= .now else { return }
    score.offences += 1
    score.bannedUntil = .now + Backoff(first: .seconds(1), last: .seconds(60)).delay(failures: score.offences)
    scores[id] = score
  }

  /// - Parameter receiver: `nil`: all replicas.
  func send(_ message: Message, to receiver: ID?) {
    let targets = receiver.map { links[$0].map { [$0] } ?? [] } ?? replicaLinks
    guard !targets.isEmpty || own == nil else { return }
    let frame = message.bytes
    if own == nil { lastFrame = frame }
    for link in targets where !link.send(frame) { dropped += 1 }
  }

  /// Dials who is missing, and ends links that are dead or no longer allowed.
  func maintain() {
    let now = loop.now
    for contact in contacts where contact.id != own && links[contact.id] == nil { dial(contact, at: now) }
    guard now - maintainedAt >= .seconds(1) else { return }
    // After a pause of this process, what has arrived meanwhile is still to be read.
    let judgesSilence = own != nil && now - maintainedAt < .seconds(2)
    (maintainedAt, handshakes.failed, refilledAt) = (now, [:], refilledAt.filter { $0.value > now })
    for link in links.values {
      let silence = now - max(link.heardAt ?? link.openedAt, resumedAt)
      let isSilent = judgesSilence && link.identity?.replica != nil && silence > silenceMax
      if isSilent || identify(link.key) != link.identity { link.connection.abort() }
    }
  }

  private func dial(_ contact: Contact, at now: MonotonicInstant) {
    let (id, last) = (contact.id, dials[contact.id] ?? (now, 0))
    guard last.at <= now, scores[id].map({ $0.bannedUntil <= now }) ?? true, mayDial(id),
      let endpoint = contact.address.flatMap(Contact.endpoint)
    else { return }
    var options = ConnectOptions()
    options.tls = clientTLS[refusals[id, default: 0] % clientTLS.count]
    options.peerName = .host(serverName(for: contact.key))
    options.timeout = silenceMax
    let attempts = now - last.at > .seconds(1) ? 0 : last.attempts + 1
    dials[id] = (now + options.timeout * 2, attempts)
    Task(executorPreference: loop) { [self, options] in
      var failure: String?
      do {
        var dialer = Dialer.shared
        // In the rehearsal of a restore, the members on this host may still reach each other.
        if case .address(let address) = endpoint, ["127.0.0.1", "::1"].contains(address.host) {
          dialer.isOffline = false
        }
        let addresses =
          switch endpoint {
          case .address(let address): try dialer.allowed([address], .init(.node))
          case .host(let name, let port): try await dialer.addresses(of: name, port: port, .init(.node))
          }
        _ = try await Connection.connect(
          to: .address(addresses.randomElement() ?? addresses[0]), on: loop, options: options
        ) { [self] in
          Link($0, of: self, dialled: id)
        }
      } catch { failure = "\(error)" }
      loop.execute { [self, failure] in
        dials[id] = (.now + .milliseconds(25 << min(attempts, 5)), attempts)
        if let failure { failures[id] = failure }
        onChange?()
      }
    }
  }
}
