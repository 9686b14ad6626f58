import Bytes
import CommonSchema
import Containerfile
import ContainersSchema
import Crypto
import Gateway
import Glibc
import Images
import JSON
import Linux
import Model
import Node
import NodeAPI
import Store
import System

/// The cells in which `RUN` and Git execute, one for each step. They are not resources, but pass the checks of one.
struct StepCells: Sendable {
  static let memoryBytesMin: Int64 = 16 << 20
  static let cpuMillicoresMin: Int64 = 10
  private static let prefix = "build-"

  /// The command of a step, with the files that must not reach the disk.
  struct Process: Sendable {
    /// For messages.
    fileprivate var name = "RUN"
    fileprivate var configuration: ProcessConfiguration
    fileprivate var secrets: [(path: String, value: [UInt8], mount: RunStep.Mount)] = []

    init(_ step: RunStep, proxies: [String: String]) {
      configuration = ProcessConfiguration(id: "run", arguments: step.command)
      configuration.environment = step.environment
      configuration.secrets = proxies.filter { step.environment[$0.key] == nil }
      configuration.directory = step.directory
      configuration.userName = step.user.isEmpty ? nil : step.user
      configuration.inherited = [.capabilities]
      configuration.isMain = true
      configuration.keepsDescendants = false
    }

    /// A script of the daemon's own, without capabilities.
    init(_ name: String, script: String, directory: String, secrets: [String: String]) {
      self.name = name
      configuration = ProcessConfiguration(id: name, arguments: ["/bin/sh", "-ec", script])
      configuration.secrets = secrets
      configuration.directory = directory
      configuration.keepsDescendants = false
    }
  }

  let node: NodeRuntime
  let settings: BuildSettings
  /// A folder in memory for secrets.
  let secrets: String
  private let hasNetwork = NodeFeatures.probe()["network"]?.isAvailable == true
  private let hasLimits = NodeFeatures.probe()["cgroups"]?.isAvailable == true

  init(node: NodeRuntime, settings: BuildSettings, secrets: String) {
    self.node = node
    self.settings = settings
    self.secrets = secrets
  }

  /// Removes those of builds that have ended with their daemon.
  func removeAll() async {
    for cell in await node.list().map(\.configuration) where cell.role == .sandbox && cell.id.hasPrefix(Self.prefix) {
      await remove(cell.id)
    }
    for id in node.adoption.lost where id.hasPrefix(Self.prefix) { await remove(id) }
    // A reboot deletes it at the latest.
    try? Files.removeTree(secrets)
  }

  private func remove(_ id: String) async {
    // In a task that is not cancelled. It fails only for an id that is not valid.
    await Task { try? await node.removeCell(id) }.value
    try? Files.removeTree("\(secrets)/\(id)")
  }

  // MARK: Admission

  /// A cell without a root yet, if the caller could declare one like it and run commands in it.
  func admit(_ network: RunStep.Network, egress: JSON?, by caller: Caller, _ gateway: Gateway) async throws
    -> CellConfiguration
  {
    let key = ResourceKey(owner: caller.user, kind: V1.Cell.kind, name: Self.prefix + Hex.encode(SecureRandom.bytes(8)))
    for action in [AccessAction.apply, .exec] {
      try gateway.authorize(action, kind: key.kind, name: key.name, by: caller)
    }
    if let approver = gateway.configuration.policy.approvals.approval(of: key) {
      throw APIError(
        .forbidden,
        "cells of \(key.owner) need the approval of \(approver), which a step cannot wait for; build the image "
          + "elsewhere and import it")
    }
    let used = try await gateway.store.use(of: key.owner)
    let (cell, documents) = try describe(key, network, egress: egress, gateway.storeQuota(of: key.owner).limits, used)
    _ = try await gateway.checked(documents, by: caller)
    return cell
  }

