import DataItems
import DeviceRuntime

/// Resets and configures the module, joins the network, and joins it again when it is lost. Times are milliseconds.
///
/// The module stores nothing in its own flash, and every fault of it is handled in the same way: by a reset.
final class Station {
  enum Phase: Equatable {
    /// The channel must be reopened at that time.
    case stopped(until: UInt64)
    /// The module gets time to reject the bytes that the channel has sent when it was reopened.
    case flushing(until: UInt64)
    case resetting
    case configuring(step: Int)
    /// The next attempt to join, or without a network the next check of the module, is at that time.
    case offline(until: UInt64)
    case joining
    case readingAddress
    /// The next check of the access point is at that time.
    case online(until: UInt64)
  }

  /// Older versions cannot limit the time of `AT+CIPSTART` and `AT+CIPDOMAIN`, during which they take no command.
  private static var versionMin: (major: Int, minor: Int) { (4, 1) }
  private static var checkInterval: UInt64 { 10_000 }
  private static var retryDelayMin: UInt64 { 1000 }
  private static var retryDelayMax: UInt64 { 16_000 }
  /// This is the default of `AT+CWJAP`.
  private static var joinDuration: UInt64 { 15_000 }

  var network: WiFiNetwork?
  var fixedAddress: FixedAddress?
  private(set) var phase = Phase.stopped(until: 0)
  /// Why the board is not on the network. It is `nil` during the first attempt.
  private(set) var problem: [UInt8]?
  /// Whether the module has failed, and has not been configured since.
  private(set) var isModuleFaulty = false
  private(set) var version: (major: Int, minor: Int)?
  /// The signal strength in dBm at the last check.
  private(set) var signal: Int?
  private(set) var address: UInt32 = 0
  private(set) var mask: UInt32 = 0
  private var joinError = 0
  private var isAssociated = false
  private var retryDelay = retryDelayMin

  var isOnline: Bool { if case .online = phase { true } else { false } }

  /// Whether the module has been reset and its echo turned off, so that `ready` or an echo means another reset.
  var isRunning: Bool {
    switch phase {
    case .stopped, .flushing, .resetting: false
    default: true
    }
  }

  // MARK: Restarting

  /// Starts over at once, because the settings have changed.
  func restart() {
    phase = .stopped(until: 0)
    problem = nil
    retryDelay = Self.retryDelayMin
  }

  /// Starts over after a delay.
  ///
  /// - Parameter fault: The end of a sentence about the module.
  func moduleFailed(_ fault: [UInt8], now: UInt64) {
    problem = .text("the Wi-Fi module (ESP32) %", fault)
    isModuleFaulty = true
    phase = .stopped(until: nextRetry(now: now))
  }

  func channelReopened(now: UInt64) { phase = .flushing(until: now + 500) }

  private func nextRetry(now: UInt64) -> UInt64 {
    defer { retryDelay = min(2 * retryDelay, Self.retryDelayMax) }
    return now + retryDelay
  }

  // MARK: Commands

