import DataItems
import DeviceModel
import DeviceProtocol
import Model

extension Hub {
  /// Handshakes that may be under way at once.
  private static let sessionsPerDeviceMax = 4
  private static let sessionsPerTokenMax = 256
  /// Of a device that has not answered `describe`: their messages are held back.
  private static let earlyFramesMax = 1000

  func receiveVersion2(_ frame: SessionFrame, on link: Link) {
    guard let peer = sessions[frame.connection] ?? admit(frame, on: link) else { return }
    let isHandshake = frame.keyID != nil
    if !isHandshake, let device = peer.device, !permits(link, for: device) {
      return discard(.unauthenticated, from: link)
    }
    // Only what is authentic is charged, so that nobody can use up the allowance of another.
    var (messages, openings) = (peer.device?.messages ?? peer.token?.messages, peer.device?.openings)
    if isHandshake, openings?.take(perSecond: 1, burst: 20, now: now) == false {
      return refuse(frame, on: link, retryAfter: 2000)
    }
    let rate = settings.messagesPerSecond * (peer.token != nil || peer.device?.isTransferring == true ? 50 : 1)
    guard isHandshake || messages?.take(perSecond: rate, burst: 5 * rate, now: now) != false else {
      // The device sends it again.
      return discard(.rate, from: link)
    }
    let keys =
      isHandshake ? peer.device.map { self.keys(of: $0, on: link) } ?? peer.token.map { [$0.terms.key] } ?? [] : []
    let effects = peer.session?.receive(frame, keys: keys, now: now) ?? []
    if effects.allSatisfy({ if case .reply = $0 { true } else { false } }) {
      if !frame.isHello { discard(.unauthenticated, from: link) }
    } else if isHandshake, let openings {
      peer.device?.openings = openings
    } else if let messages {
      peer.device?.messages = messages
      peer.token?.messages = messages
      if !peer.isAnnounced { peer.earlyFrames += 1 }
      guard peer.earlyFrames <= Self.earlyFramesMax else { return drop(peer, "", retryAfter: 5000) }
    }
    perform(effects, of: peer, on: link, keys: keys)
  }

  /// - Returns: a new session, for a `hello` that is made with a valid key.
  private func admit(_ frame: SessionFrame, on link: Link) -> Peer? {
    guard frame.isHello, let keyID = frame.keyID else {
      if let answer = Discovery.answer(to: frame, servers: servers) {
        noteStranger(on: link, name: [], "it looks for a server")
        link.send(answer)
      } else {
        refuse(frame, on: link)
      }
      return nil
    }
    var wishes = SessionSettings()
    wishes.keepAlive = UInt32(settings.timeout / 3)
    let peer = Peer(.version2(connection: frame.connection), link: link, now: now)
    func tries(_ keys: [[UInt8]]) -> Bool {
      peer.session = ServerSession(hello: frame, keys: keys, settings: wishes, cryptography: cryptography, now: now)
      return peer.session != nil
    }
    var problem: String?
    if let id = EnrolmentToken.id(inKeyID: keyID) {
      peer.token = tokens[String(decoding: id, as: UTF8.self)].flatMap { tries([$0.terms.key]) ? $0 : nil }
      problem = peer.token.map { $0.problem(at: .now(), gateway?.access) } ?? "its token is unknown, revoked or used up"
    } else {
      peer.device = named[String(decoding: keyID, as: UTF8.self)]?.first { tries($0.credential?.keys ?? []) }
      problem =
        peer.device.map { $0.spec.isDisabled ? "it is disabled" : nil } ?? "its key does not belong to any device"
      if let device = peer.device, !tries(keys(of: device, on: link)) { problem = "it did not present its certificate" }
    }
    if let problem {
      noteStranger(on: link, name: keyID, problem, owner: peer.device?.key.owner ?? peer.token?.terms.owner)
      // A device whose key is refused would try an earlier one.
      refuse(frame, on: link, retryAfter: peer.device == nil ? nil : 5000)
      return nil
    }
    guard peer.token?.sessions.count ?? 0 < Self.sessionsPerTokenMax, admitsHandshake(of: peer.device) else {
      refuse(frame, on: link, retryAfter: .random(in: 500...3000))
      return nil
    }
    if let device = peer.device {
      if device.sessions.count >= Self.sessionsPerDeviceMax, let oldest = device.sessions.first(where: { !$0.isOpen }) {
        drop(oldest, "")
      }
      device.sessions.append(peer)
    }
    peer.token?.sessions.insert(frame.connection)
    sessions[frame.connection] = peer
    return peer
  }

