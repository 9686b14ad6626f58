import Bytes
import DataItems
import DeviceProtocol
import DevicesSchema
import Gateway
import JSON
import Model

/// A session with a token serves only to give the device its name and key. That key is stored first, as a claim on one use of
/// the token; the first session with it finishes the enrolment. Until then the token gets the same device again.
extension Hub {
  private static let tokensPerOwnerMax = 10_000
  /// How long a claim is left to the instance that has made it, in milliseconds.
  private static let claimTime: UInt64 = 3000

  // MARK: Tokens

  /// - Returns: what users see of it, with the token itself.
  func issue(_ terms: TokenTerms) async throws(APIError) -> JSON {
    await removeExpiredTokens()
    guard tokens.values.count(where: { $0.terms.owner == terms.owner }) < Self.tokensPerOwnerMax else {
      throw APIError(.forbidden, "\(terms.owner) has \(Self.tokensPerOwnerMax) tokens already; revoke some")
    }
    let secret = EnrolmentToken(cryptography: cryptography)
    var terms = terms
    (terms.id, terms.key) = (String(decoding: secret.id, as: UTF8.self), secret.credential.key)
    try await vault.put(terms.stored, .token, terms.id)
    tokens[terms.id] = Token(terms)
    return terms.json(used: 0).with(["token": .string(String(decoding: secret.text, as: UTF8.self))])
  }

  func usableTokens(of owner: String) -> [JSON] {
    let now = Timestamp.now()
    return tokens.values.filter { $0.terms.owner.isExactly(owner) && $0.problem(at: now, gateway?.access) == nil }
      .filter { $0.terms.uid.map { entries[$0] != nil } ?? true }
      .sorted { ($0.terms.createdAt, $0.terms.id) < ($1.terms.createdAt, $1.terms.id) }.map(\.json)
  }

  func revoke(_ id: String, of owner: String) async throws(APIError) -> JSON {
    guard let token = tokens[id], token.terms.owner.isExactly(owner) else {
      throw APIError(.notFound, "token \"\(id.prefix(12))\" does not exist")
    }
    try await remove(token)
    return token.json
  }

  func remove(_ token: Token) async throws(APIError) {
    let id = token.terms.id
    await acquire(.token(id))
    defer { release(.token(id)) }
    try await vault.remove(.token, id)
    tokens[id] = nil
    for peer in token.sessions.compactMap({ sessions[$0] }) { drop(peer, "") }
  }

  /// A day late, so that a device is told apart from one with a wrong token.
  func removeExpiredTokens() async {
    let day = Duration.seconds(86_400)
    for token in tokens.values where token.terms.expiresAt + day < .now() {
      if clock.age(of: token.terms.expiresAt) >= day { try? await remove(token) }
    }
  }

  /// Keeps the use of a token counted when the record of the device's key no longer does.
  func releaseToken(of device: Entry) async throws(APIError) {
    guard let id = device.credential?.token, let token = tokens[id] else { return }
    await acquire(.token(id))
    defer { release(.token(id)) }
    guard tokens[id] === token else { return }
    var terms = token.terms
    terms.released += 1
    try await vault.put(terms.stored, .token, id)
    (token.terms, token.claims[device.uid]) = (terms, nil)
  }

  /// Whether a token waits for exactly this device.
  func isReserved(_ device: Entry) -> Bool {
    tokens.values.contains { $0.terms.uid == device.uid && $0.problem(at: .now(), gateway?.access) == nil }
  }

  // MARK: Devices

  func enrol(_ peer: Peer, with token: Token) async {
    guard let session = peer.session else { return }
    var wish = session.introduction["name"].text ?? []
    let hardware = session.introduction["hardware"].bytes
    let instance = hardware.map { SHA256.digest($0).prefix(8).reduce(0) { $0 << 8 | UInt64($1) } } ?? session.instance
    do throws(APIError) {
      if session.introduction == .null {
        wish = try await call(.describe, [:], on: peer)["settings"]["name"].text ?? []
      }
      let (device, key) = try await claim(token, wish: wish, instance: instance)
      _ = try await call(.setIdentity, ["name": DataItem(text: device.key.name), "key": .bytes(key)], on: peer)
      drop(peer, "")
    } catch {
      guard peer.isOpen else { return }
      if error.code != .unavailable { noteStranger(on: peer.link, name: wish, error.message, owner: token.terms.owner) }
      drop(peer, "", retryAfter: error.code == .unavailable ? 1000 : 5000)
    }
  }

