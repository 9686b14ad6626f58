import DataItems
import DeviceApps
import DeviceProtocol
import DeviceRuntime

/// The host functions `hid_*`: a keyboard, a mouse and a gamepad that belong to the first app that sets them up.
///
/// A function that sends returns once the transport has taken all its reports, so no key is lost when the app exits.
public final class HIDPart: DevicePart {
  /// What the owner has set up.
  private struct Setup {
    /// The name of the app.
    let owner: [UInt8]
    /// 0 stands for none, 1 for Bluetooth, 2 for USB, and 3 for the simulation of a node.
    var transportNumber: Int32 = 0
    var deviceTypes: Int32 = 7
    var isEnabled = false
    var actions: [(name: [UInt8], steps: [HIDControls.Step])] = []
    /// Whether the owner is in a call that waits for its reports to be sent.
    var isSending = false
    /// Why those reports were dropped.
    var failure: Errno?
  }

  private static var actionsMax: Int { 16 }
  /// Reports are dropped if the computer takes none for this long.
  private static var stallTimeout: UInt64 { 5000 }

  public var usb: (any HIDTransport)?
  public var bluetooth: (any HIDTransport)?

  private let device: Device
  private var setup: Setup?
  /// The transport in use. It stays after HID is disabled, until everything has been released.
  private var transport: (any HIDTransport)?
  private var controls = HIDControls()
  /// The reports whose last delivery has left something pressed.
  private var pressed: [HIDReport] = []
  private var progressAt: UInt64 = 0
  private var outputs: [[UInt8]] = []

  public init(_ device: Device, apps: AppsPart) {
    self.device = device
    apps.providers.append(self)
  }

  public func handle(_ operation: DeviceOperation, _ arguments: DataItem, reply: @escaping (Outcome) -> Void) -> Bool {
    false
  }

  public func advance(now: UInt64) -> UInt64? {
    guard flush() else { return nil }
    return now + (device.board.now - progressAt < 100 ? 1 : 50)
  }

  // MARK: Sending

  /// Passes reports to the transport, and returns whether any are left.
  private func flush() -> Bool {
    guard let transport else { return false }
    if !pressed.isEmpty, !isConnected { dropReports(because: .notConnected, releasing: false) }
    while let bytes = controls.nextReport(), let report = HIDReport(rawValue: bytes[0]) {
      guard transport.isReceived(report) else {
        dropReports(because: .notConnected, releasing: false)
        break
      }
      guard transport.send(bytes) else { return waitForComputer() }
      controls.removeReport()
      progressAt = device.board.now
      pressed.removeAll { $0 == report }
      if bytes != report.released { pressed.append(report) }
    }
    if setup?.isEnabled != true { self.transport.take()?.setEnabled(false) }
    return false
  }

  /// Drops the reports if the computer has stalled, and returns whether any are left.
  private func waitForComputer() -> Bool {
    guard device.board.now - progressAt >= Self.stallTimeout else { return true }
    guard setup?.isEnabled == true else {
      dropReports(because: .tryAgain, releasing: false)
      return flush()
    }
    dropReports(because: .tryAgain, releasing: true)
    return controls.nextReport() != nil
  }

  /// - Parameter releasing: whether the computer must still be told that nothing is pressed.
  private func dropReports(because failure: Errno, releasing: Bool) {
    if setup?.isSending == true { setup?.failure = failure }
    controls = HIDControls()
    if !releasing { pressed = [] }
    for report in pressed { controls.queue(report.released) }
  }

  private func awaitSending(_ call: AppCall) throws(Errno) -> Int32 {
    setup?.isSending = true
    if flush(), setup?.failure == nil { try call.wait(timeout: -1, polling: 2) }
    setup?.isSending = false
    guard let failure = setup?.failure.take() else { return 0 }
    if failure == .tryAgain { call.warn(.text("the computer does not read the HID reports")) }
    throw failure
  }

  private var isConnected: Bool {
    guard let transport else { return false }
    let types = setup?.isEnabled == true ? setup?.deviceTypes ?? 0 : 0
    return HIDReport.allCases.allSatisfy { $0.deviceType & types == 0 || transport.isReceived($0) }
  }

  /// Throws unless that report can be sent now.
  private func require(_ report: HIDReport) throws(Errno) {
    guard let setup, setup.isEnabled, isConnected else { throw .notConnected }
    guard report.deviceType & ~setup.deviceTypes == 0 else { throw .notSupported }
  }

