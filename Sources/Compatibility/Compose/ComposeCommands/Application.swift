import Arguments
import Async
import Bytes
import Client
import CommonSchema
import ComposePlanning
import ContainersSchema
import HTTPClient
import JSON
import Model
import NodeClient

/// A Compose project as it exists on the daemon, with the operations on its resources.
struct Application: ProjectAPI {
  let name: String
  let client: APIClient
  /// When the tasks that wait for the daemon give up, or `nil` while the daemon answers. The tasks share the deadline,
  /// so that only one of them reports the outage.
  let outageDeadline = Monitor<ContinuousClock.Instant?>(nil)

  /// Connects to the daemon that the arguments choose, and throws if it does not answer.
  init(_ name: String, _ arguments: ParsedArguments) async throws {
    self.name = name
    client = try APIClient(arguments)
    // Fails here if there is no daemon.
    _ = try await client.call("GET", "/v1/version")
  }

  init(name: String, client: APIClient) {
    self.name = name
    self.client = client
  }

  func call(_ method: String, _ path: String, body: JSON?) async throws -> JSON {
    try await client.call(method, path, body: body)
  }

  func report(_ message: String) { Progress.print(message) }
  func warn(_ message: String) { Progress.warn(message) }

  /// Returns the processes of a service in the order of their replicas, or only the one that `--index` names. Throws if
  /// there is none.
  func replicas(of service: String, _ arguments: ParsedArguments, mustRun: Bool = true) async throws
    -> [Fetched<V1.Process>]
  {
    let all = try await pods(of: [service]).flatMap { $0.processes(of: [service]) }.filter { $0.isRunning || !mustRun }
      .sorted { Pod.number(of: $0) < Pod.number(of: $1) }
    guard !all.isEmpty else {
      throw APIError(
        .failedPrecondition, "service \(service) " + (mustRun ? "is not running" : "has no container; start it first"))
    }
    guard let index = Int(arguments.value("index") ?? "0"), (0...all.count).contains(index) else {
      throw APIError(.failedPrecondition, "--index accepts 1 to \(all.count)")
    }
    return index == 0 ? all : [all[index - 1]]
  }

  /// Runs a short command in the container of a process.
  ///
  /// - Returns: The command's standard output.
  /// - Throws: ``APIError`` `failedPrecondition` if the command fails.
  @discardableResult
  func output(of command: [String], beside process: Fetched<V1.Process>) async throws -> [UInt8] {
    let query = command.map { "command=" + APIClient.segment($0) }.joined(separator: "&")
    var output: [UInt8] = []
    var errors: [UInt8] = []
    var last = JSON.null
    try await client.lines("POST", Self.path(V1.Cell.kind, process.cell) + "/exec?" + query) { line in
      output += try Base64.decode(line["stdout"].text)
      errors = Array((errors + (try Base64.decode(line["stderr"].text))).suffix(400))
      last = line
      guard output.count <= 16 << 20 else { throw APIError(.tooLarge, "\(command[0]) has printed more than 16 MiB") }
    }
    guard last["code"] == 0 else {
      let reason = last["message"]?.stringValue ?? String(decoding: errors, as: UTF8.self)
      let line = Readable.line(reason.split(separator: "\n").joined(separator: "; "))
      throw APIError(.failedPrecondition, "\(command[0]) has failed in \(process.cell): \(line)")
    }
    return output
  }

  /// Fetches an API path as plain text, of up to 1 MiB.
  func text(at path: String) async throws -> String {
    let response = try await client.open("GET", path, headers: ["accept": "text/plain"])
    return Readable.plain(String(decoding: try await response.body.collect(sizeMax: 1 << 20), as: UTF8.self))
  }
}
