/// The connection to a central: its L2CAP channels, its pairing and its encryption.
final class PeerConnection {
  private enum Channel: Int { case attributes = 4, signaling, security }

  /// The reasons that the peer is given for a disconnection.
  enum EndReason: UInt8 {
    case authenticationFailure = 0x05
    case userRequest = 0x13
    case lowResources = 0x14
  }

  /// The specification's limit for a pairing or an indication, which strangers also get to prove a bond.
  private static var timeout: UInt64 { 30_000 }
  /// A peer that lets more than this pile up is disconnected.
  private static var queuedBytesMax: Int { 16 << 10 }
  private static var indicationsMax: Int { 32 }

  let handle: Int
  let address: BluetoothAddress
  private(set) var server: AttributeServer?
  /// The bond that fits the peer's address. The peer has proved it only once ``isBonded`` is true.
  private(set) var bond: Bond?
  private(set) var isEnding = false

  // The host owns this.
  private unowned(unsafe) let host: BluetoothHost
  private let controller: Controller
  /// The start of an L2CAP frame.
  private var frame: [UInt8]?
  private var pairing: Pairing?
  private var pairingDeadline: UInt64 = 0
  /// The key that the controller was given, until it reports the result.
  private var providedKey: [UInt8]?
  private var strangerDeadline: UInt64
  private var awaitedIndication: (number: Int, deadline: UInt64)?

  init(handle: Int, address: BluetoothAddress, host: BluetoothHost, controller: Controller) {
    self.handle = handle
    self.address = address
    self.host = host
    self.controller = controller
    strangerDeadline = host.now + Self.timeout
    bond = host.store.bonds.first { $0.matches(address, host.functions) }
    server = AttributeServer(host.table) { [unowned(unsafe) self] in send($0, on: .attributes) }
    server?.onSubscribe = { [unowned(unsafe) self] in remember($0) }
    guard bond != nil else { return }
    server?.access = .unencrypted
    send([Pairing.Opcode.securityRequest.rawValue, Pairing.requirements], on: .security)
  }

  /// Whether the connection is encrypted with the key of a bond.
  var isBonded: Bool { server?.access == .bonded }

  /// Stops serving the peer at once, and asks the controller to disconnect.
  func end(_ reason: EndReason) {
    guard !isEnding else { return }
    isEnding = true
    server?.access = .stranger
    server?.subscriptions = []
    controller.send(Command(.disconnect, wire(handle) + [reason.rawValue], mayFail: true))
  }

  /// Ends the connection if the peer is late, and returns the next deadline.
  func advance(now: UInt64) -> UInt64? {
    guard !isEnding, let server else { return nil }
    if server.indications.isEmpty {
      awaitedIndication = nil
    } else if awaitedIndication?.number != server.confirmations {
      awaitedIndication = (server.confirmations, now + Self.timeout)
    }
    // There is only one connection, so a stranger must not keep it if there is nothing to use.
    if isBonded || pairing != nil || host.welcomesStrangers { strangerDeadline = now + Self.timeout }
    let deadline = min(strangerDeadline, awaitedIndication?.deadline ?? .max, pairing == nil ? .max : pairingDeadline)
    if server.indications.count > Self.indicationsMax { end(.lowResources) }
    guard now >= deadline else { return deadline }
    if pairing != nil { host.emit(.pairingFailed(address, reason: "the peer took too long")) }
    end(.userRequest)
    return nil
  }

  // MARK: L2CAP (Bluetooth Core, volume 3, part A)

  private func send(_ payload: [UInt8], on channel: Channel) {
    guard !isEnding else { return }
    guard controller.queuedBytes < Self.queuedBytesMax else { return end(.lowResources) }
    controller.send(frame: joined(wire(payload.count), wire(channel.rawValue), payload), to: handle)
  }

  func receive(fragment: [UInt8], isFirst: Bool) {
    guard !isEnding, let start = isFirst ? [] : frame else { return }
    let bytes = start + fragment
    frame = bytes
    guard bytes.count >= 4 else { return }
    let length = bytes.number(at: 0)
    if length <= AttributeServer.mtuMax, bytes.count < 4 + length { return }
    frame = nil
    guard bytes.count == 4 + length else { return }
    let payload = bytes.part(from: 4)
    switch Channel(rawValue: bytes.number(at: 2)) {
    case .attributes: server?.receive(payload)
    case .signaling: reject(signal: payload)
    case .security: receive(security: payload)
    case nil: break
    }
  }

