import AutomataSchema
import DevicesSchema
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Synchronization
import WebSocket

enum Topic: String, Sendable {
  case gateway = "gateway:control"
  case automata = "automata:control"
  case server = "server:gateway"

  var role: Role { self == .server ? .server : .operator }
}

/// A message in version 2 of Phoenix's serializer: `[join_ref, ref, topic, event, payload]`.
struct Frame: Sendable {
  var joinReference: JSON = .null
  var reference: JSON = .null
  var topic: String
  var event: String
  var payload: JSON

  init(_ topic: Topic, _ event: String, _ payload: JSON) {
    self.topic = topic.rawValue
    self.event = event
    self.payload = payload
  }

  init?(_ text: String) {
    guard let parts = (try? JSON.parse(text))?.arrayValue, parts.count == 5, let topic = parts[2].stringValue,
      let event = parts[3].stringValue, parts.prefix(4).allSatisfy({ $0.bytes().count <= 256 })
    else { return nil }
    (joinReference, reference, self.topic, self.event, payload) = (parts[0], parts[1], topic, event, parts[4])
  }

  var text: String { JSON.array([joinReference, reference, .string(topic), .string(event), payload]).text() }

  func answered(_ event: String, _ payload: JSON) -> Frame {
    var answer = self
    (answer.event, answer.payload) = (event, payload)
    return answer
  }

  func answered(_ reply: Reply) -> Frame {
    answered("phx_reply", ["status": reply.isOK ? "ok" : "error", "response": reply.response])
  }
}

struct Reply: Sendable {
  var isOK = true
  var response: JSON

  init(_ response: JSON, isOK: Bool = true) {
    self.response = response
    self.isOK = isOK
  }

  static func error(_ reason: String) -> Reply { Reply(["reason": .string(reason)], isOK: false) }
  static func error(_ error: APIError) -> Reply {
    Reply(["status": "ERROR", "reason": .string(error.reason), "message": .string(error.message)], isOK: false)
  }
}

extension APIError {
  /// In Aetherium's words.
  var reason: String {
    switch code {
    case .unauthenticated: cause == .expired ? "expired" : "invalid_token"
    case .invalid: "invalid_payload"
    default: code.rawValue.lowercased()
    }
  }
}

/// What waits to be sent to one client. One that does not read is disconnected, since it would miss changes.
final class Outgoing: Sendable {
  private static let bytesMax = 32 << 20

  private let stream = AsyncStream.makeStream(of: String.self)
  private let bytes = Atomic(0)
  private let overflow = AsyncStream.makeStream(of: Void.self)

  func send(_ frame: Frame) { send(text: frame.text) }

  func send(text: String) {
    guard bytes.add(text.utf8.count, ordering: .relaxed).newValue <= Self.bytesMax else { return end() }
    stream.continuation.yield(text)
  }

  func end() { overflow.continuation.finish() }
  func untilEnd() async { for await _ in overflow.stream {} }

  func write(to socket: WebSocket) async throws {
    for await text in stream.stream {
      try await socket.send(text)
      bytes.subtract(text.utf8.count, ordering: .relaxed)
    }
  }
}

