/// A peer's wish for the notifications or indications of a characteristic.
public struct Subscription: Equatable, Sendable {
  /// The ``GATTCharacteristic/identity``.
  var identity: UInt32
  /// Bit 0 stands for notifications, and bit 1 for indications.
  var flags: UInt8
}

/// The server of the Attribute Protocol for one connection (Bluetooth Core, volume 3, part F).
final class AttributeServer {
  /// What is known about the peer.
  enum Access {
    case stranger
    /// It has the address of a bonded peer, but has not proved that by encryption.
    case unencrypted
    case bonded
  }

  private enum Opcode: UInt8 {
    case exchangeMTU = 0x02
    case findInformation = 0x04
    case findByTypeValue = 0x06
    case readByType = 0x08
    case read = 0x0A
    case readBlob = 0x0C
    case readByGroupType = 0x10
    case write = 0x12
    case prepareWrite = 0x16
    case executeWrite = 0x18
    case confirmation = 0x1E
    case writeCommand = 0x52
  }

  private struct Failure: Error {
    enum Code: UInt8 {
      case invalidHandle = 0x01
      case readNotPermitted = 0x02
      case writeNotPermitted = 0x03
      case invalidPDU = 0x04
      case insufficientAuthentication = 0x05
      case requestNotSupported = 0x06
      case invalidOffset = 0x07
      case prepareQueueFull = 0x09
      case attributeNotFound = 0x0A
      case invalidLength = 0x0D
      case insufficientEncryption = 0x0F
      case unsupportedGroupType = 0x10
      case insufficientResources = 0x11
      case valueNotAllowed = 0x13
    }

    var code: Code
    var handle: Int

    init(_ code: Code, at handle: Int = 0) {
      self.code = code
      self.handle = handle
    }
  }

  /// The parts of a long value that the peer has sent so far.
  private struct PreparedWrite {
    var handle: Int
    var value: [UInt8] = []
    /// The protocol reports a wrong offset or length only when the write is executed.
    var failure: Failure?
  }

  static var mtuMax: Int { 517 }
  static var subscriptionsMax: Int { 32 }
  private static var mtuMin: Int { 23 }

  var access = Access.stranger
  var subscriptions: [Subscription] = []
  /// Called when the peer has written a subscription, whose flags may be 0.
  var onSubscribe: (Subscription) -> Void = { _ in }
  private(set) var mtu = mtuMin
  /// The first of these has been sent, and awaits its confirmation.
  private(set) var indications: [[UInt8]] = []
  /// The number of indications that the peer has confirmed.
  private(set) var confirmations = 0

  private let table: AttributeTable
  private let send: ([UInt8]) -> Void
  private var prepared: PreparedWrite?

  init(_ table: AttributeTable, send: @escaping ([UInt8]) -> Void) {
    self.table = table
    self.send = send
  }

  // MARK: Notifications

  func isSubscribed(to characteristic: GATTCharacteristic) -> Bool { flags(of: characteristic) != 0 }

  /// Sends as much of the value as fits into one packet, if the peer has subscribed.
  func notify(_ characteristic: GATTCharacteristic, _ value: [UInt8]) {
    let flags = flags(of: characteristic)
    let body = wire(characteristic.handle) + value.part(from: 0, count: mtu - 3)
    if flags & 1 != 0 {
      send([0x1B] + body)
    } else if flags != 0 {
      indications.append([0x1D] + body)
      if indications.count == 1 { send(indications[0]) }
    }
  }

  /// Forgets what the peer has asked of a service that is about to be removed.
  func forget(_ service: GATTService) {
    for characteristic in service.characteristics {
      subscriptions.removeAll { $0.identity == characteristic.identity }
      if prepared?.handle == characteristic.handle { prepared = nil }
    }
  }

  private func flags(of characteristic: GATTCharacteristic) -> UInt8 {
    // The identity is only a hash, so that of an open characteristic can be the same.
    guard characteristic.handle != 0, access == .bonded || !characteristic.needsBond else { return 0 }
    let identity = characteristic.identity
    return subscriptions.first { $0.identity == identity }?.flags ?? 0
  }

  // MARK: Requests

  func receive(_ packet: [UInt8]) {
    guard let code = packet.first else { return }
    do throws(Failure) {
      guard packet.count <= mtu else { throw Failure(.invalidPDU) }
      guard let opcode = Opcode(rawValue: code) else { throw Failure(.requestNotSupported) }
      if let response = try answer(opcode, packet) { send([code + 1] + response) }
    } catch {
      // Odd opcodes are for a client, and bit 6 marks a command, which is never answered.
      let isRequest = code & 0x41 == 0 && code != Opcode.confirmation.rawValue
      if isRequest { send(joined([0x01, code], wire(error.handle), [error.code.rawValue])) }
    }
  }

