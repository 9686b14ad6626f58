/// What the device keeps about a peer that has paired with it.
public struct Bond: Equatable, Sendable {
  private static var fixedBytes: Int { 39 }
  private static var subscriptionBytes: Int { 5 }

  /// The peer's identity address.
  public internal(set) var address: BluetoothAddress
  /// In little-endian order, as the controller takes it.
  var longTermKey: [UInt8]
  /// The big-endian key that resolves the peer's private addresses. It is all zeros if the peer has none.
  var identityKey = [UInt8].zeros(16)
  var subscriptions: [Subscription] = []

  /// The form in which the bond is stored. It contains the keys.
  public var bytes: [UInt8] {
    var bytes = joined([address.type], address.bytes, longTermKey, identityKey)
    for subscription in subscriptions {
      for shift in [0, 8, 16, 24] { bytes.append(UInt8(truncatingIfNeeded: subscription.identity >> shift)) }
      bytes.append(subscription.flags)
    }
    return bytes
  }

  /// Returns whether a connection from that address claims to be from this peer.
  func matches(_ peer: BluetoothAddress, _ functions: PairingFunctions) -> Bool {
    if peer == address { return true }
    let isResolvable = peer.isRandom && peer.bytes[5] >> 6 == 1
    guard isResolvable, identityKey != .zeros(16) else { return false }
    let printed = peer.bytes.swapped
    return functions.ah(identityKey: identityKey, printed.part(from: 0, count: 3)) == printed.part(from: 3)
  }
}

extension Bond {
  public init?(bytes: [UInt8]) {
    guard bytes.count >= Self.fixedBytes, (bytes.count - Self.fixedBytes) % Self.subscriptionBytes == 0 else {
      return nil
    }
    self.init(
      address: BluetoothAddress(in: bytes, at: 0), longTermKey: bytes.part(from: 7, count: 16),
      identityKey: bytes.part(from: 23, count: 16))
    for offset in stride(from: Self.fixedBytes, to: bytes.count, by: Self.subscriptionBytes) {
      let identity = UInt32(bytes.number(at: offset)) | UInt32(bytes.number(at: offset + 2)) << 16
      subscriptions.append(Subscription(identity: identity, flags: bytes[offset + 4]))
    }
  }
}

/// Where a host keeps its bonds across resets.
public protocol BondStore: AnyObject {
  var bonds: [Bond] { get }
  /// Stores a bond in place of the one with the same address, and returns whether that has succeeded.
  func save(_ bond: Bond) -> Bool
}
