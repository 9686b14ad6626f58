import Glibc
import JSON
import Logging
import Net

/// Keeps the configured serial ports open, also those that appear later.
actor SerialLines {
  private static let interval = Duration.seconds(1)
  /// Where boards usually appear.
  private static let usual = ["/dev/ttyACM*", "/dev/ttyUSB*"]

  private let hub: Hub
  /// By the device that the path leads to, since several paths may.
  private var open: [UInt: SerialPort] = [:]
  private var problems: [String: String] = [:]

  init(_ hub: Hub) { self.hub = hub }

  nonisolated var unownedExecutor: UnownedSerialExecutor { hub.loop.asUnownedSerialExecutor() }

  var ports: [JSON] {
    Set(Self.paths(hub.settings.serial + Self.usual)).sorted().map { path in
      let state = Self.device(path).flatMap { open[$0] } != nil ? "open" : problems[path] ?? "not configured"
      return ["path": .string(path), "state": .string(state)]
    }
  }

  /// Until the task is cancelled.
  func run() async {
    repeat {
      let paths = Self.paths(hub.settings.serial)
      problems = problems.filter { paths.contains($0.key) }
      for path in paths { await connect(path) }
    } while (try? await Task.sleep(for: Self.interval)) != nil
    for port in open.values { port.close() }
  }

  private func connect(_ path: String) async {
    guard let device = Self.device(path) else { return note("not a serial port", of: path) }
    guard open[device] == nil else { return }
    do {
      let configuration = SerialConfiguration(baud: hub.settings.baud)
      let port = try await SerialPort.open(path: path, configuration, on: hub.loop) { [self] event, port in
        guard case .received(let bytes) = event else {
          assumeIsolated { $0.open[device] = nil }
          return hub.assumeIsolated { $0.closed(.serial(port)) }
        }
        let piece = Array(bytes)
        hub.assumeIsolated { $0.receive(piece, on: .serial(port)) }
      }
      // Writing nothing fails if it has been closed in the meantime.
      (open[device], problems[path]) = (port.write([]) ? port : nil, nil)
    } catch {
      note("\(error)", of: path)
    }
  }

  private func note(_ problem: String, of path: String) {
    guard problems.updateValue(problem, forKey: path) != problem else { return }
    Logger("devices").warning("cannot open a serial port", ["path": .string(path), "error": .string(problem)])
  }

  private static func device(_ path: String) -> UInt? {
    var status = stat()
    return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFCHR ? UInt(status.st_rdev) : nil
  }

  private static func paths(_ patterns: [String]) -> [String] {
    patterns.flatMap { pattern -> [String] in
      var found = glob_t()
      defer { globfree(&found) }
      guard glob(pattern, 0, nil, &found) == 0 else { return [] }
      return (0..<Int(found.gl_pathc)).compactMap { found.gl_pathv[$0].map { String(cString: $0) } }
    }
  }
}