  private var setup: [[UInt8]] {
    let common: [StaticString] = [
      "ATE0", "AT+GMR", "AT+SYSSTORE=0", "AT+SYSMSG=0", "AT+CWMODE=1,0", "AT+CWQAP", "AT+CIPMUX=1", "AT+CIPDINFO=1",
      // All connections keep their data until it is read.
      "AT+CIPRECVTYPE=5,1",
    ]
    var commands = common.map { [UInt8]($0) }
    // All connections close without lingering, send without delay, limit the time of a send, and probe silent peers.
    commands.append(.text("AT+CIPTCPOPT=5,-1,1,%,60", .digits(Connections.operationTimeout)))
    if let fixed = fixedAddress {
      commands.append(.text(#"AT+CIPSTA="%","%","%""#, fixed.address.dotted, fixed.gateway.dotted, fixed.mask.dotted))
      if fixed.nameServer != 0 { commands.append(.text(#"AT+CIPDNS=1,"%""#, fixed.nameServer.dotted)) }
    } else {
      commands += [.text("AT+CWDHCP=1,1"), .text("AT+CIPDNS=0")]
    }
    // This turns on RTS and CTS. It comes last, so that a pause follows while the module sets up its UART.
    return commands + [.text("AT+UART_CUR=%,8,1,0,3", .digits(ATChannel.baud))]
  }

  /// Returns the command that is due, if any. Its result must be passed to ``finish(_:succeeded:now:)``.
  func nextCommand(now: UInt64) -> ATCommand? {
    switch phase {
    case .flushing(let end) where now >= end:
      phase = .resetting
      version = nil
      return ATCommand(text: .text("AT+RST"), ending: .ready)
    case .configuring(let step): return ATCommand(text: setup[step])
    case .offline(let end) where now >= end:
      guard let network else { return ATCommand(text: .text("AT")) }
      phase = .joining
      joinError = 0
      // The 0 keeps the module from reconnecting by itself, which would not tell why it fails.
      let text = [UInt8].text("AT+CWJAP=%,%,,,0", ATCommand.quoted(network.ssid), ATCommand.quoted(network.password))
      return ATCommand(text: text, duration: Self.joinDuration)
    case .readingAddress:
      address = 0
      return ATCommand(text: .text("AT+CIPSTA?"))
    case .online(let end) where now >= end:
      isAssociated = false
      return ATCommand(text: .text("AT+CWJAP?"))
    default: return nil
    }
  }

  func finish(_ command: ATCommand, succeeded: Bool, now: UInt64) {
    switch phase {
    case .resetting: phase = .configuring(step: 0)
    case .configuring(let step):
      guard succeeded else { return moduleFailed(.text("refuses %", command.name), now: now) }
      finishSetup(step: step, now: now)
    case .offline where network == nil: phase = .offline(until: now + Self.checkInterval)
    case .joining where succeeded: phase = .readingAddress
    case .joining: goOffline("cannot join the Wi-Fi network %: %", now: now)
    // The address can change while the access point is being checked, and must then still be read.
    case .readingAddress where command.text.spells("AT+CIPSTA?"):
      guard succeeded, address != 0 else { return goOffline("the Wi-Fi network % has given no address", now: now) }
      problem = nil
      signal = nil
      retryDelay = Self.retryDelayMin
      phase = .online(until: now)
    case .online:
      guard isAssociated else { return loseAccessPoint(now: now) }
      phase = .online(until: now + Self.checkInterval)
    default: break
    }
  }

  private func finishSetup(step: Int, now: UInt64) {
    if let version, version < Self.versionMin {
      let fault = [UInt8].text(
        "has ESP-AT %.%; accepted: %.% or later", .digits(version.major), .digits(version.minor),
        .digits(Self.versionMin.major), .digits(Self.versionMin.minor))
      return moduleFailed(fault, now: now)
    }
    if step + 1 < setup.count {
      phase = .configuring(step: step + 1)
      return
    }
    if isModuleFaulty { problem = nil }
    isModuleFaulty = false
    phase = .offline(until: now + 100)
  }

  // MARK: Reports

  func handle(_ message: ATMessage, now: UInt64) {
    switch message {
    case .version(let major, let minor): version = (major, minor)
    case .joinFailed(let code): joinError = code
    case .address(let value): address = value
    case .mask(let value): mask = value
    case .signal(let value):
      signal = value
      isAssociated = true
    case .gotAddress where isOnline: phase = .readingAddress
    case .disconnected where isOnline || phase == .readingAddress: loseAccessPoint(now: now)
    default: break
    }
  }

  private func loseAccessPoint(now: UInt64) { goOffline("the access point of the Wi-Fi network % is lost", now: now) }

  /// - Parameter pattern: The problem, with places for the network's name and for the reason of a failed join.
  private func goOffline(_ pattern: StaticString, now: UInt64) {
    problem = .text(pattern, network?.ssid ?? [], .text(joinFailure))
    phase = .offline(until: nextRetry(now: now))
  }

  private var joinFailure: StaticString {
    switch joinError {
    case 1: "it does not answer in time"
    case 2: "the setting secret.wifi is not its password"
    case 3: "no access point has that name"
    default: "the connection has failed"
    }
  }
}
