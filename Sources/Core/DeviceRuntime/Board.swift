import DeviceProtocol
import Flash

/// What a ``Device`` runs on: a microcontroller, a Linux machine or a simulation. No call may block, or call the device.
public protocol Board: AnyObject {
  var traits: BoardTraits { get }
  var flash: any Flash { get }
  var cryptography: any DeviceCryptography { get }
  var peripherals: Peripherals { get }
  /// Milliseconds since the reset.
  var now: UInt64 { get }
  var heap: HeapUse { get }
  var resetCause: ResetCause { get }

  /// Need not return. If it does, the device is not called again.
  func reset()
  /// Called by each ``Device/advance(now:)``.
  func feedWatchdog()
  func writeConsole(_ text: [UInt8])

  /// Begins to connect. Later, the board calls ``Device/linkOpened()`` or ``Device/linkClosed()``.
  func openLink(to server: ServerAddress)
  /// The board does not call ``Device/linkClosed()`` for this.
  func closeLink()
  /// Sends one datagram or message; on a serial line, bytes that are framed already. They may be lost.
  func send(_ bytes: [UInt8])
  /// Gives the board's network a fixed address, or with `nil` one from DHCP. It is called at the start and before the
  /// device reconnects, also if nothing has changed.
  func setAddress(_ fixed: FixedAddress?)
  /// Joins a Wi-Fi network, or with `nil` leaves it. It is called whenever ``setAddress(_:)`` is.
  func join(_ network: WiFiNetwork?)
}

extension Board {
  public func setAddress(_ fixed: FixedAddress?) {}
  public func join(_ network: WiFiNetwork?) {}
}

/// The constants of a board.
public struct BoardTraits: Sendable {
  /// Such as `mps2-an386` or `linux`.
  public var name: [UInt8]
  /// The target profile, such as `desktop_v1`.
  public var profile: [UInt8]
  /// See `Hello.deviceType`.
  public var deviceType: UInt8 = 0
  public var layout = FlashLayout.standard
  /// The longest frame that its links carry.
  public var frameSizeMax = 1200
  /// How much of the reports is kept while the server is away.
  public var reportBytesMax = 16 << 10
  public var automataMax = 4
  /// The size of one automaton as it is transferred.
  public var automatonBytesMax = 64 << 10
  /// The heap of the scripts of one automaton.
  public var scriptBytesMax = 64 << 10
  /// Instructions of all scripts in one tick of an automaton.
  public var tickInstructionsMax: Int64 = 200_000
  /// The longest time in milliseconds between two calls of ``Board/feedWatchdog()``; `nil` without a watchdog.
  public var watchdogInterval: UInt64?
  /// Whether the device repeats what is typed on its console, as a serial terminal expects.
  public var echoesConsole = true
  /// Whether the device has the driver of a LoRa radio, so that the setting `radio` applies.
  public var hasRadioDriver = false
  /// Whether the board has a network that no operating system manages, so that the settings `ip` and `ntp` apply.
  public var managesNetwork = false
  /// Whether that network is Wi-Fi, so that the settings `wifi.ssid` and `secret.wifi` apply.
  public var hasWiFi = false

  public init(name: [UInt8], profile: [UInt8]) {
    self.name = name
    self.profile = profile
  }
}

/// In bytes; zeros if the board cannot tell.
public struct HeapUse: Sendable {
  public var free: Int
  public var total: Int

  public init(free: Int, total: Int) {
    self.free = free
    self.total = total
  }
}

public enum ResetCause: UInt8, Sendable {
  case power, requested, watchdog, fault

  public var name: StaticString {
    switch self {
    case .power: "power"
    case .requested: "requested"
    case .watchdog: "watchdog"
    case .fault: "fault"
    }
  }
}
