/// A Bluetooth LE host for any controller from version 4.0 on. It is a peripheral with one connection, and can also scan.
///
/// The owner calls ``advance(now:)`` when bytes have arrived and at the deadline. Times are in milliseconds. A controller that
/// fails is reset, and the services and the advertisement outlast that.
public final class BluetoothHost {
  public enum Event {
    case connected
    /// The connection is now encrypted with the key of a bond.
    case secured
    case disconnected
    case paired(BluetoothAddress)
    case pairingFailed(BluetoothAddress, reason: StaticString)
    case heard(AdvertisingReport)
  }

  /// Why the controller cannot be used.
  public enum Fault: Equatable {
    case missing, silent, garbled, hardwareError
    /// The controller has lost its state, probably by a reset of its own.
    case restarted
    case refused(opcode: Int, status: UInt8)

    public var reason: StaticString {
      switch self {
      case .missing: "the Bluetooth controller cannot be opened"
      case .silent: "the Bluetooth controller does not answer"
      case .garbled: "the Bluetooth controller sends bytes that are not HCI packets"
      case .hardwareError: "the Bluetooth controller has reported a hardware error"
      case .restarted: "the Bluetooth controller has restarted"
      case .refused: "the Bluetooth controller has refused a command"
      }
    }
  }

  public static var hidService: BluetoothUUID { BluetoothUUID(0x1812) }
  public static var pairingWindow: UInt64 { 120_000 }
  /// The appearance of a generic HID.
  static var hidAppearance: [UInt8] { wire(0x03C0) }
  private static var accessService: BluetoothUUID { BluetoothUUID(0x1800) }
  private static var attributeService: BluetoothUUID { BluetoothUUID(0x1801) }
  private static var restartDelay: UInt64 { 2000 }
  private static var probeInterval: UInt64 { 10_000 }
  /// A late answer is awaited for up to ``queueTimeMax``, unless no byte arrives for ``silenceMax``.
  private static var silenceMax: UInt64 { 1000 }
  private static var queueTimeMax: UInt64 { 20_000 }
  /// ``hasRoom`` is false from this many bytes on.
  private static var notificationBytesMax: Int { 1024 }
  private static var commandsMax: Int { 32 }

  public let address: BluetoothAddress
  /// The name of the device.
  public var name: [UInt8] = [] { didSet { if name != oldValue { update() } } }
  /// The service that is advertised unless an app advertises one.
  public var advertisedService: BluetoothUUID?
  /// What an app advertises. Without it, the device advertises only while it has a bond or pairing is open.
  public var appAdvertisement: (name: [UInt8]?, service: BluetoothUUID?)? { didSet { update() } }
  public var isScanning = false { didSet { update() } }
  /// The last fault, until the controller works again.
  public private(set) var fault: Fault?
  /// Whether the controller has been set up.
  public private(set) var isReady = false

  let table = AttributeTable()
  let functions: PairingFunctions
  let store: any BondStore
  private(set) var now: UInt64 = 0
  /// The passkey with which one peer may pair.
  private(set) var passkey: UInt32?

  private let transport: any HCITransport
  private var controller: Controller?
  private var connection: PeerConnection?
  private var observers: [(Event) -> Void] = []
  private var restartAt: UInt64 = 0
  private var probeAt: UInt64 = 0
  private var lastReadAt: UInt64 = 0
  private var passkeyExpiry: UInt64 = 0
  /// What the controller was last told.
  private var advertised: Advertisement?
  private var controllerScans = false
  /// The bonded peers that know the present services. The others are told on their next connection that these have changed.
  private var informedPeers: [BluetoothAddress] = []
  private var hasOpenServices = false
  private var offersHID = false
  private let deviceName = GATTCharacteristic(BluetoothUUID(0x2A00), .read)
  private let appearance = GATTCharacteristic(BluetoothUUID(0x2A01), .read)
  private let serviceChanged = GATTCharacteristic(BluetoothUUID(0x2A05), .indicate)

