import Async
import AutomataSchema
import DeviceModel
import DevicesSchema
import JSON
import Logging
import Model
import PlacementService
import Store
import Synchronization
import System
import Wiring

/// A ``Workspace`` for each owner who has used the socket.
final class Workspaces: Sendable {
  private let parts: Workspace.Parts
  private let byOwner = Mutex<[ExactString: Workspace]>([:])

  init(_ parts: Workspace.Parts) {
    self.parts = parts
    parts.history.observe { [weak self] device, record in
      guard record.series == .events || record.series == .logs else { return }
      self?.byOwner.withLock { $0[ExactString(device.owner)] }?.observe(record, of: device.name)
    }
  }

  subscript(owner: String) -> Workspace {
    byOwner.withLock { byOwner in
      let workspace = byOwner[ExactString(owner)] ?? Workspace(owner: owner, parts)
      byOwner[ExactString(owner)] = workspace
      return workspace
    }
  }

  func close() async { for workspace in byOwner.withLock({ Array($0.values) }) { await workspace.close() } }
}

/// What the clients of one owner share: who has joined, device servers, and recent commands and events.
actor Workspace {
  struct Parts: Sendable {
    let store: ResourceStore
    let placements: PlacementService
    let history: any DeviceHistory
    let automata: any AutomatonCompiler
    let folder: String
  }

  private static let repliesMax = 1024
  private static let eventsMax = 1000
  /// Commands for the daemon's own devices that have no outcome yet.
  private static let commandsMax = 256

  nonisolated let owner: String
  nonisolated let parts: Parts
  /// It writes a file.
  private let executor = QueueExecutor("aetherium")
  nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }
  /// Where records of devices go while somebody has joined.
  private nonisolated let records = Mutex<AsyncStream<(String, DeviceRecord)>.Continuation?>(nil)

  private(set) var members: [ObjectIdentifier: Member] = [:]
  private var following: Task<Void, Never>?
  var catalog = Catalog()
  /// Those on the daemon's own devices, as they were last pushed.
  var ownDeployments: [String: Deployment] = [:]
  /// What was last pushed with each event that has a whole list.
  var lists: [String: JSON] = [:]
  var isRefreshDue = false
  lazy var servers = readServers()
  /// The last value of each output, for targets that start on a device server or are fed by one.
  var outputs: [String: [String: JSON]] = [:]
  /// From device servers, by the deployment that is to get them.
  var waitingInputs: [String: JSONObject] = [:]
  /// Of devices of servers, oldest first.
  var transitions: [JSON] = []

  private var replies: [[String]: Task<Answer, Never>] = [:]
  private var replyOrder: [[String]] = []
  private var events: [JSON] = []
  /// Starts at the time, so that it also rises across restarts.
  private var cursor = Timestamp.now().milliseconds
  private var lastCommands: [String: Task<Void, Never>] = [:]
  private var commandCount = 0

  init(owner: String, _ parts: Parts) {
    self.owner = owner
    self.parts = parts
  }

  // MARK: Members

  func has(_ member: Member) -> Bool { members[ObjectIdentifier(member)] != nil }

  /// Answers the join, and sends what a new member gets.
  func join(_ member: Member) async throws {
    if member.topic == .server { try admit(server: member.server) }
    try await refresh()
    members[ObjectIdentifier(member)] = member
    if following == nil { follow() }
    let response: JSON = ["status": "connected", "gateway_version": "2.0.0"]
    member.outgoing.send(member.join.answered(Reply(response)))
    switch member.topic {
    case .gateway: for event in ["device_list", "server_list"] { member.push(event, lists[event] ?? [:]) }
    case .automata:
      member.push("automata_list", lists["automata_list"] ?? [:])
      member.push("deployment_list", ["deployments": .array(await deployments().map(\.json))])
      member.push("connection_list", ["connections": .array(await connections())])
    case .server: connect(server: member)
    }
  }

  /// - Returns: whether it was a member.
  @discardableResult
  func leave(_ member: Member) -> Bool {
    guard members.removeValue(forKey: ObjectIdentifier(member)) != nil else { return false }
    if member.topic == .server { disconnect(server: member) }
    if members.isEmpty {
      following.take()?.cancel()
      records.withLock { $0 = nil }
    }
    return true
  }

  func close() {
    for member in members.values {
      member.outgoing.end()
      leave(member)
    }
  }

  func broadcast(_ event: String, _ payload: JSON, to topics: Topic...) {
    for topic in topics {
      let audience = members.values.filter { $0.topic == topic }
      guard !audience.isEmpty else { continue }
      let text = Frame(topic, event, payload).text
      for member in audience { member.outgoing.send(text: text) }
    }
  }

  nonisolated func observe(_ record: DeviceRecord, of device: String) {
    _ = records.withLock { $0?.yield((device, record)) }
  }

  private func follow() {
    let (stream, continuation) = AsyncStream.makeStream(
      of: (String, DeviceRecord).self, bufferingPolicy: .bufferingNewest(8192))
    records.withLock { $0 = continuation }
    following = Task {
      await withTaskGroup(of: Void.self) { group in
        group.addTask { for await (device, record) in stream { await self.push(record, of: device) } }
        group.addTask { await self.followStore() }
      }
    }
  }

  private func followStore() async {
    await parts.store.follow(ChangeFilter(owner: owner), logger: Logger("aetherium")) {
      refreshSoon()
    } take: { changes in
      if changes.contains(where: { [V1.Device.kind, V1.Automaton.kind].contains($0.resource.kind) }) { refreshSoon() }
    }
  }

  // MARK: Commands

  struct Answer: Sendable {
    var reply: Reply
    /// Why the gateway refused it, for the audit log. Such an answer is not kept: the command may be tried again.
    var refusal: APIError?
  }

  /// Carries a command out once for each user and idempotency key.
  func once(_ envelope: CommandEnvelope, by user: String, _ body: @escaping @Sendable () async -> Answer) async
    -> Answer
  {
    let key = [user, envelope.json["idempotency_key"].text]
    if var earlier = await replies[key]?.value {
      earlier.reply.response = earlier.reply.response.with(["replayed": true])
      return earlier
    }
    let task = Task { await body() }
    replies[key] = task
    replyOrder.append(key)
    if replyOrder.count > Self.repliesMax { replies[replyOrder.removeFirst()] = nil }
    let answer = await task.value
    if answer.refusal != nil {
      replies[key] = nil
      replyOrder.removeAll { $0 == key }
    }
    log("gateway_command", source: "automata_channel", answer.reply.response)
    return answer
  }

  /// Runs a command for a device of this daemon after its reply and after earlier ones for that device, and tells its
  /// outcome: at its deadline, if it has none by then.
  func start(
    _ envelope: CommandEnvelope, on device: String, after replied: AsyncStream<Void>,
    _ body: @escaping @Sendable () async throws -> Outcome
  ) throws(APIError) {
    guard commandCount < Self.commandsMax else {
      throw APIError(.rateLimited, "\(Self.commandsMax) commands wait for their devices")
    }
    commandCount += 1
    let timer = Task {
      guard (try? await Task.sleep(long: envelope.deadline - .now())) != nil else { return false }
      tell(envelope.event(.late))
      return true
    }
    let earlier = lastCommands[device]
    lastCommands[device] = Task {
      for await _ in replied {}
      await earlier?.value
      var outcome = Outcome.late
      if envelope.deadline > .now() {
        do { outcome = try await body() } catch { outcome = error as? Outcome ?? .error(APIError(wrapping: error)) }
      }
      timer.cancel()
      if await !timer.value { tell(envelope.event(outcome)) }
      commandCount -= 1
      if commandCount == 0 { lastCommands = [:] }
      refreshSoon()
    }
  }

  func tell(_ outcome: JSON) {
    log("server_command_outcome", source: "server_channel", outcome)
    broadcast("command_outcome", outcome, to: .gateway, .automata)
  }

  // MARK: Events

  func log(_ kind: String, source: String, _ data: JSON) {
    cursor += 1
    let kept = data.bytes().count <= 4096 ? data : ["truncated": true]
    events.append([
      "cursor": .integer(cursor), "kind": .string(kind), "source": .string(source), "data": kept,
      "timestamp": .integer(Timestamp.now().milliseconds),
    ])
    if events.count > Self.eventsMax { events.removeFirst() }
  }

  /// - Parameter cursor: `nil`: the newest.
  func events(after cursor: Int64?, limit: Int) -> [JSON] {
    cursor.map { cursor in Array(events.filter { $0["cursor"].whole > cursor }.prefix(limit)) } ?? events.suffix(limit)
  }
}