/// One connection, with the topics that it has joined.
actor PhoenixSocket {
  /// For a client to join its first topic.
  private static let joinTime = Duration.seconds(10)

  private struct Channel {
    let member: Member
    let token: String
    let workspace: Workspace
    /// Lasts while the token is valid.
    let admission: Task<Void, Never>
  }

  private let entrance: Entrance
  private let workspaces: Workspaces
  private let query: (token: String?, server: String?)
  private let outgoing = Outgoing()
  private var channels: [Topic: Channel] = [:]

  private init(_ entrance: Entrance, _ workspaces: Workspaces, query: (token: String?, server: String?)) {
    self.entrance = entrance
    self.workspaces = workspaces
    self.query = query
  }

  static func response(to request: HTTPRequest, _ entrance: Entrance, _ workspaces: Workspaces) async throws
    -> HTTPResponse
  {
    if let version = request.query("vsn").first, !version.hasPrefix("2.") {
      throw APIError.invalid("vsn", "is \"\(version.prefix(80))\"", accepted: "2.0.0")
    }
    let query = (token: request.query("token").first, server: request.query("server_id").first)
    // Only who is known may send the large answers of a device server.
    var configuration = WebSocketConfiguration()
    configuration.messageBytes = 256 << 10
    if let token = query.token, (try? await entrance.call("server", token: token, as: .server) { _ in true }) == true {
      configuration.messageBytes = 8 << 20
    }
    return try WebSocketUpgrade.response(to: request, configuration: configuration) { socket in
      await PhoenixSocket(entrance, workspaces, query: query).run(socket)
    }
  }

  private func run(_ socket: WebSocket) async {
    await withTaskGroup(of: Void.self) { group in
      group.addTask { try? await self.read(socket) }
      group.addTask { [outgoing] in try? await outgoing.write(to: socket) }
      group.addTask { [outgoing] in await outgoing.untilEnd() }
      group.addTask {
        repeat { try? await Task.sleep(for: Self.joinTime) } while await !self.channels.isEmpty && !Task.isCancelled
      }
      await group.next()
      group.cancelAll()
      await socket.close(.goingAway)
    }
    for topic in channels.keys { await leave(topic) }
  }

  private func read(_ socket: WebSocket) async throws {
    while let message = try await socket.receive() {
      guard case .text(let text) = message, let frame = Frame(text) else {
        return await socket.close(.invalidPayload, reason: "accepted: [join_ref, ref, topic, event, payload]")
      }
      await handle(frame)
    }
  }

  private func handle(_ frame: Frame) async {
    if frame.topic == "phoenix", frame.event == "heartbeat" { return outgoing.send(frame.answered(Reply([:]))) }
    guard let topic = Topic(rawValue: frame.topic) else {
      return outgoing.send(frame.answered(.error("unmatched topic")))
    }
    if frame.event == "phx_join" { return await join(topic, frame) }
    guard let channel = channels[topic], await channel.workspace.has(channel.member) else {
      return outgoing.send(frame.answered(.error("unmatched topic")))
    }
    if frame.event == "phx_leave" {
      await leave(topic)
      outgoing.send(frame.answered(Reply([:])))
      return outgoing.send(channel.member.join.answered("phx_close", [:]))
    }
    guard frame.payload.objectValue != nil else { return outgoing.send(frame.answered(.error("invalid_payload"))) }
    guard topic != .server else {
      let reply = await channel.workspace.take(frame.event, frame.payload, from: channel.member)
      if let reply { outgoing.send(frame.answered(reply)) }
      return
    }
    await ask(frame, in: channel)
  }

  private func ask(_ frame: Frame, in channel: Channel) async {
    let (gateway, workspace, outgoing, topic) = (entrance.gateway, channel.workspace, outgoing, channel.member.topic)
    // What follows from a command is told after its reply.
    let replied = AsyncStream.makeStream(of: Void.self)
    let answers = AsyncStream.makeStream(of: Reply.self)
    let name = String(frame.event.unicodeScalars.prefix(64).filter { $0.isASCII && $0.value > 32 })
    do {
      try await entrance.call("\(topic.rawValue)/\(name)", token: channel.token, as: .operator) { caller in
        guard caller.user.isExactly(workspace.owner) else { throw APIError(.unauthenticated, "join again") }
        let request = OperatorRequest(gateway: gateway, caller: caller, workspace: workspace, replied: replied.stream)
        let payload = frame.payload.inSnakeCase()
        let answer =
          topic == .gateway
          ? Workspace.Answer(reply: try await request.askGateway(frame.event, payload))
          : try await request.askAutomata(frame.event, payload)
        answers.continuation.yield(answer.reply)
        if let refusal = answer.refusal { throw refusal }
      }
    } catch { answers.continuation.yield(.error(error)) }
    // The first: that of a refused command has its ids.
    if let reply = await answers.stream.first(where: { _ in true }) { outgoing.send(frame.answered(reply)) }
    replied.continuation.finish()
  }

  private func join(_ topic: Topic, _ frame: Frame) async {
    await leave(topic)
    let server = topic == .server ? frame.payload["server_id"]?.stringValue ?? query.server ?? "" : ""
    guard let token = frame.payload["token"]?.stringValue ?? query.token, !token.isEmpty else {
      return outgoing.send(frame.answered(.error("missing_token")))
    }
    guard topic != .server || !server.isEmpty else { return outgoing.send(frame.answered(.error("missing_server_id"))) }
    let (gateway, entrance) = (entrance.gateway, entrance)
    @Sendable func authorize(_ caller: Caller) throws(APIError) {
      // Both see all devices and automata of the owner, and a server feeds their connections.
      let needs: [(AccessAction, String)] =
        topic == .server
        ? [(.apply, V1.Device.kind), (.get, V1.Automaton.kind), (.send, V1.Automaton.kind)]
        : [(.get, V1.Device.kind), (.logs, V1.Device.kind), (.get, V1.Automaton.kind)]
      for (action, kind) in needs { try gateway.authorize(action, kind: kind, name: nil, by: caller) }
    }
    do {
      let owner = try await entrance.call(topic.rawValue + "/phx_join", token: token, as: topic.role) { caller in
        try authorize(caller)
        return caller.user
      }
      let member = Member(topic: topic, join: frame.answered("", [:]), server: server, outgoing: outgoing)
      let workspace = workspaces[owner]
      try await workspace.join(member)
      let admission = Task {
        try? await entrance.call(topic.rawValue, token: token, as: topic.role, isStream: true) { caller in
          while true {
            try authorize(caller)
            try await Task.sleep(for: .seconds(1))
          }
        }
        if await workspace.leave(member), !Task.isCancelled {
          member.outgoing.send(member.join.answered("phx_error", [:]))
        }
      }
      channels[topic] = Channel(member: member, token: token, workspace: workspace, admission: admission)
    } catch {
      let error = APIError(wrapping: error)
      outgoing.send(
        frame.answered(Reply(["reason": .string(error.reason), "message": .string(error.message)], isOK: false)))
    }
  }

  private func leave(_ topic: Topic) async {
    guard let channel = channels.removeValue(forKey: topic) else { return }
    channel.admission.cancel()
    await channel.workspace.leave(channel.member)
  }
}

/// A client in a topic.
final class Member: Sendable {
  let topic: Topic
  /// Its join, without the payload.
  let join: Frame
  /// The id of a device server.
  let server: String
  let outgoing: Outgoing

  init(topic: Topic, join: Frame, server: String, outgoing: Outgoing) {
    self.topic = topic
    self.join = join
    self.server = server
    self.outgoing = outgoing
  }

  func push(_ event: String, _ payload: JSON) { outgoing.send(Frame(topic, event, payload)) }
}
