import Async
import Bytes
import Crypto
import Glibc
import Images
import JSON
import Logging
import Model
import Net
import Node
import NodeAPI
import System
import WebSocket

/// Golden snapshots: machines that have booted and started the runtime, of which new agents are copies.
///
/// A template is of one owner, since its copies share pages and the layout of the kernel. It has nothing of any agent.
package actor Templates {
  /// What a sandbox is made from.
  package struct Origin {
    package var owner: String
    package var image: StoredImage?
    package var size: Sandbox.Size
    var diskBytes: Int64
  }

  private static let keptSeconds = 7 * 86_400
  private static let perOwnerMax = 8
  private static let spareTime = Duration.seconds(600)

  private let host: any MachineSandboxHost
  /// Has a file for each complete template, with its owner, changed at each use.
  private let directory: String
  private let sparesMax: Int
  private let link: @Sendable (String) -> RuntimeLink
  /// One at a time for each owner, since quotas do not count them.
  private var making: [ExactString: (template: String, task: Task<Void, any Error>)] = [:]
  /// By template: a copy that runs, and whose emulator has translated the code of a first answer.
  private var spares: [String: String] = [:]
  private var keepers: [String: Task<Void, Never>] = [:]

  init(
    _ host: any MachineSandboxHost, directory: String, sparesMax: Int, link: @escaping @Sendable (String) -> RuntimeLink
  ) {
    (self.host, self.directory, self.sparesMax, self.link) = (host, directory, sparesMax, link)
  }

  static func newID() -> String { Sandbox.prefix + Hex.encode(SecureRandom.bytes(12)) }

  static func isID(_ text: String) -> Bool {
    text.hasPrefix(Sandbox.prefix) && (try? Hex.decode(text.dropFirst(Sandbox.prefix.count).utf8))?.count == 12
  }

  /// Returns the ids of the complete templates.
  nonisolated func ids() throws -> [String] { try Files.names(in: directory) }

  /// - Returns: a new sandbox whose runtime runs.
  package func take(_ origin: Origin) async throws -> String {
    let traits = [
      try host.edition(), origin.image?.digest ?? "",
      "\(origin.size.memoryBytes) \(origin.size.millicores) \(origin.diskBytes)", origin.owner,
    ]
    let template =
      Sandbox.prefix + "template-" + Hex.encode(Digest.sha256(traits.joined(separator: "\n").utf8).prefix(16))
    while utimes("\(directory)/\(template)", nil) != 0 {
      try Task.checkCancellation()
      let (made, task) =
        making[ExactString(origin.owner)] ?? (template: template, task: Task { try await make(template, origin) })
      making[ExactString(origin.owner)] = (made, task)
      do { try await shieldedFromCancellation { try await task.value } } catch  where made != template {}
    }
    defer { keepSpare(of: template, origin) }
    if let spare = spares.removeValue(forKey: template) {
      keepers.removeValue(forKey: template)?.cancel()
      if await link(spare).loss(on: host) == nil { return spare }
      try await host.remove(spare)
    }
    do { return try await copy(template, origin) } catch {
      // It may be damaged; the next attempt makes another.
      if !Task.isCancelled, unlink("\(directory)/\(template)") == 0 { try await host.remove(template) }
      throw error
    }
  }

  private func copy(_ template: String, _ origin: Origin, rehearses: Bool = false) async throws -> String {
    let id = Self.newID()
    try await host.discarding(id) {
      try await host.copy(template, to: id)
      try await host.start(id, origin.size, main: RuntimeLink.main, Sandbox.Supplies())
      if rehearses { try await rehearse(id) }
    }
    return id
  }

  private func make(_ template: String, _ origin: Origin) async throws {
    defer { making[ExactString(origin.owner)] = nil }
    try await host.remove(template)
    try await host.discarding(template) {
      try await host.create(template, owner: origin.owner, image: origin.image, diskBytes: origin.diskBytes)
      try await host.start(template, origin.size, main: RuntimeLink.main, Sandbox.Supplies())
      try await rehearse(template)
      try await host.makeTemplate(template)
      try Files.replace("\(directory)/\(template)", with: Array(origin.owner.utf8), durable: false)
    }
    try await collect()
  }

  private func rehearse(_ id: String) async throws {
    try await within(.seconds(120)) { [host, link = link(id)] in
      try await link.untilAnswered(on: host) {
        try await link.call(.put, "/configuration", body: ["ownsDisk": true, "seqFloor": 0])
      }
      let socket = try await link.socket("/rehearsal")
      defer { socket.abort() }
      try await socket.send(#"{"type":"prompt","request_id":"1","prompt":"say a word\nrun true\nls"}"#)
      while case .text(let text) = try await socket.receive(),
        !["turn_complete", "error"].contains(try JSON.parse(text)["type"].text)
      {}
      await socket.close()
    }
  }

  private func keepSpare(of template: String, _ origin: Origin) {
    guard keepers[template] == nil, keepers.count < sparesMax else { return }
    keepers[template] = Task {
      var id: String?
      do {
        // It must not take the processor from the first work of the new agent.
        try await Task.sleep(for: .seconds(1))
        id = try await copy(template, origin, rehearses: true)
        spares[template] = id
        try await Task.sleep(long: Self.spareTime)
      } catch {
        if !Task.isCancelled { Logger("agents").warning("cannot prepare a spare", ["error": .string(error.reason)]) }
      }
      if !Task.isCancelled { keepers[template] = nil }
      guard let id, spares[template] == id else { return }
      spares[template] = nil
      // What stays is removed by the next daemon.
      try? await host.remove(id)
    }
  }

  /// Deletes templates that are old, or too many. Their copies have links to what they need.
  func collect() async throws {
    var counts: [[UInt8]: Int] = [:]
    let times = try ids().map { id in
      var status = stat()
      stat("\(directory)/\(id)", &status)
      return (status.st_mtim.tv_sec, id)
    }
    let unused = try times.sorted(by: >).filter { usedAt, id in
      let owner = try Files.read("\(directory)/\(id)")
      counts[owner, default: 0] += 1
      return counts[owner, default: 0] > Self.perOwnerMax || time(nil) - usedAt > Self.keptSeconds
    }
    for (_, id) in unused where unlink("\(directory)/\(id)") == 0 { try await host.remove(id) }
  }

  /// Ends the spares.
  func dismissSpares() async {
    let all = exchange(&keepers, with: [:]).values
    for keeper in all { keeper.cancel() }
    for keeper in all { await keeper.value }
  }
}

extension SandboxRunner {
  /// Removes the sandbox if the work that makes it fails.
  func discarding(_ id: String, isolation: isolated (any Actor)? = #isolation, _ work: () async throws -> Void)
    async throws
  {
    do { try await work() } catch {
      try await remove(id)
      throw error
    }
  }
}