  /// - Parameter address: a static random address.
  public init(
    transport: any HCITransport, cryptography: any BluetoothCryptography, address: BluetoothAddress,
    store: any BondStore
  ) {
    self.transport = transport
    self.address = address
    self.store = store
    functions = PairingFunctions(cryptography: cryptography)
    table.add(GATTService(Self.accessService, needsBond: false, [deviceName, appearance]))
    table.add(GATTService(Self.attributeService, needsBond: false, [serviceChanged]))
    update()
  }

  public func observe(_ observer: @escaping (Event) -> Void) { observers.append(observer) }

  func emit(_ event: Event) { for observer in observers { observer(event) } }

  // MARK: Services

  public func add(_ service: GATTService) {
    servicesChanged(table.add(service))
  }

  /// Whether a service with that UUID could pose as one of the device's own, and so is not for an app.
  public func isReserved(_ uuid: BluetoothUUID) -> Bool {
    if uuid.isStandardService { return uuid == Self.hidService || isBuiltIn(uuid) }
    return table.attributes.contains { $0.service.uuid == uuid && $0.service.needsBond }
  }

  private func isBuiltIn(_ uuid: BluetoothUUID) -> Bool { uuid == Self.accessService || uuid == Self.attributeService }

  public func remove(_ service: GATTService) {
    connection?.server?.forget(service)
    guard let handles = table.remove(service) else { return }
    servicesChanged(handles)
  }

  private func servicesChanged(_ handles: ClosedRange<Int>) {
    offersHID = table.attributes.contains { $0.service.uuid == Self.hidService }
    hasOpenServices = table.attributes.contains { !$0.service.needsBond && !isBuiltIn($0.service.uuid) }
    let informedPeer = isBonded ? peer : nil
    informedPeers.removeAll { $0 != informedPeer }
    notify(serviceChanged, wire(handles.lowerBound) + wire(handles.upperBound))
    update()
  }

  /// The longest value that a notification can carry on this connection.
  public var notificationSize: Int { (connection?.server?.mtu ?? 23) - 3 }

  /// Whether the peer has kept up with the notifications. A sender that ignores this can cause a disconnection.
  public var hasRoom: Bool {
    (controller?.queuedBytes ?? 0) < Self.notificationBytesMax && (connection?.server?.indications.count ?? 0) < 8
  }

  public func isSubscribed(to characteristic: GATTCharacteristic) -> Bool {
    connection?.server?.isSubscribed(to: characteristic) ?? false
  }

  /// Sends a notification or an indication if the peer has subscribed. It is cut to ``notificationSize``.
  public func notify(_ characteristic: GATTCharacteristic, _ value: [UInt8]) {
    connection?.server?.notify(characteristic, value)
  }

  // MARK: Peers

  /// The address of the connected peer, which is its identity once it is bonded.
  public var peer: BluetoothAddress? { isBonded ? connection?.bond?.address : connection?.address }
  public var isBonded: Bool { connection?.isBonded ?? false }
  public var isAdvertising: Bool { advertised != nil }
  var welcomesStrangers: Bool { passkey != nil || hasOpenServices }

  /// Allows one attempt to pair within ``pairingWindow``, and returns its passkey of six digits.
  public func openPairing(now: UInt64) -> UInt32 {
    let random = functions.cryptography.random(8).reduce(0 as UInt64) { $0 << 8 | UInt64($1) }
    let passkey = UInt32(random % 1_000_000)
    self.passkey = passkey
    passkeyExpiry = now + Self.pairingWindow
    update()
    return passkey
  }

  func closePairing() { passkey = nil }

  /// Disconnects a peer whose bond has been deleted from the store.
  public func forgetPeer(_ address: BluetoothAddress) {
    if connection?.bond?.address == address { connection?.end(.userRequest) }
    informedPeers.removeAll { $0 == address }
    update()
  }

  func peerHasProved(_ bond: Bond, knowsServices: Bool) {
    if !informedPeers.contains(bond.address) {
      informedPeers.append(bond.address)
      if !knowsServices { notify(serviceChanged, wire(1) + wire(0xFFFF)) }
    }
    emit(.secured)
  }

  // MARK: The loop

