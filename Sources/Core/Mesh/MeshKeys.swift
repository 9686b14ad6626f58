/// The keys of one node, and the primitives that a platform takes from a library.
public protocol MeshCryptography: AnyObject {
  /// An uncompressed point of P-256, 65 bytes; new at each start, so that recorded frames are worthless after that.
  var agreementKey: [UInt8] { get }
  /// Ed25519, 32 bytes.
  var signingKey: [UInt8] { get }
  /// ECDH; `nil` unless the key is a point of the curve.
  func sharedSecret(with key: [UInt8]) -> [UInt8]?
  func sign(_ message: [UInt8]) -> [UInt8]
  func verifies(_ signature: [UInt8], of message: [UInt8], key: [UInt8]) -> Bool
  func aes256CTR(_ message: [UInt8], key: [UInt8], counter: [UInt8]) -> [UInt8]
  func hmacSHA256(_ message: [UInt8], key: [UInt8]) -> [UInt8]
  func random(_ count: Int) -> [UInt8]
}

/// The end-to-end keys of a node. They are agreed on by the route request and its reply, each signed by a second frame.
struct MeshKeys {
  /// What a route request or reply says about a key, or the signature of that: either may arrive first.
  struct Half {
    var peer: NodeID
    var sequence: UInt16
    var offer: (key: [UInt8], signed: [UInt8])?
    var proof: (key: [UInt8], signature: [UInt8])?
  }

  private struct Session {
    var peer: NodeID
    var cipherKey: [UInt8]
    var tagKey: [UInt8]
    var usedAt: UInt64
  }

  let id: NodeID
  let settings: MeshSettings
  let cryptography: any MeshCryptography
  /// The one that was used last is at the end.
  private var sessions: [Session] = []
  private var halves: [Half] = []
  private var pins: [(peer: NodeID, key: [UInt8])] = []

  init(id: NodeID, settings: MeshSettings, cryptography: any MeshCryptography) {
    self.id = id
    self.settings = settings
    self.cryptography = cryptography
  }

  func hasSession(with peer: NodeID, now: UInt64) -> Bool { index(of: peer, now: now) != nil }

  mutating func forget(_ peer: NodeID) { sessions.removeAll { $0.peer == peer } }

  /// - Returns: whether there are new keys for the peer.
  mutating func add(_ half: Half, now: UInt64) -> Bool {
    if !settings.requiresSignatures { return half.offer.map { agree(with: half.peer, on: $0.key, now: now) } ?? false }
    let index = halves.firstIndex { $0.peer == half.peer && $0.sequence == half.sequence }
    let other = index.map { halves.remove(at: $0) }
    guard let offer = half.offer ?? other?.offer, let proof = half.proof ?? other?.proof else {
      halves.append(half, limit: 8)
      return false
    }
    guard settings.trustedKeys.isEmpty || settings.trustedKeys.contains(proof.key),
      pins.allSatisfy({ $0.peer != half.peer || $0.key == proof.key }),
      cryptography.verifies(proof.signature, of: offer.signed, key: proof.key)
    else { return false }
    // A key speaks for one node, so that it cannot displace the pins of the others.
    pins.removeAll { $0.key == proof.key }
    pins.append((half.peer, proof.key), limit: 64)
    return agree(with: half.peer, on: offer.key, now: now)
  }

  mutating func seal(_ plain: [UInt8], nonce: [UInt8], for peer: NodeID, now: UInt64) -> (text: [UInt8], tag: [UInt8])?
  {
    guard let index = index(of: peer, now: now) else { return nil }
    let text = cryptography.aes256CTR(plain, key: sessions[index].cipherKey, counter: nonce)
    defer { use(index, now: now) }
    return (text, Array(cryptography.hmacSHA256(nonce + text, key: sessions[index].tagKey).prefix(16)))
  }

  mutating func open(_ text: [UInt8], nonce: [UInt8], tag: [UInt8], from peer: NodeID, now: UInt64) -> [UInt8]? {
    guard let index = index(of: peer, now: now) else { return nil }
    let expected = cryptography.hmacSHA256(nonce + text, key: sessions[index].tagKey)
    guard tag.count == 16, expected.count == 32, zip(expected, tag).reduce(0, { $0 | ($1.0 ^ $1.1) }) == 0 else {
      return nil
    }
    defer { use(index, now: now) }
    return cryptography.aes256CTR(text, key: sessions[index].cipherKey, counter: nonce)
  }

  private func index(of peer: NodeID, now: UInt64) -> Int? {
    sessions.firstIndex { $0.peer == peer && now < $0.usedAt + 300_000 }
  }

  private mutating func use(_ index: Int, now: UInt64) {
    var session = sessions.remove(at: index)
    session.usedAt = now
    sessions.append(session)
  }

  private mutating func agree(with peer: NodeID, on key: [UInt8], now: UInt64) -> Bool {
    guard let secret = cryptography.sharedSecret(with: key) else { return false }
    // Two blocks of HKDF (RFC 5869).
    let info = Array("AkiraMesh-v1-session".utf8)
    let root = cryptography.hmacSHA256(secret, key: wire(node: min(id, peer)) + wire(node: max(id, peer)))
    let cipherKey = cryptography.hmacSHA256(info + [1], key: root)
    let tagKey = cryptography.hmacSHA256(cipherKey + info + [2], key: root)
    forget(peer)
    sessions.append(Session(peer: peer, cipherKey: cipherKey, tagKey: tagKey, usedAt: now), limit: 8)
    return true
  }
}
