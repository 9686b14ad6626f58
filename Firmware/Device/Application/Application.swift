import DataItems
import DeviceApps
import DeviceProtocol
import DeviceRuntime
import DeviceUpdates
import Flash
import Network
import Port
import Update

/// SMP requests that lwIP has delivered during `network_poll`.
private nonisolated(unsafe) var requests: [(address: UInt32, port: UInt16, bytes: [UInt8])] = []

@c public func management_received(_ address: UInt32, _ port: UInt16, _ bytes: UnsafePointer<UInt8>, _ count: Int) {
  requests.append((address, port, Array(UnsafeBufferPointer(start: bytes, count: count))))
}

/// The image in the primary slot: a device with all of its parts, and the loop that feeds it.
@main struct Application {
  static func main() {
    let hasNetwork = network_start()
    let board = Microcontroller(hasNetwork: hasNetwork)
    guard let device = try? Device(board: board), let updates = try? FirmwareUpdates(device) else {
      board.writeConsole(.text("the flash cannot be read\n"))
      // As a fault, after which the bootloader listens for recovery.
      fatalError()
    }
    let management = SMPServer(device, updates)
    device.add(AutomataPart(device))
    device.add(AppsPart(device, allocate: { malloc($0) }))
    device.add(updates)
    device.add(management)
    device.add(BoardPart())
    device.start()
    if let crash = BoardPart.lastCrash { device.event("crash", crash) }

    var isListening = false
    while true {
      if let bytes = SerialLine.console.read() {
        let (text, answer) = management.receive(console: bytes)
        SerialLine.console.write(answer)
        device.receive(console: text)
      }
      var deadline = UInt64.max
      if hasNetwork {
        if isListening != (device.setting("smp.udp")?.spells("on") ?? false) {
          isListening.toggle()
          management_listen(isListening ? SMPServer.port : 0)
        }
        deadline = board.now + UInt64(network_poll())
      }
      while !requests.isEmpty {
        let (address, port, bytes) = requests.removeFirst()
        if let answer = management.answer(datagram: bytes) { management_send(address, port, answer, answer.count) }
      }
      board.link.poll(device)
      deadline = min(deadline, device.advance(now: board.now))
      if !board.link.isDue { port_sleep(deadline) }
    }
  }
}
