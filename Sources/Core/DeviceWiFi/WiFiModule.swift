import DeviceRuntime

/// A network through an ESP32 that runs Espressif's AT firmware. No call waits for the module.
public final class WiFiModule {
  /// The most milliseconds that count between two polls. While a board erases flash, the module's answer waits for RTS,
  /// and that time must not count against it.
  private static var pollGapMax: UInt64 { 500 }

  let station = Station()
  private let channel: ATChannel
  private let connections: Connections
  private var isStationsCommand = false
  private var lastPollAt: UInt64 = 0
  /// The time for all timeouts, in milliseconds.
  private(set) var clock: UInt64 = 0

  /// - Parameter random: Returns random numbers for local ports.
  public init(uart: any ModuleUART, random: @escaping () -> UInt32) {
    channel = ATChannel(uart)
    connections = Connections(station, random: random)
  }

  // MARK: Settings and state

  /// Joins a network, or with `nil` leaves it. A change ends all connections.
  public func join(_ network: WiFiNetwork?) {
    guard network != station.network else { return }
    station.network = network
    restart()
  }

  /// Uses a fixed address, or with `nil` one from DHCP. A change ends all connections.
  public func setAddress(_ fixed: FixedAddress?) {
    guard fixed != station.fixedAddress else { return }
    station.fixedAddress = fixed
    restart()
  }

  private func restart() {
    station.restart()
    connections.networkLost()
  }

  /// The board's IPv4 address while it is on the network.
  public var address: UInt32? { station.isOnline ? station.address : nil }
  /// Whether a command is in progress.
  public var isBusy: Bool { channel.command != nil }

  // MARK: Sockets

  /// Returns `nil` if there are too many sockets.
  public func openSocket(isUDP: Bool) -> WiFiSocket? { connections.open(isUDP: isUDP, isLink: false) }
  func openLinkSocket(isUDP: Bool) -> WiFiSocket? { connections.open(isUDP: isUDP, isLink: true) }
  /// Binds a socket to a port, or with 0 to any. Returns 0 or a negated Linux error number.
  public func bind(_ socket: WiFiSocket, port: UInt16) -> Int32 { connections.bind(socket, port: port) }
  /// Returns 0 or a negated Linux error number. Only one socket can listen at a time.
  public func listen(_ socket: WiFiSocket) -> Int32 { connections.listen(socket) }

  // MARK: The board's loop

  /// Handles what the module has sent, and timers. Returns the milliseconds until it must be called again.
  public func poll(now: UInt64) -> UInt64 {
    clock += min(now - lastPollAt, Self.pollGapMax)
    lastPollAt = now
    for message in channel.read(now: now) { handle(message) }
    if let command = channel.advance(now: clock) {
      fail(.text("does not answer %; check its power, its firmware and the wires TX, RX, RTS and CTS", command.name))
    }
    startNextCommand()
    // No interrupt tells when the UART has room again.
    return channel.output.isEmpty ? 100 : 10
  }

  /// Starts a command if one is due and the module is free. Call it after using a socket, to save a wait for the next poll.
  public func startNextCommand() {
    connections.advance(now: clock)
    guard channel.command == nil else { return }
    if case .stopped(let end) = station.phase {
      guard clock >= end else { return }
      connections.moduleLost()
      guard channel.reopen() else { return fail(.text("needs a second UART, which this board's port lacks")) }
      station.channelReopened(now: clock)
    }
    var command = station.nextCommand(now: clock)
    isStationsCommand = command != nil
    if command == nil, station.isRunning { command = connections.nextCommand(now: clock) }
    if let command { channel.start(command, now: clock) }
  }

  private func handle(_ message: ATMessage) {
    if station.isRunning, message == .ready || message == .echo { return fail(.text("has restarted")) }
    if message == .prompt, channel.expectsPrompt { return channel.send(payload: connections.payload()) }
    let wasOnline = station.isOnline
    station.handle(message, now: clock)
    connections.handle(message)
    if let command = channel.command, let succeeded = channel.result(after: message, now: clock) {
      if isStationsCommand {
        station.finish(command, succeeded: succeeded, now: clock)
      } else if !connections.finish(succeeded: succeeded, now: clock) {
        fail(.text("refuses %", command.name))
      }
    }
    if wasOnline, !station.isOnline { connections.networkLost() }
  }

  private func fail(_ fault: [UInt8]) {
    station.moduleFailed(fault, now: clock)
    channel.abandonCommand()
    connections.moduleLost()
  }
}
