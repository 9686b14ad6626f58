import Arguments
import Client
import DeviceAgent
import DeviceProtocol
import DeviceRuntime
import DevicesSchema
import Dispatch
import FirmwareFiles
import Glibc
import JSON
import Linux
import Model
import Net
import System

/// Commands that run devices in this process.
enum RunCommands {
  static let all = [enrol, run, SimulateCommand.command]

  static let setOption = Option.value(
    "set", nil, "NAME=VALUE", "Device setting, such as metrics.interval=1m", isRepeatable: true)
  static let trustOption = Option.value(
    "trust", nil, "FILE", "Public key that is trusted to sign firmware, in PEM", isRepeatable: true, completion: .files)

  private static let running: [Option] = [
    .value(
      "state", nil, "DIR",
      "Directory for the key, settings and files [default: /var/lib/aether-device for root, else "
        + "~/.local/share/aether-device]",
      completion: .files),
    .value(
      "gpio", nil, "PATH", "Give workloads the pins of this chip, such as /dev/gpiochip0; remembered until you pass ''",
      completion: .files),
    .value(
      "i2c", nil, "PATH", "Give workloads this I2C bus, such as /dev/i2c-1; remembered until you pass ''",
      completion: .files),
    .value(
      "spi", nil, "PATH", "Read sensors on this SPI device, such as /dev/spidev0.0; remembered until you pass ''",
      completion: .files),
    .value(
      "onewire", nil, "DIR",
      "Read the thermometers in this folder, usually /sys/bus/w1/devices; remembered until you pass ''",
      completion: .files),
    .value(
      "hci", nil, "ADAPTER|TTY",
      "Use this Bluetooth controller, such as hci0 or /dev/ttyACM0; remembered until you pass ''",
      completion: .files),
    .value(
      "hid", nil, "PATH", "Let apps type on this computer through /dev/uhid; remembered until you pass ''",
      completion: .files),
    .value("console", nil, "TTY", "Serve the shell and SMP on this serial port", completion: .files),
    .value("smp", nil, "ADDRESS", "Serve SMP over UDP on this loopback address, such as 127.0.0.1:1337"),
    .value("bluetooth", nil, "PATH", "Serve AkiraOS's Bluetooth services on this Unix socket", completion: .files),
  ]

  private static let enrol = Command(
    "enrol", "Enrol this computer as a device, and run it",
    discussion: """
      Exchanges a token from `aether device token` for a device key. --server is udp://HOST:PORT,
      ws://HOST:PORT/PATH, wss://…, mqtt://HOST:PORT or serial:PATH. Without --server, it tries the local
      daemon, then searches the local network.

      examples:
        aether device enrol --token 3f9c….51d2… --server udp://10.0.0.5:4000
        aether device enrol --token 3f9c….51d2… --server wss://10.0.0.5:4443 --mutual-tls
        sudo aether device enrol --once --token … && sudo systemctl enable --now aether-device
        aether device enrol --set protocol=1 --name pi-1 --server ws://localhost:4000/socket/device/websocket
      """,
    options: [
      .value("token", nil, "TOKEN", "Enrolment token, or - for standard input"),
      .value("name", nil, "NAME", "Requested device name, unless the token sets one [default: the hostname]"),
      .flag("mutual-tls", nil, "Also authenticate with a client certificate; --server is the daemon's devices.tls"),
      setOption, trustOption, .flag("once", nil, "Exit as soon as the device is enrolled"),
      .value("search", nil, "ADDRESS", "Address for server discovery [default: 255.255.255.255:4000]"),
      .value("timeout", nil, "TIME", "How long to wait for the first session", default: "30s"),
    ] + running
  ) { arguments in
    var settings = try pairs("set", arguments)
    let timeout = ContinuousClock.now.duration(to: try Waiting.deadline(arguments))
    settings["name"] = arguments.value("name") ?? settings["name"] ?? hostname
    if let token = try token(arguments) {
      settings["token"] = token
    } else if settings["protocol"] != "1" {
      throw UsageError("--token is missing; create one with: aether device token", path: arguments.path)
    }
    let keys = try firmwareKeys(arguments)
    let (server, serialPath) = try await server(arguments)
    settings["server"] = server
    var enrolment = LinuxDevice.Enrolment(settings: settings, serialPath: serialPath, firmwareKeys: keys)
    enrolment.usesMutualTLS = arguments.flag("mutual-tls")
    guard !enrolment.usesMutualTLS || server.hasPrefix("wss://") && settings["protocol"] != "1" else {
      throw UsageError(
        "--mutual-tls needs protocol version 2, and the daemon's devices.tls as --server wss://HOST:PORT",
        path: arguments.path)
    }
    return try await runDevice(arguments, enrolment) { device in
      try Output.write("device \(try await device.waitUntilOnline(timeout: timeout)) is online\n")
      if !arguments.flag("once") { try await device.run() }
    }
  }

  private static let run = Command(
    "run", "Run this computer as a previously enrolled device", options: running
  ) { arguments in
    guard !arguments.isGiven("server") else {
      throw UsageError("the server is a setting of the device, given at enrolment", path: arguments.path)
    }
    return try await runDevice(arguments, nil) { device in
      ServiceManager.notify("READY=1")
      try await device.run()
    }
  }

