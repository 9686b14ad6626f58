import Bluetooth
import DataItems
import DeviceApps
import DeviceHID
import DeviceProtocol
import DeviceRuntime

/// A device's Bluetooth controller: it runs the host, reports its faults, and has the shell commands for pairing.
public final class BluetoothPart: DevicePart {
  /// The default of Zephyr's `hci_uart`.
  public static var defaultBaud: UInt32 { 1_000_000 }
  private static var addressName: [UInt8] { .text("sys.bluetooth") }

  public let host: BluetoothHost
  private let device: Device
  private let store: StoredBonds
  private var baud: UInt32
  private var loggedFault: BluetoothHost.Fault?
  private var nextWarningAt: UInt64 = 0

  public init(_ device: Device, transport: any HCITransport, cryptography: any BluetoothCryptography) {
    self.device = device
    store = StoredBonds(device)
    baud = Self.baud(of: device)
    host = BluetoothHost(
      transport: transport, cryptography: cryptography, address: Self.address(of: device), store: store)
    host.observe { [self] in report($0) }
  }

  /// Gives apps the functions `ble_*`, and HID over Bluetooth.
  public func offer(to apps: AppsPart, hid: HIDPart) {
    hid.bluetooth = BluetoothHID(host)
    device.add(AppBluetoothPart(device, apps: apps, host: host))
  }

  /// Returns the speed of the controller's UART.
  public static func baud(of device: Device) -> UInt32 {
    device.setting("bluetooth.baud")?.decimal.flatMap { UInt32(exactly: $0) } ?? defaultBaud
  }

  /// Returns the device's static random address, which it chooses once. Many controllers have no address of their own.
  private static func address(of device: Device) -> BluetoothAddress {
    if let bytes = device.kept(addressName), bytes.count == 6 { return BluetoothAddress(isRandom: true, bytes: bytes) }
    var bytes = device.board.cryptography.random(6)
    bytes[5] |= 0xC0
    if !device.keep(addressName, bytes) {
      device.log(.warning, source: .text("bluetooth"), .text("the address cannot be written to flash"))
    }
    return BluetoothAddress(isRandom: true, bytes: bytes)
  }

  private func report(_ event: BluetoothHost.Event) {
    if case .paired(let peer) = event { device.event("bluetoothPaired", .text("% has paired", peer.text)) }
    // Anyone in range can cause failures, so they must not flood the log.
    guard case .pairingFailed(let peer, let reason) = event, device.now >= nextWarningAt else { return }
    nextWarningAt = device.now + 1000
    device.log(.warning, source: .text("bluetooth"), .text("% has not paired: %", peer.text, .text(reason)))
  }

  // MARK: DevicePart

  public var problems: [[UInt8]] {
    guard let fault = host.fault else { return [] }
    var text = [UInt8].text(fault.reason)
    if case .refused(let opcode, let status) = fault {
      text.add(": opcode 0x")
      text.add(hex: [UInt8(opcode >> 8), UInt8(opcode & 0xFF)])
      text.add(", status 0x")
      text.add(hex: [status])
    }
    return [text]
  }

  public var usage: [StaticString] { ["bluetooth status|pair", "bluetooth forget ADDRESS"] }

  public func handle(_ operation: DeviceOperation, _ arguments: DataItem, reply: @escaping (Outcome) -> Void) -> Bool {
    false
  }

  public func advance(now: UInt64) -> UInt64? {
    if baud != Self.baud(of: device) {
      baud = Self.baud(of: device)
      host.restart()
    }
    host.name = device.name
    // An earlier part may have taken long, and that time must not count against the controller.
    let deadline = host.advance(now: device.board.now)
    if host.fault != loggedFault {
      loggedFault = host.fault
      for problem in problems { device.log(.warning, source: .text("bluetooth"), problem) }
    }
    return deadline
  }

  public func shell(_ words: [[UInt8]], output: inout [UInt8]) -> Int32? {
    guard words[0].spells("bluetooth") else { return nil }
    if words.count == 2, words[1].spells("status") { return showStatus(&output) }
    if words.count == 2, words[1].spells("pair") { return pair(&output) }
    if words.count == 3, words[1].spells("forget") { return forget(words[2], &output) }
    return Shell.misused
  }

  private func showStatus(_ output: inout [UInt8]) -> Int32 {
    output += .text("address: %\n", host.address.text)
    if let peer = host.peer {
      output += .text("state: connected to % (%)\n", peer.text, .text(host.isBonded ? "bonded" : "not bonded"))
    } else {
      let state: StaticString = host.isAdvertising ? "advertising" : host.isReady ? "idle" : "starting"
      output += .text("state: %\n", problems.first ?? .text(state))
    }
    for bond in store.bonds { output += .text("bond: %\n", bond.address.text) }
    return 0
  }

  private func pair(_ output: inout [UInt8]) -> Int32 {
    if let problem = problems.first { return fail(problem, &output) }
    guard store.bonds.count < StoredBonds.countMax else {
      return fail(
        .text("the device has % bonds; remove one with: bluetooth forget ADDRESS", .digits(store.bonds.count)), &output)
    }
    let passkey = host.openPairing(now: device.board.now)
    // The extra digit keeps the leading zeros.
    let digits = Array([UInt8].digits(1_000_000 + passkey).dropFirst())
    output += .text("address: %\npasskey: %\n", host.address.text, digits)
    output += .text("one peer can pair within % s\n", .digits(BluetoothHost.pairingWindow / 1000))
    return 0
  }

  private func forget(_ text: [UInt8], _ output: inout [UInt8]) -> Int32 {
    guard let bond = store.bonds.first(where: { $0.address.text.lowercased == text.lowercased }) else {
      return fail(.text("no bond has the address %; list them with: bluetooth status", text), &output)
    }
    guard store.delete(bond.address) else { return fail(.text("the bond cannot be deleted from flash"), &output) }
    host.forgetPeer(bond.address)
    return 0
  }

  private func fail(_ reason: [UInt8], _ output: inout [UInt8]) -> Int32 {
    output += reason + [10]
    return 1
  }
}
