import CLinux
import Glibc
import Images
import Linux
import Model
import Node
import NodeAPI
import System

/// Sandboxes on the node's own kernel. Their memory cannot be saved: what lasts is `/state`, and what is written over an image.
struct CellSandboxes: SandboxHost {
  private static let processesMax: UInt64 = 4096
  /// Folders of a sandbox whose root is writable, by the directories of the node that a cell must not see.
  private static let homes = ["/home": "homes", "/root": "root-home"]
  private static let hosts = "127.0.0.1 localhost\n::1 localhost ip6-localhost ip6-loopback\n127.0.1.1 sandbox\n"

  let directory: String
  let node: NodeRuntime
  let images: any ImageProvider
  let volumes: any VolumeProvider
  let workloadSockets: any WorkloadSocketProvider

  var ids: [String] { (try? Files.names(in: directory)) ?? [] }
  func folder(_ id: String) -> String { "\(directory)/\(id)" }

  var changes: AsyncStream<String> {
    let events = node.machineEvents()
    return AsyncStream {
      for await event in events {
        switch event {
        case .process(let id, Sandbox.process, .exited), .cellLost(let id): return id
        default: continue
        }
      }
      return nil
    }
  }

  func state(_ id: String) async -> Sandbox.State? {
    guard let cell = try? await node.status(cell: id) else {
      return Files.exists(folder(id)) ? .stopped(loss: nil) : nil
    }
    return cell.phase == .lost
      ? .stopped(loss: ExitReason.cellLost.description)
      : .up(main: cell.processes.first { $0.configuration.id == Sandbox.process }?.state)
  }

  func create(_ id: String, owner: String, image: StoredImage?, diskBytes: Int64) async throws {
    if try Files.readIfPresent(folder(id) + "/origin.json") != nil {
      var origin = try CellOrigin(in: folder(id))
      origin.diskBytes = diskBytes
      return try origin.write(in: folder(id))
    }
    if let image { try images.hold(image, by: id) }
    try lay(out: folder(id), owner: owner, image: image, diskBytes: diskBytes)
    try Files.sync(directory: directory)
  }

  func lay(out folder: String, owner: String, image: StoredImage?, diskBytes: Int64) throws {
    // The folder above keeps the node's accounts out.
    for name in ["state", "root"] { try Files.makeDirectories("\(folder)/\(name)", mode: 0o755) }
    try CellOrigin(owner: owner, imageDigest: image?.digest, diskBytes: diskBytes).write(in: folder)
  }

  /// Lets a sandbox without an image write over the node's root, and gives it home directories of its own.
  func makeRootWritable(_ id: String) throws {
    for name in Self.homes.values { try Files.makeDirectories("\(folder(id))/\(name)", mode: 0o755) }
    try Files.sync(directory: folder(id))
  }

  private func origin(_ id: String) async throws -> (owner: String, image: StoredImage?, diskBytes: UInt64) {
    let origin = try CellOrigin(in: folder(id))
    var image: StoredImage?
    if let digest = origin.imageDigest { image = try await images.image(digest, owner: origin.owner, pull: .never) }
    return (origin.owner, image, UInt64(clamping: origin.diskBytes))
  }

  func start(_ id: String, _ size: Sandbox.Size, main: ProcessConfiguration, _ supplies: Sandbox.Supplies) async throws
  {
    // A daemon may have died while it made a copy.
    if (try? await node.status(cell: id))?.phase == .paused { try await node.setPaused(cell: id, false) }
    if case .up(main: .running) = await state(id) { return try await update(id, supplies) }
    try await removeCell(id)
    var (main, origin) = (main, try await origin(id))
    var cell = Self.cell(id, owner: origin.owner, size, image: origin.image, upper: folder(id) + "/root")
    cell.provided = [
      .bind(source: try Self.runtime(), target: Sandbox.runtime),
      .bind(source: folder(id) + "/state", target: RuntimeLink.state, readOnly: false),
    ]
    if Self.homes.values.allSatisfy({ Files.exists("\(folder(id))/\($0)") }) {
      cell.root = RootFileSystem(layers: ["/"], mode: .overlay(upper: folder(id) + "/root"))
      cell.provided += Self.homes.map { .bind(source: "\(folder(id))/\($1)", target: $0, readOnly: false) }
    } else if origin.image == nil {
      // The runtime adds the names of its TCP rules, and the root is read-only.
      try Files.replace(folder(id) + "/hosts", with: Array(Self.hosts.utf8), mode: 0o644, durable: false)
      cell.provided.append(.bind(source: folder(id) + "/hosts", target: "/etc/hosts", readOnly: false))
    }
    main.resourceLimits = [ResourceLimit(.fileSize, soft: origin.diskBytes, hard: origin.diskBytes)]
    cell.network = supplies.network
    supplies.user?.mark(&cell)
    do {
      try await volumes.mount(supplies.volumes, in: &cell)
      if let identity = supplies.identity {
        cell.addWorkloadSocket(in: try workloadSockets.openSocket(for: id, as: identity.key, uid: identity.uid))
      }
      _ = try await node.createCell(cell, secrets: supplies.files)
    } catch {
      workloadSockets.closeSocket(of: id)
      volumes.release(id)
      throw error
    }
    try await node.startProcess(cell: id, main)
  }