  /// The cell, and the resource that would declare it.
  ///
  /// Not inlined: as part of an async function, Swift 6.3 optimises it into code that corrupts the task's stack.
  @inline(never) private func describe(
    _ key: ResourceKey, _ network: RunStep.Network, egress: JSON?, _ quota: QuotaAmounts, _ used: QuotaAmounts
  ) throws -> (CellConfiguration, [JSON]) {
    func limit(_ name: Quota, _ setting: Int64?, least: Int64) throws(APIError) -> Int64? {
      guard quota[name] != .max else { return setting }
      guard quota[name] - used[name] >= least else {
        throw APIError(.forbidden, "the quota \(name.name) leaves nothing for this step; see aether quota")
      }
      return min(setting ?? .max, quota[name] - used[name])
    }
    let memory = try limit(.memory, settings.memoryBytes, least: Self.memoryBytesMin)
    let cpu = try limit(.cpu, settings.cpuMillicores, least: Self.cpuMillicoresMin)
    _ = try limit(.processes, nil, least: 1)
    let access: JSON? = network == .standard ? (egress ?? (hasNetwork ? "all" : nil)).map { ["egress": $0] } : nil
    var spec = V1.Cell.Spec(
      limits: .init(cpu: cpu.map { "\($0)m".json }, memory: memory?.json), root: .init(image: "build"))
    if network == .host { spec.namespaces.network = false }
    spec[.network] = access
    var cell = CellConfiguration(id: key.name)
    (cell.role, cell.owner, cell.hostname) = (.sandbox, key.owner, "build")
    cell.defaults = ProcessDefaults(ImageConfiguration())
    cell.capabilities = cell.defaults.capabilities
    cell.limits.memoryMax = memory.map { UInt64($0) }
    cell.limits.cpuQuotaMicroseconds = cpu.map { UInt64($0) * cell.limits.cpuPeriodMicroseconds / 1000 }
    if hasLimits { cell.limits.processesMax = UInt64(settings.processCount) }
    if network == .host { cell.namespaces.remove(.network) }
    cell.network = try spec.network.map { try CellNetworkSpec($0, path: "build").network(of: key) }
    return (cell, [V1.Manifest(V1.Cell.kind, key.name, spec).json])
  }

  func add(secret value: [UInt8], _ mount: RunStep.Mount, to cell: inout CellConfiguration, _ process: inout Process)
    throws(APIError)
  {
    if let name = mount.variable {
      guard let text = String(validating: value, as: UTF8.self) else {
        throw APIError(.invalid, "the secret for \(name) is not text, which a variable needs")
      }
      process.configuration.secrets[name] = text
    }
    guard let target = mount.target else { return }
    let path = "\(secrets)/\(cell.id)/\(process.secrets.count)"
    process.secrets.append((path, value, mount))
    cell.provided.append(.bind(source: path, target: target, keepsOwners: false))
  }

  // MARK: Running

  /// Creates the cell, runs the command, and removes the cell with all that is left in it.
  ///
  /// - Parameter prepare: is called before the command starts.
  /// - Throws: also if the command fails.
  func run<Value: Sendable>(
    _ process: Process, in cell: CellConfiguration, prepare: @Sendable () async throws -> Value,
    output: @Sendable ([UInt8]) async throws -> Void
  ) async throws -> Value {
    do {
      try await create(cell, process)
      let value = try await prepare()
      let session = try await node.exec(cell: cell.id, process.configuration)
      await session.closeInput()
      try await withTaskCancellationHandler {
        while let piece = await session.read() {
          switch piece {
          case .output(let bytes), .errors(let bytes): try await output(bytes)
          }
        }
        let exit = await session.waitForExit()
        guard exit.isSuccess else {
          let isCutOff = !hasNetwork && cell.root.isImage && cell.namespaces.contains(.network)
          let hint = isCutOff ? " (cells of this daemon have no network; --network host uses the node's)" : ""
          throw APIError(.failedPrecondition, "\(process.name) failed: \(exit)\(hint)")
        }
      } onCancel: {
        Task { await remove(cell.id) }
      }
      await remove(cell.id)
      try Task.checkCancellation()
      return value
    } catch {
      await remove(cell.id)
      throw error
    }
  }

  private func create(_ cell: CellConfiguration, _ process: Process) async throws {
    for secret in process.secrets {
      try Files.makeDirectories("\(secrets)/\(cell.id)", mode: 0o700)
      try Files.replace(secret.path, with: secret.value, mode: secret.mount.mode & 0o777, durable: false)
    }
    guard let first = try await node.createCell(cell).configuration.userMap.first?.outside, geteuid() == 0 else {
      return
    }
    // Not by an idmapped mount, which tmpfs has only since Linux 6.3.
    for (path, _, mount) in process.secrets where chown(path, first + mount.user, first + mount.group) != 0 {
      throw SystemError("chown", path, errno: errno)
    }
  }
}
