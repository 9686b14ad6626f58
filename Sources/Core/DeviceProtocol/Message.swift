import Automata
import DataItems

/// A message with its addresses.
public struct Envelope: Sendable, Equatable {
  /// Chosen by the sender; `ack`, `nak` and `error` refer to it.
  public var id: UInt32
  public var source: UInt32
  /// 0: everybody.
  public var target: UInt32
  public var message: Message

  public init(id: UInt32, source: UInt32 = 0, target: UInt32 = 0, _ message: Message) {
    self.id = id
    self.source = source
    self.target = target
    self.message = message
  }
}

/// What devices and servers tell each other. Texts are UTF-8; times are milliseconds. `run` names one loaded automaton.
public enum Message: Sendable, Equatable {
  // MARK: Both versions: those of Aetherium Automata

  case hello(Hello)
  case helloAck(assignedID: UInt32, serverTime: UInt64, isAccepted: Bool, reason: [UInt8])
  case discover([UInt8])
  case ping(time: UInt64, sequence: UInt32)
  case pong(original: UInt64, time: UInt64, sequence: UInt32)
  case provision([UInt8])
  case goodbye([UInt8])
  case load(LoadChunk)
  case loadAck(run: UInt32, isLoaded: Bool, error: [UInt8], warnings: [[UInt8]])
  case start(run: UInt32, state: UInt16?)
  case stop(run: UInt32, savesState: Bool)
  case reset(run: UInt32)
  case pause(run: UInt32)
  case resume(run: UInt32)
  case statusRequest(run: UInt32)
  case status(RunStatus)
  case restoreState(run: UInt32, state: [UInt8], variables: [NamedValue])
  case input(run: UInt32, variable: UInt16, NamedValue)
  case output(run: UInt32, variable: UInt16, NamedValue, time: UInt64)
  case variable(run: UInt32, variable: UInt16, NamedValue, time: UInt64)
  case stateChange(run: UInt32, from: UInt16, to: UInt16, transition: UInt16, time: UInt64)
  case telemetry(RunTelemetry)
  case transitionFired(run: UInt32, transition: UInt16, time: UInt64)
  case vendor([UInt8])
  case debug(LogSeverity, source: [UInt8], text: [UInt8], time: UInt64)
  case error(FailureCode, text: [UInt8], run: UInt32?, related: UInt32?)
  case ack(related: UInt32, info: [UInt8])
  case nak(related: UInt32, FailureCode, reason: [UInt8])

  // MARK: Version 2 only

  /// A device carries out a request once for each `command`, and answers a repeated one as it did before.
  case request(command: UInt64, DeviceOperation, DataItem)
  case response(command: UInt64, Outcome)
  case report(ReportKind, DataItem, time: UInt64)
}

public enum Outcome: Sendable, Equatable {
  case done(DataItem)
  case failed(FailureCode, reason: [UInt8])
  /// Not carried out; to be sent again after that many milliseconds.
  case busy(retryAfter: UInt32)
}

/// Open, since devices may send codes that we do not know.
public struct FailureCode: RawRepresentable, Sendable, Equatable {
  public var rawValue: UInt16

  public init(rawValue: UInt16) { self.rawValue = rawValue }

  public static var unknown: Self { Self(rawValue: 1) }
  public static var invalidMessage: Self { Self(rawValue: 2) }
  public static var invalidState: Self { Self(rawValue: 3) }
  public static var invalidTransition: Self { Self(rawValue: 4) }
  public static var invalidVariable: Self { Self(rawValue: 5) }
  public static var typeMismatch: Self { Self(rawValue: 6) }
  public static var parseError: Self { Self(rawValue: 7) }
  public static var scriptError: Self { Self(rawValue: 8) }
  public static var outOfMemory: Self { Self(rawValue: 9) }
  public static var timeout: Self { Self(rawValue: 10) }
  public static var notRunning: Self { Self(rawValue: 11) }
  public static var alreadyRunning: Self { Self(rawValue: 12) }
  public static var notLoaded: Self { Self(rawValue: 13) }
  // Version 2.
  public static var unsupported: Self { Self(rawValue: 100) }
  public static var notFound: Self { Self(rawValue: 101) }
  public static var noSpace: Self { Self(rawValue: 102) }
  public static var notTrusted: Self { Self(rawValue: 103) }
}