  /// Returns the response without its opcode, or `nil` if the packet has none.
  private func answer(_ opcode: Opcode, _ packet: [UInt8]) throws(Failure) -> [UInt8]? {
    switch opcode {
    case .exchangeMTU where packet.count == 3:
      mtu = max(mtu, min(packet.number(at: 1), Self.mtuMax))
      return wire(Self.mtuMax)
    case .findInformation where packet.count == 5: return try findInformation(packet)
    case .findByTypeValue where packet.count >= 7: return try findByTypeValue(packet)
    case .readByType where packet.count >= 5: return try readByType(packet, isGroup: false)
    case .readByGroupType where packet.count >= 5: return try readByType(packet, isGroup: true)
    case .read where packet.count == 3: return try read(attribute(packet)).part(from: 0, count: mtu - 1)
    case .readBlob where packet.count == 5:
      let value = try read(attribute(packet))
      guard packet.number(at: 3) <= value.count else { throw Failure(.invalidOffset, at: packet.number(at: 1)) }
      return value.part(from: packet.number(at: 3), count: mtu - 1)
    case .write where packet.count >= 3:
      try write(packet.part(from: 3), to: attribute(packet), needing: .write)
      return []
    case .writeCommand where packet.count >= 3:
      try write(packet.part(from: 3), to: attribute(packet), needing: .writeWithoutResponse)
      return nil
    case .prepareWrite where packet.count >= 5:
      try prepareWrite(packet)
      return packet.part(from: 1)
    case .executeWrite where packet.count == 2 && packet[1] <= 1:
      try executeWrite(isCancelled: packet[1] == 0)
      return []
    case .confirmation:
      guard !indications.isEmpty else { return nil }
      indications.removeFirst()
      confirmations &+= 1
      if let next = indications.first { send(next) }
      return nil
    default: throw Failure(.invalidPDU)
    }
  }

  /// Returns the attribute whose handle follows the opcode.
  private func attribute(_ packet: [UInt8]) throws(Failure) -> Attribute {
    let handle = packet.number(at: 1)
    guard let attribute = table.attribute(at: handle) else { throw Failure(.invalidHandle, at: handle) }
    return attribute
  }

  private func checkAccess(to attribute: Attribute) throws(Failure) {
    guard attribute.service.needsBond, access != .bonded else { return }
    throw Failure(access == .stranger ? .insufficientAuthentication : .insufficientEncryption, at: attribute.handle)
  }

  // MARK: Discovery

  /// Returns the attributes that pass a test, from the range of handles that follows the opcode. There is at least one.
  private func search(_ packet: [UInt8], _ isWanted: (Attribute) -> Bool) throws(Failure) -> [Attribute] {
    let first = packet.number(at: 1)
    let last = packet.number(at: 3)
    guard first > 0, first <= last else { throw Failure(.invalidHandle, at: first) }
    let found = table.attributes.filter { $0.handle >= first && $0.handle <= last && isWanted($0) }
    guard !found.isEmpty else { throw Failure(.attributeNotFound, at: first) }
    return found
  }

  /// Joins the leading entries that have the size of the first one and fit into `room`.
  private func list(_ entries: [[UInt8]], room: Int) -> [UInt8] {
    var list: [UInt8] = []
    for entry in entries {
      guard entry.count == entries[0].count, list.count + entry.count <= room else { break }
      list += entry
    }
    return list
  }

  private func findInformation(_ packet: [UInt8]) throws(Failure) -> [UInt8] {
    let entries = try search(packet) { _ in true }.map { wire($0.handle) + $0.type.bytes }
    let format: UInt8 = entries[0].count == 4 ? 1 : 2
    return [format] + list(entries, room: mtu - 2)
  }

  /// Compares only with constants, so that a peer cannot guess a protected value.
  private func findByTypeValue(_ packet: [UInt8]) throws(Failure) -> [UInt8] {
    let type = BluetoothUUID(wire: packet.part(from: 5, count: 2))
    let isService = type == Attribute.primaryService
    let given = packet.part(from: 7)
    let wanted = isService ? BluetoothUUID(wire: given)?.bytes : given
    let found = try search(packet) { attribute in
      guard attribute.type == type, case .constant(let value) = attribute.content else { return false }
      return value == wanted
    }
    let entries = found.map { wire($0.handle) + wire(isService ? table.lastHandle(of: $0.service) : $0.handle) }
    return list(entries, room: mtu - 1)
  }

