import BenchReport
import Foundation
import JSON

/// Clients that each send one request after the other.
struct Load: Hashable {
  var members = 4
  var clients: Int
  /// Of the value that an operation writes.
  var bytes = 64
  /// Per request.
  var operations = 1

  var name: String {
    "\(members) members, \(clients) client\(clients == 1 ? "" : "s"), \(operations) × \(bytes) B"
  }
}

/// A running aether-replica.
final class Program {
  private let process = Process()
  private let (input, output) = (Pipe(), Pipe())

  init(_ arguments: [String], clients: Int) throws {
    process.executableURL = Bundle.main.bundleURL.appendingPathComponent("aether-replica")
    (process.arguments, process.environment) = (arguments, ["CLIENTS": "\(clients)"])
    (process.standardInput, process.standardOutput, process.standardError) = (input, output, FileHandle.nullDevice)
    try process.run()
    _ = try answer()
  }

  deinit { kill() }

  func kill() {
    guard process.isRunning else { return }
    Glibc.kill(process.processIdentifier, SIGKILL)
    // Its output ends with it; `waitUntilExit` would poll.
    _ = try? output.fileHandleForReading.readToEnd()
  }

  func ask(_ command: String) throws -> JSON {
    try input.fileHandleForWriting.write(contentsOf: Data((command + "\n").utf8))
    return try answer()
  }

  private func answer() throws -> JSON {
    let line = output.fileHandleForReading.availableData
    guard let answer = try? JSON.parse(Array(line)), answer["error"] == nil else {
      throw Command.Failure(
        description: "aether-replica: \(line.isEmpty ? "ended" : String(decoding: line, as: UTF8.self))")
    }
    return answer
  }
}

extension JSON {
  subscript(number name: String) -> Double { self[name]?.doubleValue ?? .nan }
}

/// A process for each member, and one for all clients.
final class Swarm {
  private let folder: String
  private let addresses: [String]
  private let admitted: Int
  let clients: Program
  private(set) var members: [Program] = []

  init(members count: Int, clients admitted: Int, in parent: String) throws {
    (folder, self.admitted) = (parent + "/" + UUID().uuidString, admitted)
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: false)
    addresses = (20_000..<32_768).shuffled().lazy.filter(Self.isFree).prefix(count).map { "127.0.0.1:\($0)" }
    clients = try Program(["clients"] + addresses, clients: admitted)
    members = try (0..<count).map(start)
  }

  private static func isFree(_ port: Int) -> Bool {
    let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
    defer { close(descriptor) }
    var address = sockaddr_in()
    (address.sin_family, address.sin_port) = (sa_family_t(AF_INET), UInt16(port).bigEndian)
    return withUnsafePointer(to: address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { bind(descriptor, $0, 16) == 0 }
    }
  }

  private func start(_ index: Int) throws -> Program {
    try Program(["member", "\(index)", "\(folder)/\(index)"] + addresses, clients: admitted)
  }

  func restart(_ index: Int) throws { members[index] = try start(index) }

  func run(_ load: Load, milliseconds: Int) throws -> JSON {
    try clients.ask("load \(load.clients) \(milliseconds) \(load.bytes) \(load.operations)")
  }

  func statuses() throws -> [JSON] { try members.map { try $0.ask("status") } }

  func view() throws -> Double { try statuses().map { $0[number: "view"] }.max() ?? 0 }
}