  private func update(_ id: String, _ supplies: Sandbox.Supplies) async throws {
    let cell = try await node.status(cell: id).configuration
    guard cell.network != supplies.network || !supplies.files.isEmpty else { return }
    try await node.updateNetwork(cell: id, supplies.network)
    // This also stores the network for the next daemon.
    try await node.replaceFiles(cell: id, supplies.files, labels: cell.labels)
  }

  private func removeCell(_ id: String) async throws {
    try await node.removeCell(id)
    volumes.release(id)
    workloadSockets.closeSocket(of: id)
  }

  /// - Parameter upper: the folder for what is written over the image; `nil`: memory.
  static func cell(_ id: String, owner: String, _ size: Sandbox.Size, image: StoredImage?, upper: String?)
    -> CellConfiguration
  {
    var cell = CellConfiguration(id: id)
    (cell.role, cell.owner, cell.hostname) = (.sandbox, owner, "sandbox")
    (cell.limits.memoryMax, cell.limits.processesMax) = (UInt64(size.memoryBytes), processesMax)
    cell.limits.cpuQuotaMicroseconds = UInt64(size.millicores) * cell.limits.cpuPeriodMicroseconds / 1000
    if let image {
      cell.root = RootFileSystem(layers: image.layers, mode: .overlay(upper: upper))
      (cell.root.isImage, cell.root.isDurable, cell.defaults) = (
        true, upper != nil, ProcessDefaults(image.configuration)
      )
    }
    cell.defaults.capabilities = .container
    return cell
  }

  private static func runtime() throws -> String {
    let own = Files.runningExecutable() ?? ""
    let folder = own[..<(own.lastIndex(of: "/") ?? own.startIndex)]
    // The last two for a daemon that has updated itself, and runs from its state.
    let places = ["\(folder)", "\(folder)/../lib/aether", "/usr/local/lib/aether", "/usr/lib/aether"].map {
      $0 + "/aether-agent"
    }
    guard let path = places.first(where: Files.exists) else {
      throw APIError(.unavailable, "there is no program \(places[0]); make build creates it")
    }
    return Files.resolved(path)
  }

  func hibernate(_ id: String) async throws { try await stop(id) }
  func stop(_ id: String) async throws {
    // It may have ended; whatever has not is killed with the cell.
    _ = try? await node.stopProcess(cell: id, process: Sandbox.process)
    try await removeCell(id)
  }
  func kill(_ id: String) async {
    // A cell without a process is still being created, which must not be interrupted.
    if case .up(main: .some) = await state(id) { try? await removeCell(id) }
  }

  func copy(_ id: String, to target: String) async throws {
    if let image = try await origin(id).image { try images.hold(image, by: target) }
    // Frozen, the files are of one moment, and none becomes a link while root reads it.
    let isUp = if case .up = await state(id) { true } else { false }
    if isUp { try await node.setPaused(cell: id, true) }
    let copying = await Task {
      try await run("cp", "-a", "--reflink=auto", "--sparse=always", "-T", folder(id), folder(target))
    }.result
    if isUp { try await node.setPaused(cell: id, false) }
    _ = try copying.get()
    try await run("sync", "-f", folder(target))
  }

  func remove(_ id: String) async throws {
    try await removeCell(id)
    try await Thread.attempt(name: "agent") { [path = folder(id)] in try Files.removeTree(path) }
    images.release(id)
  }

  func usedBytes(_ id: String) async throws -> Int64 {
    // Files that vanish meanwhile are no reason to fail.
    Int64(try await run("sh", "-c", #"du -sxB1 "$0" 2>/dev/null || :"#, folder(id)).prefix(while: \.isNumber))
      ?? 0
  }

  func exec(_ id: String, _ command: ProcessConfiguration) async throws -> any CommandSession {
    try await node.exec(cell: id, command)
  }
  func readLog(_ id: String, _ query: LogQuery) throws -> any LogSource {
    try node.readLog(cell: id, process: Sandbox.process, query)
  }

  /// Coreutils cope with whatever names and attributes an agent leaves. They die with the daemon, whose successor thaws the cell.
  @discardableResult
  private func run(_ words: String...) async throws -> String {
    try await Thread.attempt(name: "agent") {
      let input = try FileDescriptor.open("/dev/null")
      let arguments = (["setpriv", "--pdeathsig", "KILL"] + words).map { (word: String) in strdup(word) } + [nil]
      defer { for word in arguments { free(word) } }
      var output: Int32 = -1
      let status = clinux_run_in(-1, "/usr/bin/setpriv", arguments, input.raw, &output)
      if status < 0 { throw SystemError("start", words[0], errno: -status) }
      let text = String(decoding: try FileDescriptor(owning: output).readAll().suffix(400), as: UTF8.self)
      guard status == 0 else { throw APIError(.unavailable, text.printable(500)) }
      return text
    }
  }
}