  private static func runDevice(
    _ arguments: ParsedArguments, _ enrolment: LinuxDevice.Enrolment?,
    _ body: @escaping @Sendable (LinuxDevice) async throws -> Void
  ) async throws -> Int32 {
    let smp = try arguments.value("smp").map { text in
      guard let address = try? SocketAddress(parsing: text), address.host.hasPrefix("127.") || address.host == "::1"
      else {
        throw UsageError("--smp is \"\(text)\"; accepted: a loopback address, since SMP has no authentication")
      }
      return address
    }
    let home = getenv("HOME").flatMap { geteuid() == 0 ? nil : String(cString: $0) + "/.local/share" }
    let folder = arguments.value("state") ?? (home ?? "/var/lib") + "/aether-device"
    let paths = try ["gpio", "i2c", "spi", "onewire", "hid"].map {
      try arguments.value($0).map { $0.isEmpty ? $0 : try File.absolute($0) }
    }
    let controller = try arguments.value("hci").map { name in
      name.isEmpty || LinuxDevice.Hardware.adapterNumber(of: name) != nil ? name : try File.absolute(name)
    }
    let hardware = LinuxDevice.Hardware(
      gpio: paths[0], i2c: paths[1], spi: paths[2], oneWire: paths[3], hci: controller, hid: paths[4])
    return try await untilSignal {
      let device = try LinuxDevice(folder: folder, enrolment: enrolment, hardware: hardware)
      var failure: (any Error)?
      var bluetooth: Listener?
      do {
        try await device.start(console: arguments.value("console"), smp: smp)
        bluetooth = try arguments.value("bluetooth").map { try device.offerBluetooth(at: $0) }
        try await body(device)
      } catch { failure = error }
      await bluetooth?.close()
      await device.stop()
      if let failure { throw failure }
    }
  }

  // MARK: Arguments

  private static var hostname: String {
    String(((try? Files.text("/proc/sys/kernel/hostname")) ?? "linux").prefix { $0 != "." })
  }

  private static func server(_ arguments: ParsedArguments) async throws -> (server: String, serialPath: String?) {
    let given = arguments.value("server")
    if let given, given.hasPrefix("serial:/") { return ("serial", String(given.dropFirst(7))) }
    if let given, (try? APIClient.checked(given)) == nil {
      guard given != "serial", ServerAddress(Array(given.utf8)) != nil else {
        // The client's error says what is wrong with the address of an API, without repeating a password.
        if given.lowercased().hasPrefix("http") { _ = try APIClient.checked(given) }
        throw UsageError(
          "--server is \"\(given)\"; accepted: udp://HOST:PORT, ws://HOST:PORT/PATH, wss://…, mqtt://HOST:PORT, serial:/PATH, "
            + "or the address of a daemon's API", path: arguments.path)
      }
      return (given, nil)
    }
    if !arguments.isGiven("search") {
      let transport = arguments.flag("mutual-tls") ? "tls" : "udp"
      do { if let server = try await servers(APIClient(arguments))[transport] { return (server, nil) } } catch {
        if given != nil || arguments.isGiven("context") { throw error }
      }
    }
    guard !arguments.flag("mutual-tls") else {
      throw UsageError("--mutual-tls needs the daemon's devices.tls as --server wss://HOST:PORT", path: arguments.path)
    }
    let place = arguments.value("search") ?? "255.255.255.255:4000"
    guard let address = try? SocketAddress(parsing: place), case .ipv4 = address else {
      throw UsageError("--search is \"\(place)\"; accepted: an IPv4 address with its port", path: arguments.path)
    }
    guard let server = await ServerSearch.find(at: address) else {
      throw APIError(.unavailable, "no server answers at \(place); name one with --server udp://HOST:PORT")
    }
    return (server, nil)
  }

  /// Where the daemon listens for devices, by transport.
  static func servers(_ client: APIClient) async throws -> Members<String> {
    V1.DeviceDiscoveries(try await client.call("GET", "/v1/device-discoveries")).servers
  }

  static func token(_ arguments: ParsedArguments) throws -> String? {
    guard let given = arguments.value("token") else { return nil }
    let text = (given == "-" ? readLine() ?? "" : given).filter { !$0.isWhitespace && $0 != "\u{FEFF}" }
    guard EnrolmentToken(text: Array(text.utf8)) != nil else {
      throw UsageError("--token is not a token; accepted: 12 and 32 hexadecimal digits with a dot between them")
    }
    return text
  }

  static func pairs(_ option: String, _ arguments: ParsedArguments) throws -> [String: String] {
    try arguments.all(option).reduce(into: [:]) { pairs, text in
      guard let equals = text.firstIndex(of: "=") else {
        throw UsageError("--\(option) is \"\(text)\"; accepted: NAME=VALUE", path: arguments.path)
      }
      pairs[String(text[..<equals])] = String(text[text.index(after: equals)...])
    }
  }

  static func firmwareKeys(_ arguments: ParsedArguments) throws -> [[UInt8]] {
    try arguments.all("trust").map { try FirmwareCommands.publicKey(at: $0).firmwareKey() }
  }

  /// Cancels `body` at SIGINT or SIGTERM; a second signal ends the process.
  static func untilSignal(_ body: @escaping @Sendable () async throws -> Void) async throws -> Int32 {
    let task = Task { try await body() }
    let sources = [SIGINT, SIGTERM].map { number in
      signal(number, SIG_IGN)
      let source = DispatchSource.makeSignalSource(signal: number)
      source.setEventHandler {
        signal(number, SIG_DFL)
        task.cancel()
      }
      source.resume()
      return source
    }
    defer { for source in sources { source.cancel() } }
    do { try await task.value } catch is CancellationError {
    } catch let error as AgentError {
      let codes: [AgentError.Kind: APIError.Code] = [
        .invalid: .invalid, .inUse: .conflict, .notEnrolled: .notFound, .refused: .forbidden,
        .unreachable: .unavailable,
      ]
      throw codes[error.kind].map { APIError($0, error.description) } ?? error as any Error
    }
    return 0
  }
}