public enum LogSeverity: UInt8, Sendable { case trace, debug, info, warning, error }

public struct NamedValue: Sendable, Equatable {
  public var name: [UInt8]
  public var value: AutomatonValue

  public init(_ name: [UInt8], _ value: AutomatonValue) {
    self.name = name
    self.value = value
  }
}

public struct Hello: Sendable, Equatable {
  /// 0 unknown, 1 desktop, 2 ESP32, 3 Pico, 4 Raspberry Pi, 5 Arduino, 6 MCXN947, 0x10 server, 0x11 gateway.
  public var deviceType: UInt8 = 0
  public var major: UInt8 = 0
  public var minor: UInt8 = 0
  public var patch: UInt8 = 0
  /// Bits: 0 Lua, 1 timed, 2 probabilistic, 3 fuzzy, 4 persistent storage, 5 clock, 6 nested, 7 bytecode.
  public var capabilities: UInt16 = 0
  public var name: [UInt8]
  public var metadata: DeploymentMetadata?

  public init(name: [UInt8]) { self.name = name }
}

public struct LoadChunk: Sendable, Equatable {
  public var run: UInt32
  /// 1 artifact, 2 YAML.
  public var format: UInt8 = 1
  public var isChunked = false
  public var index: UInt16 = 0
  public var total: UInt16 = 1
  public var starts = false
  /// `false`: variables with the same name, type and direction keep their values.
  public var replaces = true
  public var data: [UInt8]

  public init(run: UInt32, data: [UInt8]) {
    self.run = run
    self.data = data
  }
}

public struct RunStatus: Sendable, Equatable {
  public var run: UInt32
  /// Aetherium's `ExecutionState`.
  public var execution: UInt8 = 0
  public var state: UInt16 = 0
  public var uptime: UInt64 = 0
  public var transitions: UInt64 = 0
  public var ticks: UInt64 = 0
  public var errors: UInt32 = 0
  public var variables: [NamedValue] = []
  public var metadata: DeploymentMetadata?

  public init(run: UInt32) { self.run = run }
}

public struct RunTelemetry: Sendable, Equatable {
  public struct Reading: Sendable, Equatable {
    public var variable: UInt16
    public var value: AutomatonValue

    public init(variable: UInt16, value: AutomatonValue) {
      self.variable = variable
      self.value = value
    }
  }

  public var run: UInt32
  public var time: UInt64
  public var heapFree: UInt32 = 0
  public var heapTotal: UInt32 = 0
  public var cpuHundredths: UInt16 = 0
  public var tickRate: UInt32 = 0
  public var readings: [Reading] = []
  public var variables: [NamedValue] = []
  public var metadata: DeploymentMetadata?

  public init(run: UInt32, time: UInt64) {
    self.run = run
    self.time = time
  }
}

public struct DeploymentMetadata: Sendable, Equatable {
  public var placement: [UInt8] = []
  public var transport: [UInt8] = []
  public var controlPlaneInstance: [UInt8] = []
  public var targetClass: [UInt8] = []
  public var hasBattery = false
  public var isBatteryLow = false
  public var hasExternalPower = false
  public var batteryHundredths: UInt16 = 0
  public var latencyBudget: UInt32 = 0
  public var latencyWarning: UInt32 = 0
  public var observedLatency: UInt32 = 0
  public var ingressLatency: UInt32 = 0
  public var egressLatency: UInt32 = 0
  public var sentAt: UInt64 = 0
  public var receivedAt: UInt64 = 0
  public var handledAt: UInt64 = 0
  public var traceFile: [UInt8] = []
  public var faultProfile: [UInt8] = []
  public var traceEvents: UInt32 = 0

  public init() {}
}
