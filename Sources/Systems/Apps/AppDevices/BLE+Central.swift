import System

/// The other side, played by the host: a central that connects to the app's peripheral, and advertisements of nearby
/// devices.
extension BLE {
  /// What a scanning central receives: the advertisement and the scan response.
  public struct Advertisement: Sendable, Equatable {
    /// Flags, and the advertised service.
    public var data: [UInt8]
    /// The name.
    public var response: [UInt8]
  }

  public struct OfferedService: Sendable, Equatable {
    public var uuid: UUID128
    public var characteristics: [OfferedCharacteristic]
  }

  public struct OfferedCharacteristic: Sendable, Equatable {
    public var number: Int
    public var uuid: UUID128
    public var properties: Properties
    public var sizeMax: Int
  }

  /// A notification that an app has sent to its subscriber.
  public struct Notification: Sendable, Equatable {
    public var uuid: UUID128
    public var value: [UInt8]
    public var isIndication: Bool
  }

  /// An advertisement of another device.
  public struct Nearby: Sendable, Equatable {
    /// 6 bytes.
    public var address: [UInt8]
    /// In dBm.
    public var signal: Int8
    /// At most 31 bytes.
    public var data: [UInt8]

    public init?(address: [UInt8], signal: Int8, data: [UInt8]) {
      guard address.count == 6, data.count <= 31 else { return nil }
      self.address = address
      self.signal = signal
      self.data = data
    }

    var record: [UInt8] { address + [UInt8(bitPattern: signal), UInt8(data.count)] + data }
  }

  public enum CentralError: Error, Sendable, Equatable {
    /// No app is advertising, or a central is already connected.
    case notAdvertised
    case notConnected
    /// No registered service has such a characteristic.
    case noCharacteristic
    /// The characteristic lacks the required property.
    case notPermitted
    case tooLong
    /// The app has not read earlier events yet.
    case busy
  }

  /// The current advertisement; `nil` if the app is not advertising, or a central is connected.
  public var advertisement: Advertisement? {
    state.withLock { state in
      guard state.isAdvertising, !state.isConnected else { return nil }
      // Flags: limited discoverable mode, BR/EDR not supported.
      var data: [UInt8] = [2, 0x01, 0x06]
      // Complete list of 128-bit service UUIDs, little-endian.
      if let service = state.advertisedService { data += [17, 0x07] + state.services[service].uuid.bytes.reversed() }
      let name = Array(state.name.utf8)
      return Advertisement(data: data, response: [UInt8(name.count + 1), 0x09] + name)
    }
  }

  /// Connects; advertising pauses until the central disconnects.
  public func connect() throws(CentralError) {
    try change { (state) throws(CentralError) in
      guard state.isAdvertising, !state.isConnected else { throw .notAdvertised }
      state.isConnected = true
      Self.note(.connected, &state)
    }
  }

  public func disconnect() throws(CentralError) {
    try change { (state) throws(CentralError) in
      guard state.isConnected else { throw .notConnected }
      state.isConnected = false
      for index in state.characteristics.indices { state.characteristics[index].isSubscribed = false }
      state.notifications = []
      Self.note(.disconnected, &state)
    }
  }

  /// The services of the connected app.
  public func discover() throws(CentralError) -> [OfferedService] {
    try change { (state) throws(CentralError) in
      guard state.isConnected else { throw .notConnected }
      return state.services.enumerated().filter { $0.element.isOffered }.map { index, service in
        OfferedService(
          uuid: service.uuid,
          characteristics: state.characteristics.enumerated().filter { $0.element.service == index }.map {
            OfferedCharacteristic(
              number: $0.offset, uuid: $0.element.uuid, properties: $0.element.properties,
              sizeMax: $0.element.sizeMax)
          })
      }
    }
  }

  public func read(_ uuid: UUID128) throws(CentralError) -> [UInt8] {
    try change { (state) throws(CentralError) in
      let own = state.characteristics[try Self.find(uuid, state)]
      guard own.properties.contains(.read) else { throw .notPermitted }
      return own.value
    }
  }

  /// Writes a value, which the app receives as an event. Without a response, a dropped write is not reported.
  public func write(_ uuid: UUID128, _ bytes: [UInt8], withResponse: Bool = true) throws(CentralError) {
    try change { (state) throws(CentralError) in
      let index = try Self.find(uuid, state)
      let own = state.characteristics[index]
      guard own.properties.contains(withResponse ? .write : .writeWithoutResponse) else { throw .notPermitted }
      guard bytes.count <= own.sizeMax else { throw .tooLong }
      // Two slots are reserved for the disconnection and the next connection.
      guard state.events.count < Self.eventsMax - 2 else {
        if withResponse { throw .busy }
        return
      }
      state.characteristics[index].value = bytes
      Self.note(.written(characteristic: UInt8(index), bytes), &state)
    }
  }

  public func subscribe(_ uuid: UUID128, _ isOn: Bool = true) throws(CentralError) {
    try change { (state) throws(CentralError) in
      let index = try Self.find(uuid, state)
      guard !state.characteristics[index].properties.isDisjoint(with: [.notify, .indicate]) else {
        throw .notPermitted
      }
      state.characteristics[index].isSubscribed = isOn
    }
  }

  /// Removes and returns the notifications that the app has sent.
  public func takeNotifications() -> [Notification] {
    state.withLock { state in
      let notifications = state.notifications
      state.notifications = []
      return notifications
    }
  }

  /// Plays the advertisement of another device. Returns the number of apps that received it.
  public func advertiseNearby(_ nearby: Nearby) -> Int {
    let now = SystemClock.monotonic
    return state.withLock { state in
      var count = 0
      for (app, scan) in state.scans where scan.until > now && scan.heard.count < Self.queueMax {
        state.scans[app]?.heard.append(nearby)
        count += 1
      }
      return count
    }
  }

  private static func find(_ uuid: UUID128, _ state: State) throws(CentralError) -> Int {
    guard state.isConnected else { throw .notConnected }
    let index = state.characteristics.firstIndex { characteristic in
      characteristic.uuid == uuid && characteristic.service.map { state.services[$0].isOffered } == true
    }
    guard let index else { throw .noCharacteristic }
    return index
  }

  /// Queues an event; if the queue is full, the oldest one is dropped.
  private static func note(_ event: Event, _ state: inout State) {
    if state.events.count >= eventsMax { state.events.removeFirst() }
    state.events.append(event)
  }

  /// Changes the state, then wakes the app.
  private func change<Answer: Sendable>(
    _ body: (inout State) throws(CentralError) -> Answer
  ) throws(CentralError) -> Answer {
    let (answer, owner) = try state.withLock { (state) throws(CentralError) -> (Answer, DeviceUser?) in
      (try body(&state), state.owner)
    }
    owner?.signal()
    return answer
  }
}