  /// Rejects a request, because the host has no channels other than the fixed ones.
  private func reject(signal: [UInt8]) {
    let commandReject: UInt8 = 0x01
    let responses: [UInt8] = [commandReject, 0x07, 0x13, 0x15, 0x18, 0x1A]
    guard signal.count >= 4, !responses.contains(signal[0]) else { return }
    send([commandReject, signal[1], 2, 0, 0, 0], on: .signaling)
  }

  // MARK: Pairing

  private func receive(security packet: [UInt8]) {
    guard let opcode = packet.first.flatMap({ Pairing.Opcode(rawValue: $0) }) else { return }
    if opcode == .failed {
      if pairing.take() != nil { host.emit(.pairingFailed(address, reason: "the peer has cancelled")) }
      return
    }
    do throws(Pairing.Failure) {
      if opcode == .request, pairing == nil {
        try beginPairing(packet)
      } else if let answer = try pairing?.receive(opcode, packet.part(from: 1)) {
        send(answer, on: .security)
      }
    } catch {
      pairing = nil
      send([Pairing.Opcode.failed.rawValue, error.rawValue], on: .security)
      host.emit(.pairingFailed(address, reason: error.reason))
    }
    pairingDeadline = host.now + Self.timeout
    finishPairing()
  }

  private func beginPairing(_ request: [UInt8]) throws(Pairing.Failure) {
    guard let passkey = host.passkey else { throw .notSupported }
    let pairing = try Pairing(request: request, passkey: passkey, own: host.address, peer: address, host.functions)
    // Each attempt reveals bits of the passkey, so it must never be used again.
    host.closePairing()
    self.pairing = pairing
    send(pairing.response, on: .security)
  }

  private func finishPairing() {
    guard pairing?.phase == .nothing, var bond = pairing.take()?.bond else { return }
    bond.subscriptions = server?.subscriptions ?? []
    guard host.store.save(bond) else {
      host.emit(.pairingFailed(address, reason: "the bond cannot be written to flash"))
      return end(.lowResources)
    }
    self.bond = bond
    host.emit(.paired(bond.address))
    grantAccess(hasJustPaired: true)
  }

  // MARK: Encryption

  /// Answers the controller's request for the key. Secure Connections have no random number or diversifier.
  func provideKey(isLegacy: Bool) {
    let key = pairing?.phase == .encryption ? pairing?.bond.longTermKey : bond?.longTermKey
    providedKey = isLegacy || isEnding ? nil : key
    guard let providedKey else { return controller.send(Command(.refuseKey, wire(handle), mayFail: true)) }
    controller.send(Command(.provideKey, wire(handle) + providedKey, mayFail: true))
  }

  func encryptionChanged(isOn: Bool) {
    guard !isEnding else { return }
    guard let key = providedKey.take(), isOn else {
      if isBonded { end(.authenticationFailure) }
      return
    }
    if pairing?.phase == .encryption, pairing?.bond.longTermKey == key {
      pairing?.didEncrypt()
      finishPairing()
    } else if let bond, bond.longTermKey == key, !isBonded {
      // What the peer has asked for on this connection is newer than what is stored.
      let newer = server?.subscriptions ?? []
      server?.subscriptions = bond.subscriptions
      grantAccess(hasJustPaired: false)
      for subscription in newer {
        server?.subscriptions.record(subscription)
        remember(subscription)
      }
    }
  }

  private func grantAccess(hasJustPaired: Bool) {
    server?.access = .bonded
    if let bond { host.peerHasProved(bond, knowsServices: hasJustPaired) }
  }

  /// Stores the subscription of a bonded peer, which does not repeat it on later connections.
  private func remember(_ subscription: Subscription) {
    guard isBonded, var changed = bond else { return }
    changed.subscriptions.record(subscription)
    if changed != bond, host.store.save(changed) { bond = changed }
  }
}
