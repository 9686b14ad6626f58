import Async
import Bytes
import ClusterAPI
import ContainersSchema
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Net
import OperationsSchema
import Store
import Synchronization

/// Commands that run in a workload before and after a backup, as with `aether exec`.
struct Hook: Sendable {
  /// The name of a cell, deployment or pod, or `POD/CONTAINER`.
  let target: String
  let owner: String?
  let before: [String]
  let after: [String]
  private let timeout: Duration

  init(_ spec: V1.Backup.Spec.Hook, path: String) throws(APIError) {
    target = spec.in
    owner = spec.owner
    before = spec.before
    after = spec.after
    timeout = try spec.timeout.positive(at: path + ".timeout")
    guard ResourceName.isValid(target) else {
      throw .invalid(path + ".in", "is \"\(target.prefix(80))\"", accepted: ResourceName.accepted)
    }
    guard before + after != [] else { throw .invalid(path, "has no command", accepted: "before, after, or both") }
  }

  /// Returns whether the hook's workload does not run because it has been stopped, as by `aether stop`.
  func isWorkloadStopped(of backup: Resource, _ gateway: Gateway) async throws -> Bool {
    let owner = owner ?? backup.metadata.owner
    let cells = try await gateway.store.all(kind: V1.Cell.kind, owner: owner)
    guard (try? cell(among: cells, gateway.kinds)) == nil else { return false }
    var keys = [V1.Cell.kind, V1.Deployment.kind, V1.Pod.kind].map { ResourceKey(owner: owner, kind: $0, name: target) }
    if let pod = ResourceName.parent(target) { keys.append(ResourceKey(owner: owner, kind: V1.Pod.kind, name: pod)) }
    for key in keys where try await gateway.store.find(key)?.spec["stopped"] == true { return true }
    return false
  }

  /// Runs one of the hook's commands. It throws if the command fails or exceeds the timeout.
  ///
  /// - Parameter keepsWaiting: Returns whether to wait for the workload if it is not running, as after a reboot.
  func run(
    _ command: [String], of backup: Resource, waitingWhile keepsWaiting: @escaping @Sendable () -> Bool = { false },
    _ gateway: Gateway,
    on loop: EventLoop
  ) async throws {
    guard !command.isEmpty else { return }
    do {
      let ended: Void? = try await withTaskExecutorPreference(loop) {
        try await withTimeout(timeout) {
          let owner = owner ?? backup.metadata.owner
          let response = try await start(command, owner: owner, while: keepsWaiting, gateway, loop)
          try await awaitExit(response)
        }
      }
      if ended == nil { throw APIError(.requestTimeout, "it did not finish within \(timeout)") }
    } catch { throw APIError(.failedPrecondition, "hook \(command[0]) in \(target): \(error.message)") }
  }

  /// Starts a command, and tries again while the workload does not take it.
  private func start(
    _ command: [String], owner: String, while keepsWaiting: () -> Bool, _ gateway: Gateway, _ loop: EventLoop
  ) async throws -> HTTPResponse {
    while keepsWaiting() {
      let response = try? await start(command, owner: owner, gateway, loop)
      if let response, response.status == .ok { return response }
      try await Task.sleep(for: .milliseconds(500))
    }
    return try await start(command, owner: owner, gateway, loop)
  }

  /// Starts a command through the gateway's exec route.
  private func start(_ command: [String], owner: String, _ gateway: Gateway, _ loop: EventLoop) async throws
    -> HTTPResponse
  {
    let name = try cell(among: await gateway.store.all(kind: V1.Cell.kind, owner: owner), gateway.kinds)
    let caller = Caller(user: owner, expiresAt: .now() + timeout, roles: [Caller.administrator])
    let client = InProcessClient(gateway.router(), as: .session { caller }, source: "backup", on: loop)
    return try await client.send(
      .post, "/v1/cells/\(PercentCoding.encode(name))/exec", query: command.map { (name: "command", value: $0) },
      headers: ["accept": "application/x-ndjson"])
  }

  /// Waits for the end of a command. The error for a failed one quotes the end of its standard error.
  private func awaitExit(_ response: HTTPResponse) async throws {
    let errors = Mutex<[UInt8]>([])
    let exit = try await response.readLines { line in
      errors.withLock { $0 = ($0 + ((try? Base64.decode(line["stderr"].text)) ?? [])).suffix(300) }
    }
    guard exit["code"] != 0 else { return }
    let text = String(decoding: errors.withLock { $0 }, as: UTF8.self).split(whereSeparator: \.isNewline).joined(
      separator: " ")
    throw APIError(
      .failedPrecondition,
      (exit["code"].map { "exit status \($0.text())" } ?? "it was killed") + (text.isEmpty ? "" : ": " + text))
  }

  /// Returns the name of the running cell that the hook's target stands for. Of several replicas it is the first.
  private func cell(among cells: [Resource], _ kinds: KindRegistry) throws -> String {
    let running = cells.filter { !$0.isDeleting && ["Running", "Degraded"].contains($0.phase) }
    if running.contains(where: { $0.metadata.name == target }) { return target }
    var containers: [(name: String, cell: String)] = []
    for cell in running {
      guard let maker = kinds.maker(of: cell) else { continue }
      if maker.kind == V1.Deployment.kind, maker.name == target { return cell.metadata.name }
      guard let container = cell.metadata.labels["aether/container"] else { continue }
      if target == maker.name || target == "\(maker.name)/\(container)" {
        containers.append((container, cell.metadata.name))
      }
    }
    guard let first = containers.first else { throw APIError(.notFound, "no such workload is running") }
    guard containers.allSatisfy({ $0.name == first.name }) else {
      throw APIError(.invalid, "the pod has several containers; write \(target)/CONTAINER")
    }
    return first.cell
  }
}
