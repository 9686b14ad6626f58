import Arguments
import Client
import DevicesSchema
import Glibc
import JSON
import Model
import System

/// `aether device emulate`
enum EmulateCommand {
  static let command = Command(
    "emulate", "Run emulated boards in QEMU, and enrol them",
    discussion: """
      The boards (Cortex-M4, mps2-an386) run until Ctrl-C. Each keeps its flash in a file, so it restarts
      as the same device, with its firmware, automata and apps. Its console is a pseudo-terminal, which
      you can open with a command such as `screen /dev/pts/5`.
      Without --label, new boards get the label site=a.

      examples:
        aether device emulate --count 3
        aether device emulate --name lab --link serial --smp 127.0.0.2
      """,
    options: [
      .value("count", nil, "COUNT", "Number of boards", default: "1"),
      .value("name", nil, "PREFIX", "Name the boards PREFIX-1, PREFIX-2, …", default: "board"),
    ] + BoardEnrolment.options + [
      BoardCommands.firmware,
      .value("state", nil, "FOLDER", "Directory for the flash files [default: ~/.aether/boards]", completion: .files),
      .flag("erase", nil, "Start with new flash files, and enrol again"),
      .value(
        "smp", nil, "ADDRESS[:PORT]",
        "Serve SMP without authentication on this loopback address (UDP, port 1337); additional boards use "
          + "the following addresses"
      ),
      .value(
        "http", nil, "ADDRESS[:PORT]",
        "Forward this loopback address (TCP, port 8080) to port 8080 of the board; additional boards use the "
          + "following addresses"
      ),
    ]
  ) { arguments in
    try await BoardCommands.refusing {
      var boards = try boards(arguments)
      try EmulatedBoard.requireEmulator()
      let client = try APIClient(arguments)
      for board in boards { try board.claim() }
      var factory: FlashContent?
      for index in boards.indices { try await prepare(&boards[index], factory: &factory, arguments, client) }
      throw await run(boards, client)
    }
  }

  private static func boards(_ arguments: ParsedArguments) throws -> [EmulatedBoard] {
    func misuse(_ option: String, _ accepted: String) -> UsageError {
      UsageError("--\(option) is \"\(arguments.value(option) ?? "")\"; accepted: \(accepted)", path: arguments.path)
    }
    guard let count = Int(arguments.value("count") ?? ""), (1...100).contains(count) else {
      throw misuse("count", "1 to 100; `aether device simulate` runs more")
    }
    let prefix = arguments.value("name") ?? ""
    guard (1...59).contains(prefix.count), prefix.first != "-",
      prefix.allSatisfy({ $0.isASCII && ($0.isLowercase || $0.isNumber || $0 == "-") })
    else { throw misuse("name", "up to 59 lower-case letters, digits and hyphens") }
    let state = try File.absolute(arguments.value("state") ?? "\(BoardFirmware.home)/boards")
    var boards = (1...count).map { EmulatedBoard(name: "\(prefix)-\($0)", folder: "\(state)/\(prefix)-\($0)") }
    func addresses(_ option: String, port standard: UInt16) throws -> [String?] {
      guard let address = arguments.value(option) else { return boards.map { _ in nil } }
      let halves = address.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
      let words = halves[0].split(separator: ".", omittingEmptySubsequences: false)
      let numbers = words.compactMap { UInt8($0).map(Int.init) }
      guard words.count == 4, numbers.count == 4, numbers[0] == 127, numbers[3] > 0, numbers[3] + count <= 255,
        let port = halves.count == 2 ? UInt16(halves[1]) : standard, port > 0
      else {
        throw misuse(option, "a loopback address with room for all boards, such as 127.0.0.2 or 127.0.0.2:\(standard)")
      }
      return boards.indices.map { "127.\(numbers[1]).\(numbers[2]).\(numbers[3] + $0):\(port)" }
    }
    let (management, http) = (try addresses("smp", port: 1337), try addresses("http", port: 8080))
    for index in boards.indices { (boards[index].management, boards[index].http) = (management[index], http[index]) }
    return boards
  }

  private static func status(of board: EmulatedBoard, _ client: APIClient) async throws -> V1.Device.Status? {
    do { return try await client.resource(V1.Device.self, at: "/v1/devices/\(board.name)").status } catch let error
      as APIError
      where error.code == .notFound
    { return nil }
  }

