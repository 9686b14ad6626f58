import DataItems
import DeviceRuntime
import DeviceUpdates
import Flash
import Glibc
import Net
import System
import Update

/// Runs this machine as a device. All its state is in one folder.
public final class LinuxDevice: Sendable {
  public struct Enrolment: Sendable {
    public var settings: [String: String]
    /// For `server=serial`.
    public var serialPath: String?
    /// The Ed25519 keys that may sign firmware. Without any, the device takes no update.
    public var firmwareKeys: [[UInt8]]
    /// Whether the device obtains a client certificate from the daemon's TLS listener.
    public var usesMutualTLS = false

    public init(settings: [String: String], serialPath: String?, firmwareKeys: [[UInt8]]) {
      self.settings = settings
      self.serialPath = serialPath
      self.firmwareKeys = firmwareKeys
    }
  }

  /// The devices of the kernel that workloads may use. Only the machine's own user can choose them, never the server.
  public struct Hardware: Sendable {
    public var gpio: String?
    public var i2c: String?
    public var spi: String?
    public var oneWire: String?
    /// The Bluetooth controller: an adapter such as `hci0`, or the path of a serial port.
    public var hci: String?
    /// The path of the kernel's uhid.
    public var hid: String?

    /// Returns the number in the name of a Bluetooth adapter, or `nil` if the text is not such a name.
    public static func adapterNumber(of name: String) -> UInt16? {
      name.hasPrefix("hci") ? UInt16(name.dropFirst(3)) : nil
    }

    public init(
      gpio: String? = nil, i2c: String? = nil, spi: String? = nil, oneWire: String? = nil, hci: String? = nil,
      hid: String? = nil
    ) {
      self.hci = hci
      self.hid = hid
      self.gpio = gpio
      self.i2c = i2c
      self.spi = spi
      self.oneWire = oneWire
    }
  }

  private let board: LinuxBoard
  private let brokers: Brokers
  private let certificate: CertificateFile
  /// Whether this start is an enrolment of a device that has a certificate. Its key is useless without that.
  private let replacesCertificate: Bool
  /// The file with the path of the serial port to the server, and the path that this start's enrolment gives.
  private let serialFile: String
  private let newSerialPath: String?
  private let group: EventLoopGroup

  /// - Parameters:
  ///   - enrolment: `nil` to go on with what the folder holds.
  ///   - hardware: what it names is kept in the folder for later starts; an empty path removes it.
  public init(folder: String, enrolment: Enrolment?, hardware: Hardware = Hardware()) throws {
    if enrolment == nil, !Files.exists(folder + "/flash") {
      throw AgentError(.notEnrolled, "\(folder) holds no device; begin with: aether device enrol --token TOKEN")
    }
    try Files.makeDirectories(folder, mode: 0o700)
    let layout = LinuxBoard.layout
    let flash = try FileFlash(path: folder + "/flash", layout)
    let peripherals = try Self.peripherals(hardware, in: folder)
    certificate = CertificateFile(path: folder + "/tls.pem")
    serialFile = folder + "/serial"
    newSerialPath = enrolment?.serialPath
    replacesCertificate = try enrolment != nil && certificate.read()?.isEmpty == false
    if let enrolment {
      // `install` writes the digest of the first image, and then that.
      try flash.explainingFailure {
        if try !enrolment.firmwareKeys.isEmpty
          || flash.read(32, at: layout.primary.offset).isErased
            && flash.read(32, at: layout.secondary.offset).isErased
        {
          try HostedBoard.install(version: FirmwareVersion(0, 0, 0), trusting: enrolment.firmwareKeys, flash, layout)
        }
      }
      // An earlier port is kept until the enrolment has succeeded.
      if let path = enrolment.serialPath, !Files.exists(serialFile) {
        try Files.replace(serialFile, with: Array(path.utf8))
      }
      try Files.sync(directory: folder)
    }
    let ways = LinkWays(serialPath: newSerialPath ?? (try? Files.text(serialFile)), certificate: certificate)
    brokers = ways.brokers
    group = try EventLoopGroup(count: 1, name: "device")
    board = LinuxBoard(folder: folder, flash: flash, peripherals: peripherals, ways: ways, loop: group.next())
    board.settings = (enrolment?.settings ?? [:]).map { DataItem.Member(Array($0.utf8), .text(Array($1.utf8))) }
    board.enrolsWithMutualTLS = enrolment?.usesMutualTLS
  }

  private static func peripherals(_ given: Hardware, in folder: String) throws -> LinuxPeripherals {
    func chosen(_ path: String?, _ name: String) -> String? {
      (path ?? (try? Files.text("\(folder)/\(name)"))).flatMap { $0.isEmpty ? nil : $0 }
    }
    let hardware = Hardware(
      gpio: chosen(given.gpio, "gpio"), i2c: chosen(given.i2c, "i2c"), spi: chosen(given.spi, "spi"),
      oneWire: chosen(given.oneWire, "onewire"), hci: chosen(given.hci, "hci"), hid: chosen(given.hid, "hid"))
    // One that was remembered may be unplugged now, which must not keep the automata from running.
    if let name = given.hci, !name.isEmpty { try LinuxHCI.check(name) }
    if let path = given.hid, !path.isEmpty { try LinuxHID.check(path) }
    let peripherals = try LinuxPeripherals(hardware)
    let paths = [
      ("gpio", given.gpio), ("i2c", given.i2c), ("spi", given.spi), ("onewire", given.oneWire), ("hci", given.hci),
      ("hid", given.hid),
    ]
    for case (let name, let path?) in paths {
      try Files.replace("\(folder)/\(name)", with: Array(path.utf8), durable: true)
    }
    return peripherals
  }

