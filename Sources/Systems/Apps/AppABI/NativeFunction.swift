import AppFormat

/// A function that a host offers to guests: a row of the table from which the host's imports, the argument checks, the
/// headers and bindings for guests, and the reference page are generated.
public struct NativeFunction: Sendable, Equatable {
  /// The import's module, such as "env".
  public var module: String
  public var name: String
  public var parameters: [NativeParameter]
  public var result: NativeResult
  /// Any one of these must be granted; empty: none is needed.
  public var capabilities: CapabilitySet
  /// The token bucket that a call takes from.
  public var rate: RateClass?
  public var family: NativeFamily
  public var support: NativeSupport
  /// What a guest gets when the rate limit is exhausted and an error code could be mistaken for a value; `nil`:
  /// −EAGAIN.
  public var limitedResult: Int32?
  /// What it does and returns, in one line for the documentation.
  public var summary: String

  /// The types of the WebAssembly function.
  public var types: [NativeType] { parameters.flatMap(\.kind.types) }

  /// What a guest gets instead of a result when the call is rejected with this Linux error number. Functions that
  /// return an address return 0; those of WASI have error numbers of their own.
  public func refusal(_ errno: Int32) -> Int32 {
    if family == .wasi { return WASIErrno.number(linux: errno) }
    return result == .address ? 0 : -errno
  }
}

/// A WebAssembly number type.
public enum NativeType: UInt8, Sendable, Equatable {
  case i32, i64
}

public struct NativeParameter: Sendable, Equatable {
  public var name: String
  public var kind: Kind
  /// Accepted lengths of buffers; checked before the address is.
  public var lengths: LengthLimit?

  public enum Kind: Sendable, Equatable {
    case int32
    case uint32
    case int64
    /// The address of a NUL-terminated string of at most ``NativeTable/textBytesMax`` bytes.
    case text
    /// Address and length of a buffer that the host reads.
    case bytes
    /// Address and length of a buffer that the host writes.
    case buffer
    /// Address of a buffer of this fixed size that the host reads.
    case input(Int32)
    /// Address of a buffer of this fixed size that the host writes.
    case output(Int32)
    /// Address of a buffer that the host writes, as long as the buffer parameter before it.
    case outputLike
    /// Address and length of memory that host and guest share until it is released.
    case shared

    public var types: [NativeType] {
      switch self {
      case .int32, .uint32, .text, .input, .output, .outputLike: [.i32]
      case .int64: [.i64]
      case .bytes, .buffer, .shared: [.i32, .i32]
      }
    }
  }
}

/// The accepted range of a buffer's length, and the error for any other length.
public struct LengthLimit: Sendable, Equatable {
  public var range: ClosedRange<UInt32>
  /// Positive.
  public var errno: Int32

  /// −EINVAL for others.
  static func valid(_ range: ClosedRange<UInt32>) -> LengthLimit { LengthLimit(range: range, errno: 22) }
  /// −EMSGSIZE for others.
  static func message(_ range: ClosedRange<UInt32>) -> LengthLimit { LengthLimit(range: range, errno: 90) }
}

public enum NativeResult: Sendable, Equatable {
  case nothing
  /// Zero or more, or a negative error number.
  case int32
  case int64
  /// An address in the guest's memory; 0: none.
  case address
}

/// Calls of one class share a token bucket, whose refill rate per second is also its capacity.
public enum RateClass: UInt8, Sendable, CaseIterable {
  case display, sensor, rf, network, storage, ipc, log

  /// The numbers of AkiraOS for calls that are refused above them. It does not limit the log, nor those that wait here:
  /// their limits only keep one app from using the node's devices and disk alone.
  public var callsPerSecond: Int {
    switch self {
    case .display, .sensor, .storage: 1000
    case .rf: 20
    case .network: 30
    case .ipc: 200
    case .log: 200
    }
  }

  /// Whether a call over the limit waits for a token, as with a slow device; otherwise it is refused. AkiraOS limits
  /// neither: its apps draw, measure and read files in loops that do not handle a refusal.
  public var waits: Bool { [.display, .sensor, .storage].contains(self) }

  public var name: String {
    switch self {
    case .display: "display"
    case .sensor: "sensor"
    case .rf: "rf"
    case .network: "network"
    case .storage: "storage"
    case .ipc: "ipc"
    case .log: "log"
    }
  }
}

/// How a host answers a call.
public enum NativeSupport: Sendable, Equatable {
  case implemented
  /// There is no such device on this host: −ENODEV.
  case noDevice
  /// Not implemented: −ENOSYS.
  case notBuilt
  /// Refused by policy because it serves attacks: −ENOTSUP.
  case refused

  /// The error number that a call returns, positive.
  public var errno: Int32 {
    switch self {
    case .implemented: 0
    case .noDevice: 19
    case .notBuilt: 38
    case .refused: 95
    }
  }
}

/// Sections of the table and of its documentation.
public enum NativeFamily: UInt8, Sendable, CaseIterable {
  case core, log, time, memory, display, input, gpio, sensors, uart, i2c, pwm, adc, watchdog, timers, storage, files
  case network, ipc, lifecycle, settings, crypto, clock, power, update, mqtt, hid, ble, radio, wifi, ai, matter, mesh
  case nfc, libc, legacy, wasi

  public var title: String {
    switch self {
    case .core: "Core"
    case .log: "Log"
    case .time: "Time"
    case .memory: "Memory"
    case .display: "Display"
    case .input: "Input"
    case .gpio: "GPIO"
    case .sensors: "Sensors"
    case .uart: "UART"
    case .i2c: "I2C"
    case .pwm: "PWM"
    case .adc: "ADC"
    case .watchdog: "Watchdog"
    case .timers: "Timers"
    case .storage: "Storage"
    case .files: "Files"
    case .network: "Network"
    case .ipc: "Messages between apps"
    case .lifecycle: "Apps"
    case .settings: "Settings"
    case .crypto: "Cryptography"
    case .clock: "Clock"
    case .power: "Power"
    case .update: "Host updates"
    case .mqtt: "MQTT"
    case .hid: "HID"
    case .ble: "Bluetooth Low Energy"
    case .radio: "Radio"
    case .wifi: "Wi-Fi, raw"
    case .ai: "Inference"
    case .matter: "Matter"
    case .mesh: "Mesh"
    case .nfc: "NFC"
    case .libc: "C library"
    case .legacy: "Imports of earlier versions"
    case .wasi: "WASI preview 1"
    }
  }

  /// What applies to the whole section; "": nothing beyond its rows.
  public var summary: String {
    switch self {
    case .display:
      "Colours are RGB565. Coordinates may lie outside the screen; drawing is clipped. The first app that draws owns the screen until "
        + "it ends; others get EBUSY. The rate limit applies only to calls that update the panel: drawing happens in memory and is as "
        + "fast as the app computes."
    case .input: "Events go to the app that owns the screen; if no app owns it, to every app that reads input."
    case .gpio, .uart, .i2c, .pwm: "An app owns what it has opened until it closes it or ends; others get EBUSY."
    case .hid: "Simulated; one app at a time. The host keeps the reports."
    case .radio, .mesh: "A node has no radio. They work on a board with a [LoRa radio](lora.md)."
    case .ble: "Simulated; one app at a time, and none while HID uses Bluetooth."
    default: ""
    }
  }
}

/// A named number for guests.
public struct NativeConstant: Sendable, Equatable {
  public var name: String
  public var value: Int32
  public var summary: String

  public init(_ name: String, _ value: Int32, _ summary: String = "") {
    self.name = name
    self.value = value
    self.summary = summary
  }
}
