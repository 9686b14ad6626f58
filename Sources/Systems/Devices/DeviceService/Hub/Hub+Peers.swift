import DataItems
import DeviceModel
import DeviceProtocol
import Model
import Net

/// The life of a session, whatever its protocol.
extension Hub {
  private static let earlyMessagesMax = 4096
  private static let descriptionBytesMax = 32 << 10

  /// Makes the peer the device's only one.
  func attach(_ peer: Peer, to device: Entry) {
    var reason = "another session has replaced it"
    if let open = device.peer, let before = open.session?.instance, let instance = peer.session?.instance,
      before != instance
    {
      // An instance that has ended with a reset does not come back.
      if device.displaced == instance {
        reason =
          "two devices use its key, at \(open.link.address) and \(peer.link.address); enrol one of them under another name"
        noteStranger(on: peer.link, name: Array(device.key.name.utf8), reason, owner: device.key.owner)
      }
      device.displaced = before
    }
    for other in device.sessions + [device.peer].compactMap(\.self) where other !== peer { drop(other, reason) }
    (peer.device, device.peer, device.lastSeen) = (device, peer, .now())
  }

  /// Tells observers that the device is online, and then what it has sent so far.
  func announce(_ peer: Peer, _ connection: DeviceConnection) {
    guard let device = peer.device else { return }
    var connection = connection
    device.upkeep.ownProfile = connection.profile
    connection.profile = device.spec.profile ?? connection.profile
    for case .report(.health, let item, _) in peer.early { connection.problems = Self.problems(item) }
    peer.isAnnounced = true
    let proof = lines[peer.link]?.proof
    device.proofInUse.update { $0 = proof }
    (device.observation.isOnline, device.observation.seenAt) = (true, .now())
    figures.sessions[connection.transport.rawValue].increment()
    figures.online[connection.transport.rawValue].add(1)
    concludeLinkTrial(of: device, description: connection.description)
    publish(connection, of: device)
    let early = peer.early
    (peer.early, peer.earlyFrames) = ([], 0)
    for message in early { emit(.received(message), of: device) }
    tend(device)
  }

  func changeConnection(of device: Entry, _ change: (inout DeviceConnection) -> Void) {
    guard device.peer?.isAnnounced == true, let before = device.observation.connection else { return }
    var connection = before
    change(&connection)
    connection.profile = device.spec.profile ?? device.upkeep.ownProfile
    guard connection != before else { return }
    figures.online[before.transport.rawValue].add(-1)
    figures.online[connection.transport.rawValue].add(1)
    publish(connection, of: device)
  }

  private func publish(_ connection: DeviceConnection, of device: Entry) {
    device.observation.connection = connection
    connections.withLock { $0[device.key] = connection }
    report(device)
    emit(.online(connection), of: device)
  }

  private func emit(_ event: DeviceEvent, of device: Entry) {
    for observer in observers.withLock({ $0 }) { observer(device.key, event) }
  }

  func deliver(_ message: Message, from peer: Peer) {
    if peer.isAnnounced, let device = peer.device {
      switch message {
      case .report(.health, let item, _): changeConnection(of: device) { $0.problems = Self.problems(item) }
      case .report(.described, let item, _):
        changeConnection(of: device) { $0.description = Self.description($0.description, with: item) }
        if item["settings"] != .null { tend(device) }
      default: break
      }
      emit(.received(message), of: device)
    } else if peer.token == nil, peer.early.count < Self.earlyMessagesMax {
      if case .response = message {} else { peer.early.append(message) }
    }
    switch message {
    case .ack, .nak, .error, .loadAck, .status, .pong, .response:
      for inbox in peer.inboxes where inbox.messages.count < 256 {
        inbox.messages.append(message)
        inbox.wake()
      }
    default: break
    }
  }

  private static func problems(_ health: DataItem) -> [String] {
    let problems = (health["problems"].list ?? []).prefix(8).compactMap(\.text)
      .map { String(decoding: $0.prefix(200), as: UTF8.self) }
    return problems.isEmpty && health["healthy"].bool == false ? ["it reports that it is not healthy"] : problems
  }