  private func claim(_ token: Token, wish: [UInt8], instance: UInt64) async throws(APIError) -> (Entry, key: [UInt8]) {
    let terms = token.terms
    let suffix = Hex.encode(SHA256.digest(Array("\(terms.id) \(terms.uses == 1 ? 0 : instance)".utf8)).prefix(4))
    let own = DeviceKind.name(from: wish).map { $0.hasPrefix(terms.prefix) ? $0 : terms.prefix + $0 }
    let first =
      terms.name ?? own.flatMap { DeviceKind.name(from: $0.utf8) } ?? (terms.prefix.isEmpty ? "device-" : terms.prefix)
      + suffix
    let key = DeviceKind.key(first, of: terms.owner)
    await acquire(.name(key))
    defer { release(.name(key)) }
    if let problem = token.problem(at: .now(), gateway?.access) { throw APIError(.forbidden, problem) }

    let claimed = token.claims.sorted { $0.value < $1.value }.compactMap { entries[$0.key] }
    if let device = claimed.first(where: { $0.credential?.claimant == instance }) {
      return (device, try await hand(device, to: instance, for: token))
    }
    // A device without an id of its hardware is not recognised after a reset.
    if let device = claimed.first(where: { $0.key == key }) ?? (token.isUsedUp ? claimed.first : nil) {
      guard let since = token.claims[device.uid], now >= since + Self.claimTime else {
        throw APIError(.unavailable, "another device is enrolling")
      }
      return (device, try await hand(device, to: instance, for: token))
    }
    guard !token.isUsedUp else { throw APIError(.unavailable, "another device is enrolling") }
    token.used += 1
    token.beginning += 1
    defer { token.beginning -= 1 }
    do throws(APIError) {
      var device = try await vacancy(key, for: terms)
      if device == nil, terms.name == nil {
        device = try await vacancy(DeviceKind.key(first.prefix(54) + "-" + suffix, of: terms.owner), for: terms)
      }
      guard let device else { throw APIError(.forbidden, "device \(first) is taken, or was deleted") }
      try await releaseToken(of: device)
      return (device, try await hand(device, to: instance, for: token))
    } catch {
      token.used -= 1
      throw error
    }
  }

  /// The device of that name if the token may have it; it is created if there is none.
  private func vacancy(_ key: ResourceKey, for terms: TokenTerms) async throws(APIError) -> Entry? {
    guard let gateway else { throw APIError(.unavailable, "the daemon is stopping") }
    do {
      guard var resource = try await gateway.store.find(key) else {
        return terms.name == nil ? try await create(key, labels: terms.labels) : nil
      }
      guard !resource.isDeleting else { throw APIError(.unavailable, "device \(key.name) is being deleted") }
      let device = try adopt(resource)
      guard terms.name == nil else { return device.uid == terms.uid ? device : nil }
      // Only one that was declared ahead, and that nothing else is meant to become.
      guard device.credential == nil, device.lastSeen == nil,
        Typed<V1.Device>(expecting: resource).status.lastSeen == nil,
        !isReserved(device),
        resource.metadata.approval == nil, gateway.configuration.policy.approvals.approval(of: key) == nil
      else { return nil }
      resource.metadata.labels.merge(terms.labels) { declared, _ in declared }
      try await gateway.commit([.update(resource, expected: resource.metadata.revision)], by: nil)
      return device
    } catch {
      let failure = APIError(wrapping: error)
      throw [.conflict, .alreadyExists].contains(failure.code) ? APIError(.unavailable, failure.message) : failure
    }
  }

  /// - Returns: the key for that instance; one that another instance got is no longer valid.
  private func hand(_ device: Entry, to instance: UInt64, for token: Token) async throws(APIError) -> [UInt8] {
    let (id, fresh) = (token.terms.id, cryptography.random(32))
    let isAgain = token.claims.updateValue(now, forKey: device.uid) != nil
    do {
      try await changeCredential(of: device) { credential in
        // The earlier claimant may just have finished.
        guard !isAgain || credential.claimant != nil, credential.claimant != instance || credential.token != id else {
          return
        }
        (credential.next, credential.claimant, credential.token) = (fresh, instance, id)
      }
    } catch {
      if !isAgain { token.claims[device.uid] = nil }
      throw error
    }
    guard tokens[id] === token, device.credential?.claimant == instance, let key = device.credential?.next else {
      throw APIError(.unavailable, "another device has enrolled")
    }
    if let peer = device.peer, peer.session == nil { drop(peer, "it is being enrolled") }
    return key
  }
}