  /// - Parameters:
  ///   - console: a terminal for the shell and SMP. Without one, the log goes to the standard error.
  ///   - smp: where to take SMP by UDP.
  public func start(console: String?, smp: SocketAddress?) async throws {
    let board = board
    var port: SerialPort?
    if let console {
      port = try await SerialPort.open(path: console, on: board.loop) { event, _ in
        if case .received(let bytes) = event { board.receive(console: Array(bytes)) }
      }
    }
    if let smp {
      _ = try await UDPEndpoint.bind(smp, on: board.loop) { bytes, peer, endpoint in
        if let answer = board.smp?.answer(datagram: Array(bytes)) { _ = try? endpoint.send(answer, to: peer) }
        board.advance()
      }
    }
    try await board.loop.run { [port] in
      board.console = port
      if smp != nil { board.settings.append(DataItem.Member(named: "smp.udp", "true")) }
      try board.boot()
    }
  }

  /// Offers the Bluetooth services on a Unix socket, to this user alone.
  public func offerBluetooth(at path: String) throws -> Listener {
    guard !board.hasController else {
      throw AgentError(.invalid, "--bluetooth cannot be used with a controller; remove that with --hci ''")
    }
    var options = ListenerOptions()
    (options.unixMode, options.connection.outputBytesMax) = (0o600, 1 << 20)
    return try Listener.bind(SocketAddress(parsing: "unix:" + path), group: group, options: options) { [board] _ in
      BluetoothPeer(board)
    }
  }

  /// Waits for a session under the device's own key, and with mutual TLS for one under its certificate.
  ///
  /// - Returns: its name.
  public func waitUntilOnline(timeout: Duration) async throws -> String {
    let (board, end) = (board, MonotonicInstant.now + timeout)
    while true {
      let name: String? = try await board.loop.run { [self] in
        if let failure = board.failure { throw failure }
        guard let device = board.device else { return nil }
        // A device that was enrolled before goes back to its old key.
        let canUseOldKey = device.isEnrolled && !replacesCertificate
        if device.refusals > 0, hasToken, device.isOnline || !canUseOldKey || device.refusals > 3 {
          try abandonEnrolment()
          throw AgentError(.refused, "the server rejected the token: it is wrong, used up or has expired")
        }
        let isKnown = device.isDescribed || device.setting("protocol") == [UInt8].text("1")
        let isOnline = device.isOnline && !hasToken && isKnown
        if isOnline, !certificate.exists || board.presentsCertificate {
          if let newSerialPath { try Files.replace(serialFile, with: Array(newSerialPath.utf8)) }
          try EnrolmentBackup(of: certificate).settle(device)
          return String(decoding: device.name, as: UTF8.self)
        }
        guard MonotonicInstant.now > end else { return nil }
        guard !isOnline else {
          throw AgentError(
            .refused, "it is enrolled, but got no certificate; --server must be the address of devices.tls")
        }
        let server = String(decoding: device.setting("server") ?? [], as: UTF8.self)
        throw AgentError(.unreachable, "no session with \(server): \(board.lastLinkFailure ?? "it does not answer")")
      }
      // Also gives the last answer time to leave.
      try await Task.sleep(for: .milliseconds(50))
      if let name { return name }
    }
  }

  /// Whether the device has a token that the server has not accepted yet. Use it on the board's loop.
  private var hasToken: Bool {
    board.device?.setting("token") != nil && board.device?.setting("protocol") != [UInt8].text("1")
  }

  /// Removes the token, and gives the device its earlier certificate again. Call it on the board's loop.
  private func abandonEnrolment() throws {
    guard let device = board.device else { return }
    try EnrolmentBackup(of: certificate).settle(device)
    _ = device.configure([DataItem.Member(named: "token", .null)])
  }

  /// Ends only if the task is cancelled, or if the device cannot start again after a reset.
  public func run() async throws {
    let board = board
    while true {
      try await Task.sleep(for: .seconds(5))
      try await board.loop.run { if let failure = board.failure { throw failure } }
    }
  }

  public func stop() async {
    let board = board
    await board.loop.run { [self] in
      // The error that has ended the enrolment is the one to report. The next start tries this again.
      if let device = board.device { try? EnrolmentBackup(of: certificate).settle(device) }
      board.switchOff()
    }
    await brokers.leave()
  }
}

extension Brokers {
  /// Gives the last frames of all links a moment to leave.
  func leave() async {
    await Thread.run(name: "leave") {
      usleep(100_000)
      self.close()
    }
  }
}