  /// - Returns: the earlier description if the changed one is too large.
  static func description(_ earlier: DataItem, with changes: DataItem) -> DataItem {
    var members = earlier.members ?? []
    for member in (changes.members ?? []).prefix(32) {
      members.removeAll { $0.name == member.name }
      members.append(member)
    }
    members.sort { $0.name.lexicographicallyPrecedes($1.name) }
    return members.count <= 32 && CBOR.encode(.map(members)).count <= descriptionBytesMax ? .map(members) : earlier
  }

  // MARK: End

  /// The peer is away. A session of version 2 is kept, so that the device can resume it.
  func end(_ peer: Peer, _ reason: String) {
    peer.isOpen = false
    peer.round += 1
    for inbox in peer.inboxes {
      inbox.isClosed = true
      inbox.wake()
    }
    if let device = peer.device, device.peer === peer {
      device.peer = nil
      if let timer = device.upkeep.timer.take() { loop.cancel(timer) }
      if peer.isAnnounced, let connection = connections.withLock({ $0.removeValue(forKey: device.key) }) {
        (device.observation.isOnline, device.observation.ending) = (false, reason)
        device.observation.seenAt = device.lastSeen
        figures.online[connection.transport.rawValue].add(-1)
        report(device)
        emit(.offline, of: device)
      }
    }
    peer.isAnnounced = false
    if case .version2(let connection) = peer.speech { lines[peer.link]?.connections.remove(connection) }
    if peer.session != nil, peer.token == nil { arm(peer) } else { forget(peer) }
  }

  /// Ends a session for good, and tells the device.
  func drop(_ peer: Peer, _ reason: String, retryAfter: UInt32 = 0) {
    for case .transmit(let bytes) in peer.session?.close(retryAfter: retryAfter, now: now) ?? [] {
      peer.link.send(bytes)
    }
    peer.session = nil
    end(peer, reason)
    if case .version1 = peer.speech { peer.link.close() }
  }

  func endSessions(of device: Entry, _ reason: String) {
    for peer in device.sessions { drop(peer, reason) }
    if let peer = device.peer { drop(peer, reason) }
  }

  private func forget(_ peer: Peer) {
    if let timer = peer.timer.take() { loop.cancel(timer.token) }
    switch peer.speech {
    case .version2(let connection):
      if sessions[connection] === peer { sessions[connection] = nil }
      peer.session = nil
      peer.device?.sessions.removeAll { $0 === peer }
      peer.token?.sessions.remove(connection)
    case .version1:
      guard lines[peer.link]?.version1 === peer else { return }
      lines[peer.link]?.version1 = nil
      if [.udp, .mqtt].contains(peer.link.transport) { lines[peer.link] = nil }
    case .coap: break
    }
  }

  // MARK: Time

  /// Sets the timer unless it fires earlier anyway, so that most frames do not touch it.
  func arm(_ peer: Peer) {
    let deadline: UInt64? =
      switch peer.speech {
      case .version2: peer.session?.deadline
      case .version1: max(peer.heardAt, now) + settings.timeout / 3
      case .coap: peer.heardAt + coapTimeout
      }
    guard let deadline, deadline < peer.timer?.at ?? .max else { return }
    if let timer = peer.timer { loop.cancel(timer.token) }
    let token = loop.schedule(at: MonotonicInstant(nanoseconds: max(deadline, now + 1) * 1_000_000)) {
      peer.timer = nil
      self.advance(peer)
    }
    peer.timer = (token, deadline)
  }

  private var coapTimeout: UInt64 { 10 * settings.timeout }

  private func advance(_ peer: Peer) {
    switch peer.speech {
    case .version2: return perform(peer.session?.advance(now: now) ?? [], of: peer, on: peer.link)
    case .version1:
      let silence = now - peer.heardAt
      guard silence < settings.timeout else { return drop(peer, Self.silence(settings.timeout)) }
      if silence >= settings.timeout / 4 { _ = try? send(.ping(time: Self.wallTime, sequence: 0), to: peer) }
    case .coap: guard now - peer.heardAt < coapTimeout else { return drop(peer, Self.silence(coapTimeout)) }
    }
    if peer.isOpen { arm(peer) }
  }

  static func silence(_ milliseconds: UInt64) -> String { "it was silent for \(milliseconds / 1000) s" }
  static var wallTime: UInt64 { UInt64(clamping: Timestamp.now().milliseconds) }
}