  private func readByType(_ packet: [UInt8], isGroup: Bool) throws(Failure) -> [UInt8] {
    guard let type = BluetoothUUID(wire: packet.part(from: 5)) else { throw Failure(.invalidPDU) }
    if isGroup, type != Attribute.primaryService, type != Attribute.secondaryService {
      throw Failure(.unsupportedGroupType, at: packet.number(at: 1))
    }
    var entries: [[UInt8]] = []
    for attribute in try search(packet, { $0.type == type }) {
      // Only the first attribute causes an error. A later one that cannot be read ends the list.
      guard let value = entries.isEmpty ? try read(attribute) : try? read(attribute) else { break }
      let groupEnd = isGroup ? wire(table.lastHandle(of: attribute.service)) : []
      entries.append(joined(wire(attribute.handle), groupEnd, value).part(from: 0, count: min(mtu - 2, 255)))
    }
    return [UInt8(entries[0].count)] + list(entries, room: mtu - 2)
  }

  // MARK: Reading and writing

  private func read(_ attribute: Attribute) throws(Failure) -> [UInt8] {
    switch attribute.content {
    case .constant(let value): return value
    case .subscription(let characteristic): return [flags(of: characteristic), 0]
    case .value(let characteristic):
      guard characteristic.properties.contains(.read) else { throw Failure(.readNotPermitted, at: attribute.handle) }
      try checkAccess(to: attribute)
      return characteristic.value
    }
  }

  private func write(_ value: [UInt8], to attribute: Attribute, needing property: GATTCharacteristic.Properties)
    throws(Failure)
  {
    if case .subscription(let characteristic) = attribute.content {
      try checkAccess(to: attribute)
      return try subscribe(to: characteristic, value, at: attribute.handle)
    }
    let characteristic = try writable(attribute, needing: property)
    guard value.count <= characteristic.sizeMax else { throw Failure(.invalidLength, at: attribute.handle) }
    guard characteristic.onWrite(value) else { throw Failure(.insufficientResources, at: attribute.handle) }
  }

  private func writable(_ attribute: Attribute, needing property: GATTCharacteristic.Properties) throws(Failure)
    -> GATTCharacteristic
  {
    guard case .value(let characteristic) = attribute.content, characteristic.properties.contains(property) else {
      throw Failure(.writeNotPermitted, at: attribute.handle)
    }
    try checkAccess(to: attribute)
    return characteristic
  }

  private func subscribe(to characteristic: GATTCharacteristic, _ value: [UInt8], at handle: Int) throws(Failure) {
    guard value.count == 2 else { throw Failure(.invalidLength, at: handle) }
    // The properties `notify` and `indicate` are in the same order as the flags.
    let offered = characteristic.properties.rawValue >> 4 & 3
    let subscription = Subscription(identity: characteristic.identity, flags: value[0] & offered)
    guard subscription.flags != 0 || value[0] & 3 == 0 else { throw Failure(.valueNotAllowed, at: handle) }
    subscriptions.record(subscription)
    onSubscribe(subscription)
  }

  /// Queues a part of a long value. The parts must be for one attribute, and in order.
  private func prepareWrite(_ packet: [UInt8]) throws(Failure) {
    let attribute = try attribute(packet)
    let characteristic = try writable(attribute, needing: .write)
    var write = prepared ?? PreparedWrite(handle: attribute.handle)
    guard write.handle == attribute.handle else { throw Failure(.prepareQueueFull, at: attribute.handle) }
    let part = packet.part(from: 5)
    if packet.number(at: 3) != write.value.count {
      write.failure = write.failure ?? Failure(.invalidOffset, at: write.handle)
    } else if write.value.count + part.count > characteristic.sizeMax {
      write.failure = write.failure ?? Failure(.invalidLength, at: write.handle)
    } else {
      write.value += part
    }
    prepared = write
  }

  private func executeWrite(isCancelled: Bool) throws(Failure) {
    guard let queued = prepared.take(), !isCancelled else { return }
    if let failure = queued.failure { throw failure }
    guard let attribute = table.attribute(at: queued.handle) else { throw Failure(.invalidHandle, at: queued.handle) }
    try write(queued.value, to: attribute, needing: .write)
  }
}

extension [Subscription] {
  /// Adds, changes or removes a subscription. A full list drops its oldest one.
  mutating func record(_ subscription: Subscription) {
    guard !contains(subscription) else { return }
    removeAll { $0.identity == subscription.identity }
    if subscription.flags != 0 { append(subscription) }
    if count > AttributeServer.subscriptionsMax { removeFirst() }
  }
}
