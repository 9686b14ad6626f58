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

  /// Deletes resources at the same time, and waits until they are gone.
  func delete(_ resources: [V1.Resource]) async throws {
    func present(_ resource: V1.Resource) async throws -> V1.Resource? { try await get(resource.kind, resource.name) }
    for resource in resources where try await present(resource) != nil {
      do {
        _ = try await client.call("DELETE", Self.path(resource.kind, resource.name))
      } catch let error as APIError where error.code == .notFound {
        // It was being deleted already, such as by an approved initiative.
      }
    }
    for resource in resources {
      try await Waiting.poll(.now + resource.controlTime) {
        let current = try await present(resource)
        return (
          current?.metadata.uid != resource.metadata.uid,
          "\(resource.identity) is still there: \(current?.message ?? "")"
        )
      }
      Progress.print("\(resource.identity) deleted")
    }
  }

  /// Starts, stops or restarts processes in place, so that their files and logs stay, and waits until that is done.
  ///
  /// - Parameter grace: The seconds until SIGKILL. It overrides the service's own grace period.
  func control(_ action: String, _ processes: [Fetched<V1.Process>], of pod: Pod, grace: Int64? = nil) async throws {
    if action == "restart", grace != nil {
      try await control("stop", processes.filter { !$0.isAtRest }, of: pod, grace: grace)
      return try await control("start", processes, of: pod)
    }
    let body = JSON.object(["action": .string(action)]).with(["graceSeconds": action == "stop" ? grace?.json : .none])
    for process in processes {
      _ = try await client.call("POST", Self.path(V1.Process.kind, process.name) + "/control", body: body)
    }
    for process in processes {
      try await Waiting.poll(pod.deadline + Duration.seconds(grace ?? 0)) {
        guard let now = try await get(V1.Process.kind, process.name) else { return (true, "") }
        let hasRun = ProcessRunMark(now) != ProcessRunMark(process.untyped)
        let isDone = action == "stop" ? now.phase == "Stopped" : hasRun && now.phase != "Stopped"
        return (
          now.isObserved && isDone, "process \(process.name) is \(now.phase): \(now.message)"
        )
      }
    }
  }

  /// Stops services in reverse dependency order.
  ///
  /// - Parameter services: The services to stop. An empty list means all services of the pods.
  func stop(_ pods: [Pod], services: [String] = [], grace: Int64?) async throws {
    for wave in pods.waves {
      try await withThrowingDiscardingTaskGroup { group in
        for pod in wave {
          group.addTask {
            for service in pod.services.reversed() where services.isEmpty || services.contains(service) {
              let active = pod.active(of: service)
              try await control("stop", active, of: pod, grace: grace)
              if !active.isEmpty { Progress.print("service \(service) stopped") }
            }
          }
        }
      }
    }
  }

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
