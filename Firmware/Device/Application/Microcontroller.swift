import DataItems
import DeviceProtocol
import DeviceRuntime
import Flash
import Network
import Port

/// The port, as a device needs it.
final class Microcontroller: Board {
  let traits: BoardTraits
  let flash: any Flash = BoardFlash()
  let peripherals: Peripherals = PortPeripherals()
  let link: ServerLink
  private var fixedAddress: FixedAddress?

  init(hasNetwork: Bool) {
    // The profile of Aetherium Automata for a Cortex-M with scripts.
    var traits = BoardTraits(name: [UInt8](terminated: port_name()), profile: .text("mcxn947_lua_v1"))
    if port_watchdog_interval() > 0 { traits.watchdogInterval = UInt64(port_watchdog_interval() / 4) }
    traits.layout = .ofPort
    #if HAS_RADIO
      traits.hasRadioDriver = true
    #endif
    traits.managesNetwork = hasNetwork
    #if HAS_WIFI
      traits.hasWiFi = true
    #endif
    // A full heap resets the board, so no single automaton may come close to that.
    traits.scriptBytesMax = min(traits.scriptBytesMax, port_heap_size() / 8)
    traits.automatonBytesMax = min(traits.automatonBytesMax, port_heap_size() / 12)
    traits.reportBytesMax = min(traits.reportBytesMax, port_heap_size() / 24)
    self.traits = traits
    link = ServerLink(hasNetwork: hasNetwork)
  }

  var cryptography: any DeviceCryptography { BoardCryptography.shared }
  var now: UInt64 { port_milliseconds() }
  var heap: HeapUse { HeapUse(free: port_heap_size() - heap_used(), total: port_heap_size()) }

  var resetCause: ResetCause {
    switch Int(port_last_reset().cause) {
    case RESET_REQUESTED: .requested
    case RESET_WATCHDOG: .watchdog
    case RESET_FAULT: .fault
    default: .power
    }
  }

  func reset() {
    #if HAS_WIFI
      WiFi.shared.flush()
    #endif
    port_reset()
  }

  func feedWatchdog() { port_feed_watchdog() }
  func writeConsole(_ text: [UInt8]) { SerialLine.console.print(text) }
  func openLink(to server: ServerAddress) { link.open(server) }
  func closeLink() { link.close() }
  func send(_ bytes: [UInt8]) { link.send(bytes) }

  func setAddress(_ fixed: FixedAddress?) {
    guard traits.managesNetwork, fixed != fixedAddress else { return }
    fixedAddress = fixed
    if !network_set_address(fixed?.address ?? 0, fixed?.mask ?? 0, fixed?.gateway ?? 0, fixed?.nameServer ?? 0) {
      writeConsole(.text("the network cannot change its address\n"))
    }
  }

  #if HAS_WIFI
    func join(_ network: WiFiNetwork?) { WiFi.shared.join(network) }
  #endif
}

extension [UInt8] {
  init(terminated text: UnsafePointer<CChar>) {
    self = []
    while text[count] != 0 { append(UInt8(truncatingIfNeeded: text[count])) }
  }

  var terminated: [CChar] { (self + [0]).map { CChar(truncatingIfNeeded: $0) } }
}