  private static func prepare(
    _ board: inout EmulatedBoard, factory: inout FlashContent?, _ arguments: ParsedArguments, _ client: APIClient
  ) async throws {
    let hasFile = Files.exists(board.flashPath)
    let isEnrolled = ["Online", "Offline"].contains(try await status(of: board, client)?.phase)
    // A token with its name would take the place of that device.
    guard hasFile || !isEnrolled else {
      throw APIError(.conflict, "another device is named \(board.name); delete it, or choose other names with --name")
    }
    let isNew = !hasFile || arguments.flag("erase")
    if isNew, factory == nil { factory = try BoardFirmware(folder: arguments.value("firmware")).flash() }
    let flash = try (isNew ? factory?.copy() : nil) ?? FlashContent(path: board.flashPath)
    guard ["", BoardFirmware.emulated].contains(flash.board.name) else {
      throw APIError(.invalid, "the firmware is for \(flash.board.name); QEMU emulates \(BoardFirmware.emulated)")
    }

    let isExample = !isEnrolled && !arguments.isGiven("label")
    let enrolment = try await BoardEnrolment(
      name: board.name, labels: isExample ? ["site": "a"] : [:], arguments, client)
    if isExample { try Output.write("\(board.name): labelled site=a, as the examples expect\n") }
    let needsToken = isNew || !isEnrolled
    if !needsToken { await enrolment.revoke() }
    do {
      board.serialSocket = serialSocket(enrolment)
      let server = try enrolment.server(loopback: EmulatedBoard.hostAddress)
      guard server != "serial" || board.serialSocket != nil else {
        throw APIError(.failedPrecondition, "--link serial needs a daemon on this host, or one with devices.tcp")
      }
      let settings = ["server": server, "smp.udp": board.management.map { _ in "on" }]
      try board.provision(flash, settings: settings.merging(needsToken ? ["token": enrolment.token] : [:]) { $1 })
    } catch {
      await enrolment.revoke()
      throw error
    }
  }

  private static func serialSocket(_ enrolment: BoardEnrolment) -> String? {
    if let path = enrolment.url("serial")?.drop(while: { $0 != "/" }), access(String(path), W_OK) == 0 {
      return "path=" + EmulatedBoard.escaped(String(path))
    }
    guard let address = enrolment.url("tcp")?.dropFirst("tcp://".count), let colon = address.lastIndex(of: ":") else {
      return nil
    }
    let (host, port) = (String(address[..<colon]), String(address[colon...].dropFirst()))
    return "host=\(EmulatedBoard.escaped(host)),port=\(EmulatedBoard.escaped(port)),nodelay=on"
  }

  /// - Returns: why the first board has ended; the others end with this program.
  private static func run(_ boards: [EmulatedBoard], _ client: APIClient) async -> any Error {
    let (ends, end) = AsyncStream<any Error>.makeStream()
    let earlier = await sessions(of: boards, client)
    for board in boards {
      Task {
        let result = await Thread.run(name: "emulator") {
          Result {
            try board.run { pid, console in
              let management = board.management.map { ", SMP on \($0)" } ?? ""
              try? Output.write("\(board.name): started as process \(pid), console on \(console)\(management)\n")
            }
          }
        }
        do { end.yield(APIError(.unavailable, "QEMU of \(board.name) has exited: \(try result.get())")) } catch {
          end.yield(error)
        }
      }
    }
    let progress = Task { try await showProgress(boards, since: earlier, client) }
    defer { progress.cancel() }
    return await ends.first { _ in true } ?? CancellationError()
  }

  /// The instance of each board that is online. The daemon takes a while to notice that an earlier one is gone.
  private static func sessions(of boards: [EmulatedBoard], _ client: APIClient) async -> [String: JSON] {
    var sessions: [String: JSON] = [:]
    for board in boards {
      guard let status = try? await status(of: board, client), status.phase == "Online" else { continue }
      sessions[board.name] = status[.instance] ?? .null
    }
    return sessions
  }

  private static func showProgress(_ boards: [EmulatedBoard], since earlier: [String: JSON], _ client: APIClient)
    async throws
  {
    var (waiting, pause) = (boards, Duration.milliseconds(100))
    var hintAt: ContinuousClock.Instant? = .now + .seconds(30)
    while !waiting.isEmpty {
      try await Task.sleep(for: pause)
      pause = min(pause * 1.2, .seconds(2))
      for (name, instance) in await sessions(of: waiting, client).sorted(by: { $0.key < $1.key })
      where instance != earlier[name] {
        waiting.removeAll { $0.name == name }
        try Output.write("\(name): online\n")
      }
      if let time = hintAt, .now >= time, !waiting.isEmpty {
        hintAt = nil
        Output.error("not online yet: \(waiting.map(\.name).joined(separator: ", ")); `log` on a console tells why")
      }
    }
    try Output.write("`aether get devices` lists them. Ctrl-C switches them off.\n")
  }
}