  /// Queues the reports of a host function.
  private func queueReports(_ function: HIDFunction, _ call: AppCall) throws(Errno) {
    switch function {
    case .keyPress, .keyRelease, .keyReleaseAll, .setModifiers, .typeString:
      try require(.keyboard)
      try controls.useKeyboard(function, call)
    case .mouseMove, .mouseScroll, .mouseButtonPress, .mouseButtonRelease:
      try require(.mouse)
      try controls.useMouse(function, call)
    case .consumerSend:
      try require(.mediaKeys)
      controls.tapMediaKey(UInt16(try call.int(0, in: 1...HIDReport.mediaKeyMax)))
    case .sendRawReport:
      // A computer ignores a report that the descriptor does not declare.
      guard let report = UInt8(exactly: call.int(0)).flatMap({ HIDReport(rawValue: $0) }) else { throw .invalid }
      guard call.int(2) == report.size else { throw .messageSize }
      try require(report)
      controls.queue([report.rawValue] + Array(try call.buffer(1)))
    case .actionTrigger:
      let name = try call.text(0)
      guard let steps = setup?.actions.first(where: { $0.name == name })?.steps else { throw .notFound }
      for step in steps { try require(step.report) }
      for step in steps { controls.play(step) }
    default:
      try require(.gamepad)
      try controls.useGamepad(function, call)
    }
  }

  // MARK: Setting up

  private func configure(_ call: AppCall, transportNumber: Int32?, deviceTypes: Int32?) throws(Errno) {
    var changed = setup ?? Setup(owner: call.appName)
    guard changed.owner == call.appName, !changed.isEnabled else { throw .busy }
    changed.transportNumber = transportNumber ?? changed.transportNumber
    changed.deviceTypes = deviceTypes ?? changed.deviceTypes
    setup = changed
  }

  private func enable(_ call: AppCall, transportNumber: Int32) throws(Errno) {
    // The keys of the previous use are still being released.
    if flush() { try call.wait(timeout: -1, polling: 2) }
    let chosen = transportNumber == 1 ? bluetooth : transportNumber == 2 ? usb : nil
    guard let chosen else {
      let names: [StaticString] = ["no transport", "Bluetooth", "USB", "the simulated transport"]
      call.warn(.text("this device has no HID over %", .text(names[Int(transportNumber)])))
      throw .noDevice
    }
    if let problem = chosen.problem {
      call.warn(.text(problem))
      throw .noDevice
    }
    chosen.setEnabled(true)
    transport = chosen
    outputs = []
    setup?.isEnabled = true
  }

  private func disable() {
    guard setup?.isEnabled == true else { return }
    dropReports(because: .notConnected, releasing: true)
    setup?.isEnabled = false
    progressAt = device.board.now
    _ = flush()
  }

  private func registerAction(_ call: AppCall) throws(Errno) {
    let name = try call.text(0)
    guard (1...15).contains(name.count) else { throw .invalid }
    let steps = try HIDControls.steps(in: call.buffer(1))
    let others = (setup?.actions ?? []).filter { $0.name != name }
    guard others.count < Self.actionsMax else { throw .noSpace }
    setup?.actions = others + [(name, steps)]
  }
}

extension HIDPart: NativeProvider {
  public func number(ofFunction name: [UInt8], parameterCount: Int) -> UInt8? {
    HIDFunction(importName: name)?.rawValue
  }

  public func call(function number: UInt8, _ call: AppCall) throws(Errno) -> Int32 {
    guard let function = HIDFunction(rawValue: number) else { throw .notSupported }
    switch function {
    case .initialize: try configure(call, transportNumber: call.int(0, in: 0...3), deviceTypes: call.int(1, in: 1...7))
    case .setTransport: try configure(call, transportNumber: call.int(0, in: 0...3), deviceTypes: nil)
    case .setDeviceTypes: try configure(call, transportNumber: nil, deviceTypes: call.int(0, in: 1...7))
    case .isConnected: return setup?.owner == call.appName && setup?.isEnabled == true && isConnected ? 1 : 0
    default: return try performForOwner(function, call)
    }
    return 0
  }

  private func performForOwner(_ function: HIDFunction, _ call: AppCall) throws(Errno) -> Int32 {
    guard let setup else { throw .noDevice }
    guard setup.owner == call.appName else { throw .busy }
    // A call that waits is repeated with the same arguments.
    if setup.isSending { return try awaitSending(call) }
    switch function {
    case .enable: if !setup.isEnabled { try enable(call, transportNumber: setup.transportNumber) }
    case .disable: disable()
    case .actionRegister: try registerAction(call)
    case .fidoSend, .fidoReceive: throw .notSupported
    case .rawReceive:
      if let newest = transport?.takeOutput() { outputs = [newest] }
      return try call.answer(firstOf: &outputs)
    default:
      try queueReports(function, call)
      progressAt = device.board.now
      return try awaitSending(call)
    }
    return 0
  }

  public func appEnded(_ name: [UInt8]) {
    guard setup?.owner == name else { return }
    disable()
    setup = nil
  }
}