  /// Handles what has arrived and what is due, and returns when to be called again at the latest.
  public func advance(now: UInt64) -> UInt64 {
    self.now = now
    if now >= passkeyExpiry { closePairing() }
    if controller == nil, now >= restartAt { start() }
    let hasRead = controller?.read() ?? false
    while let input = controller?.nextInput() { handle(input) }
    if isReady, now >= probeAt { probe() }
    update()
    let peerDeadline = connection?.advance(now: now) ?? .max
    guard let controller else { return restartAt }
    controller.flush()
    // The answer may be queued behind data, so a controller that is still sending gets more time.
    if hasRead { lastReadAt = now }
    let answerDeadline = controller.deadline(now: now)
    let commandDeadline =
      answerDeadline.map { min(max($0, lastReadAt + Self.silenceMax), $0 + Self.queueTimeMax) } ?? .max
    if now >= commandDeadline || controller.commandCount > Self.commandsMax {
      fail(.silent)
      return restartAt
    }
    if hasRead { return now }
    if controller.hasUnsentBytes { return now + 2 }
    return min(commandDeadline, peerDeadline, isReady ? probeAt : .max, passkey == nil ? .max : passkeyExpiry)
  }

  /// Resets the controller, which ends the connection and the advertisement, and closes the transport. It releases the
  /// services and the observers, which refer to the host.
  public func shutDown() {
    observers = []
    table.removeAll()
    controller?.send(Command(.reset))
    stop()
    restartAt = .max
  }

  /// Closes the transport, and opens it again with the next ``advance(now:)``.
  public func restart() {
    stop()
    restartAt = 0
  }

  private func start() {
    guard transport.open() else { return fail(.missing) }
    controller = Controller(transport)
    // These are Disconnection Complete, Encryption Change, Hardware Error, Encryption Key Refresh Complete and LE Meta.
    let eventMask: [UInt8] = [0x90, 0x80, 0, 0, 0, 0x80, 0, 0x20]
    controller?.send(Command(.reset))
    controller?.send(Command(.setEventMask, eventMask))
    controller?.send(Command(.setRandomAddress, address.bytes))
    controller?.send(Command(.readBufferSize))
  }

  private func stop() {
    transport.close()
    controller = nil
    isReady = false
    advertised = nil
    controllerScans = false
    if connection.take() != nil { emit(.disconnected) }
  }

  private func fail(_ fault: Fault) {
    self.fault = fault
    restartAt = now + Self.restartDelay
    stop()
  }

  /// Sends a command that shows whether the controller still answers and has kept its state.
  private func probe() {
    probeAt = now + Self.probeInterval
    guard let controller, controller.isIdle else { return }
    if let connection {
      controller.send(Command(.readRSSI, wire(connection.handle), mayFail: true))
    } else if advertised != nil {
      // After a reset, the controller refuses to advertise because it has no random address.
      stopAdvertising()
    } else {
      controller.send(Command(.readLocalVersion))
    }
  }

  /// Brings the controller's advertising and scanning into line with what is wanted.
  private func update() {
    deviceName.value = appAdvertisement?.name ?? name
    appearance.value = offersHID ? Self.hidAppearance : wire(0)
    guard isReady, let controller, controller.isIdle else { return }
    let isWanted = connection == nil && (appAdvertisement != nil || passkey != nil || !store.bonds.isEmpty)
    let service = appAdvertisement?.service ?? advertisedService
    let wanted = isWanted ? Advertisement(name: deviceName.value, service: service, offersHID: offersHID) : nil
    if wanted != advertised {
      if advertised != nil { stopAdvertising() }
      for command in wanted?.commands ?? [] { controller.send(command) }
      advertised = wanted
    }
    guard isScanning != controllerScans else { return }
    controllerScans = isScanning
    // The scan is passive, and listens for 30 ms in every 60 ms. Some controllers cannot scan during a connection.
    if isScanning {
      controller.send(Command(.setScanParameters, joined([0], wire(96), wire(48), [1, 0]), mayFail: true))
    }
    controller.send(Command(.enableScanning, [isScanning ? 1 : 0, 0], mayFail: true))
  }

  private func stopAdvertising() {
    controller?.send(Command(.enableAdvertising, [0], mayFail: true))
    advertised = nil
  }

  // MARK: Packets from the controller (Bluetooth Core, volume 4, part E, 7.7)

  private enum EventCode: UInt8 {
    case disconnectionComplete = 0x05
    case encryptionChange = 0x08
    case hardwareError = 0x10
    case keyRefreshComplete = 0x30
    case lowEnergy = 0x3E
  }