  /// One device cannot take more than a small part of what all may.
  func admitsHandshake(of device: Entry?) -> Bool {
    device?.hellos.take(perSecond: 2, burst: 20, now: now) != false
      && handshakes.take(perSecond: settings.handshakesPerSecond, burst: settings.handshakesPerSecond, now: now)
  }

  private func refuse(_ frame: SessionFrame, on link: Link, retryAfter: UInt32? = nil) {
    if let answer = frame.refusal(retryAfter: retryAfter) { link.send(answer) }
    discard(retryAfter == nil ? .unauthenticated : .busy, from: link)
  }

  /// - Parameter link: where the frame that caused the effects came from.
  func perform(_ effects: [ServerSession.Effect], of peer: Peer, on link: Link, keys: [[UInt8]] = []) {
    for effect in effects where peer.session != nil {
      switch effect {
      case .reply(let bytes): link.send(bytes)
      case .transmit(let bytes): peer.link.send(bytes)
      case .heard: hear(peer, on: link)
      case .opened(let index, _): begin(peer, key: keys[index])
      case .received(let envelope):
        if case .ping(let time, let sequence) = envelope.message {
          _ = try? send(.pong(original: time, time: Self.wallTime, sequence: sequence), to: peer)
        }
        deliver(envelope.message, from: peer)
      case .unreadable: figures.drop(.malformed)
      case .closed(.silence): end(peer, Self.silence(settings.timeout))
      case .closed(.violation): drop(peer, "it violated the protocol")
      case .closed: end(peer, "it ended its session")
      case .expired: drop(peer, "")
      }
    }
    arm(peer)
  }

  private func hear(_ peer: Peer, on link: Link) {
    peer.device?.lastSeen = .now()
    guard case .version2(let connection) = peer.speech, link != peer.link || !peer.isOpen else { return }
    lines[peer.link]?.connections.remove(connection)
    lines[link]?.connections.insert(connection)
    peer.link = link
    guard let device = peer.device, device.peer === peer else { return }
    changeConnection(of: device) { ($0.transport, $0.address) = (link.transport, link.address) }
  }

  private func begin(_ peer: Peer, key: [UInt8]) {
    let wasOpen = peer.isOpen
    peer.isOpen = true
    if let token = peer.token {
      if !wasOpen { Task { await enrol(peer, with: token) } }
      return
    }
    guard let device = peer.device else { return }
    attach(peer, to: device)
    let round = peer.round
    let link = peer.link
    Task {
      do throws(APIError) {
        try await confirm(key, of: device)
        try await confirmProof(on: link, of: device)
        if !wasOpen, peer.round == round { try await greet(peer, device) }
      } catch {
        if peer.round == round { drop(peer, error.message, retryAfter: 2000) }
      }
    }
  }

  private func greet(_ peer: Peer, _ device: Entry) async throws(APIError) {
    let round = peer.round
    // A device that has no use for the time is online all the same.
    try? await setTime(of: peer)
    let description = Self.description([:], with: try await call(.describe, [:], on: peer))
    guard peer.round == round, let instance = peer.session?.instance else { return }
    var connection = DeviceConnection(
      version: 2, transport: peer.link.transport, address: peer.link.address, instance: instance,
      profile: String(decoding: (description["profile"].text ?? []).prefix(64), as: UTF8.self))
    connection.description = description
    connection.enrolledAt = device.credential?.enrolledAt
    for case .report(.described, let changes, _) in peer.early {
      connection.description = Self.description(connection.description, with: changes)
    }
    // A device that resumes need not tell its health again.
    if let last = device.observation.connection, last.instance == instance { connection.problems = last.problems }
    device.upkeep.timeDueAt = .now() + Upkeep.timeInterval
    announce(peer, connection)
  }
}
