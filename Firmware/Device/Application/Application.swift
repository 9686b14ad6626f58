import DataItems
import DeviceApps
import DeviceHTTP
import DeviceProtocol
import DeviceRuntime
import DeviceUpdates
import Flash
import Network
import Port
import Update

#if HAS_HID || HAS_BLUETOOTH
  import DeviceHID
#endif
#if HAS_BLUETOOTH
  import DeviceRadios
#endif

/// SMP requests that lwIP has delivered during `network_poll`.
private nonisolated(unsafe) var requests: [(address: UInt32, port: UInt16, bytes: [UInt8])] = []

@c public func management_received(_ address: UInt32, _ port: UInt16, _ bytes: UnsafePointer<UInt8>, _ count: Int) {
  requests.append((address, port, Array(UnsafeBufferPointer(start: bytes, count: count))))
}

/// The image in the primary slot: a device with the parts that it was built with, and the loop that feeds it.
@main struct Application {
  static func main() {
    let hasNetwork = network_start()
    let board = Microcontroller(hasNetwork: hasNetwork)
    guard let device = try? Device(board: board) else { halt(board, "the flash cannot be read\n") }
    let updates = board.traits.layout.hasSlots ? try? FirmwareUpdates(device) : nil
    if updates == nil, board.traits.layout.hasSlots { halt(board, "the flash has no readable image or boot record\n") }
    FactorySettings(board.flash, board.traits.layout)?.apply(to: device) { BoardCryptography.shared.provision($0) }
    let sockets = hasNetwork ? PortSockets() : Sockets()
    #if HAS_APPS
      var limits = AppLimits()
      limits.reserveBytes = min(limits.reserveBytes, port_heap_size() / 4)
      let appsPart = AppsPart(
        device, limits: limits, sockets: sockets, modules: AppFlash.files, allocate: { malloc($0) })
      let apps: (any AppInstaller)? = appsPart
    #else
      let apps: (any AppInstaller)? = nil
    #endif
    let management = updates.map { SMPServer(device, $0) }
    #if HAS_AUTOMATA
      device.add(AutomataPart(device))
    #endif
    // Before the apps, so that none of them can take its port and be sent the token.
    device.add(UploadServer(device, sockets: sockets, apps: apps, updates: updates))
    device.add(TimeClient(device, sockets: sockets))
    if let apps { device.add(apps) }
    #if HAS_RADIO
      addRadio(to: device, for: appsPart)
    #endif
    if let updates { device.add(updates) }
    if let management { device.add(management) }
    #if HAS_WIFI
      device.add(WiFi.shared.part(for: device))
    #endif
    #if HAS_APPS && (HAS_HID || HAS_BLUETOOTH)
      let hid = HIDPart(device, apps: appsPart)
      device.add(hid)
    #endif
    #if HAS_HID
      hid.usb = USBHID.shared
    #endif
    #if HAS_BLUETOOTH && HAS_APPS
      addBluetooth(to: device, updates: updates).offer(to: appsPart, hid: hid)
    #elseif HAS_BLUETOOTH
      addBluetooth(to: device, updates: updates)
    #endif
    device.add(BoardPart(device))
    device.start()
    if let crash = BoardPart.lastCrash { device.event("crash", crash) }

    var isListening = false
    while true {
      if let bytes = board.link.readConsole() {
        let (text, answer) = management?.receive(console: bytes) ?? (bytes, [])
        SerialLine.console.write(answer)
        device.receive(console: text)
      }
      var deadline = UInt64.max
      if hasNetwork {
        if management != nil, isListening != (device.setting("smp.udp")?.spells("on") ?? false) {
          isListening.toggle()
          management_listen(isListening ? SMPServer.port : 0)
        }
        // lwIP's timers may begin during this turn.
        deadline = board.now + UInt64(min(network_poll(), 250))
      }
      while !requests.isEmpty {
        let (address, port, bytes) = requests.removeFirst()
        if let answer = management?.answer(datagram: bytes) { management_send(address, port, answer, answer.count) }
      }
      board.link.poll(device)
      deadline = min(deadline, device.advance(now: board.now))
      if !board.link.isDue, !hasSlept { port_sleep(deadline) }
      hasSlept = false
    }
  }

  /// As a fault, after which the bootloader listens for recovery.
  private static func halt(_ board: Microcontroller, _ reason: StaticString) -> Never {
    board.writeConsole(.text(reason))
    fatalError()
  }
}