  private enum LowEnergyEventCode: UInt8 {
    case connectionComplete = 0x01
    case advertisingReport = 0x02
    case keyRequest = 0x05
  }

  private func handle(_ input: Controller.Input) {
    switch input {
    case .garbage: fail(.garbled)
    case .completed(let command, let status, let result): handleCompletion(of: command, status: status, result)
    case .event(let code, let body): handleEvent(EventCode(rawValue: code), body)
    case .data(let handle, let isFirst, let fragment):
      if handle == connection?.handle { connection?.receive(fragment: fragment, isFirst: isFirst) }
    }
  }

  private func handleCompletion(of command: Command, status: UInt8, _ result: [UInt8]) {
    let unknownConnection: UInt8 = 0x02
    // A central may connect while the commands for advertising are on their way.
    let isOvertaken = connection != nil && command.opcode.rawValue >= Command.Opcode.setAdvertisingParameters.rawValue
    if command.opcode == .readRSSI, status == unknownConnection, connection != nil { return fail(.restarted) }
    guard status == 0 || command.mayFail || isOvertaken else {
      return fail(.refused(opcode: command.opcode.rawValue, status: status))
    }
    switch command.opcode {
    case .readBufferSize:
      guard result.count >= 3 else { return fail(.garbled) }
      // A controller without buffers for LE shares those of classic Bluetooth.
      guard result.number(at: 0) > 0 else { return controller?.send(Command(.readSharedBufferSize)) ?? () }
      finishSetUp(bufferSize: result.number(at: 0), count: Int(result[2]))
    case .readSharedBufferSize:
      guard result.count >= 7 else { return fail(.garbled) }
      finishSetUp(bufferSize: result.number(at: 0), count: result.number(at: 3))
    default: break
    }
  }

  private func finishSetUp(bufferSize: Int, count: Int) {
    guard bufferSize > 0, count > 0 else { return fail(.garbled) }
    // More packets on their way would only take the host's memory.
    controller?.setBuffers(size: bufferSize, count: min(count, 16))
    isReady = true
    fault = nil
    probeAt = now + Self.probeInterval
  }

  private func handleEvent(_ code: EventCode?, _ body: [UInt8]) {
    if code == .hardwareError { return fail(.hardwareError) }
    guard isReady, body.count >= 3 else { return }
    if code == .lowEnergy { return handleLowEnergyEvent(body) }
    guard let connection, body.number(at: 1) == connection.handle else { return }
    let hasSucceeded = body[0] == 0
    switch code {
    case .disconnectionComplete where hasSucceeded:
      // A peer that has not confirmed an indication may have missed a change of the services.
      if connection.server?.indications.isEmpty == false { informedPeers.removeAll { $0 == connection.bond?.address } }
      controller?.dropFrames()
      self.connection = nil
      emit(.disconnected)
    case .encryptionChange where body.count >= 4: connection.encryptionChanged(isOn: hasSucceeded && body[3] != 0)
    case .keyRefreshComplete: connection.encryptionChanged(isOn: hasSucceeded)
    default: break
    }
  }

  private func handleLowEnergyEvent(_ body: [UInt8]) {
    switch LowEnergyEventCode(rawValue: body[0]) {
    case .connectionComplete where body.count >= 12 && body[1] == 0:
      guard let controller else { return }
      let handle = body.number(at: 2)
      guard connection == nil else {
        let reason = PeerConnection.EndReason.lowResources.rawValue
        return controller.send(Command(.disconnect, wire(handle) + [reason], mayFail: true))
      }
      // The controller has stopped advertising, but a command that starts it again may be on its way.
      stopAdvertising()
      connection = PeerConnection(
        handle: handle, address: BluetoothAddress(in: body, at: 5), host: self, controller: controller)
      emit(.connected)
    case .advertisingReport where isScanning: for report in AdvertisingReport.all(in: body) { emit(.heard(report)) }
    case .keyRequest where body.count >= 13 && body.number(at: 1) == connection?.handle:
      connection?.provideKey(isLegacy: body.part(from: 3, count: 10) != .zeros(10))
    default: break
    }
  }
}
