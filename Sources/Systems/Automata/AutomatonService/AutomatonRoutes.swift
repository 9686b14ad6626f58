import Automata
import AutomataHost
import AutomataSchema
import CommonSchema
import Control
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import WebSocket
import Wiring

/// API routes of running automata: state, trace, inputs, control.
struct AutomatonRoutes: Sendable {
  let gateway: Gateway
  let host: AutomatonHost
  let placements: (any Placements)?

  var all: [Route] {
    [
      Route(.get, "/v1/automata/{name}/state", automatonState),
      Route(.get, "/v1/automata/{name}/trace", automatonTrace),
      Route(.get, "/v1/automata/{name}/traces", automatonTraces),
      Route(.get, "/v1/automata/{name}/events", automatonEvents).with(.needsNodeOnlyToUpgrade),
      Route(.post, "/v1/automata/{name}/inputs", setAutomatonInputs),
      Route(.post, "/v1/automata/{name}/variables", setAutomatonVariables).with(.controlsWorkload),
    ]
  }

  var workload: Workload { Workload(V1.Automaton.kind, logs: .own(logs), control: .own(controlAutomaton)) }

  /// Maximum number of ticks in a `step`.
  static let stepMax: Int64 = 10_000
  /// Maximum number of values in a request.
  static let valuesMax = 1024

  /// One that runs on the node.
  func automaton(_ context: HTTPContext) async throws -> Resource {
    let automaton = try await gateway.store.get(try gateway.key(kind: V1.Automaton.kind, context))
    try automaton.requireOnNode()
    return automaton
  }

  @Sendable private func automatonState(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["device"])
    try request.requireAccept("application/json")
    let automaton = try await gateway.store.get(try gateway.key(kind: V1.Automaton.kind, context))
    let device = try automaton.device(named: request.query("device"))
    if let placements, automaton.isPlaced { return .json(try await placements.state(of: automaton, on: device)) }
    return .json(try await state(of: automaton))
  }

  @Sendable private func automatonTrace(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["follow", "tail", "kinds", "run"])
    try request.requireAccept("application/x-ndjson")
    let follow = try request.queryFlag("follow")
    let tail = try request.queryInteger("tail", 0...1_000_000).map { Int($0) }
    let run = try request.queryInteger("run", 1...Int64(UInt32.max)).map { UInt32($0) }
    let kinds = try AutomatonRoutes.lineKinds(request)
    let lines = try await trace(
      of: try await automaton(context), kinds: kinds, run: run, tail: tail, follow: follow)
    var headers = HTTPHeaders()
    headers.add("content-type", "application/x-ndjson")
    let body = HTTPResponse.Body.stream(length: nil) { writer in
      for await part in lines { try await writer.write(part) }
    }
    return HTTPResponse(status: .ok, headers: headers, body: body)
  }

  @Sendable private func automatonTraces(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    return .json([
      "items": .array(
        await host.traceRuns(of: try await automaton(context).metadata.uid).map { run in
          [
            "run": .integer(Int64(run.number)), "current": .bool(run.isCurrent),
            "whole": .bool(run.isWhole), "files": .integer(Int64(run.files)), "bytes": .integer(run.bytes),
            "writtenAt": .string(Timestamp(milliseconds: run.writtenAt).description),
          ]
        })
    ])
  }

  /// Over a WebSocket: the current state, then each line of the trace as a message. As a plain request: the events of
  /// the resource, as for every kind.
  @Sendable private func automatonEvents(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    guard request.headers.contains("upgrade", token: "websocket") else {
      return try await gateway.events(of: try gateway.key(kind: V1.Automaton.kind, context), request)
    }
    let caller = try context.caller()
    try request.checkQuery(["kinds"])
    let kinds =
      try AutomatonRoutes.lineKinds(request) ?? AutomatonRoutes.eventKinds.values.reduce(into: []) { $0.formUnion($1) }
    let automaton = try await automaton(context)
    // Subscribes before reading the state, so that no line in between is missed.
    let lines = try await trace(of: automaton, kinds: kinds, run: nil, tail: 0, follow: true)
    let state = try await state(of: automaton)
    return try WebSocketUpgrade.response(to: request) { [self] socket in
      try await gateway.withExpiry(of: caller, socket) {
        try await socket.send((["kind": "state", "state": state] as JSON).text())
        for await part in lines {
          try await socket.send(all: part.split(separator: 10).map { .text(String(decoding: $0, as: UTF8.self)) })
        }
      }
    }
  }

  /// The kinds that clients can request, as kinds of trace lines (docs/reference/automata-traces.md).
  static let eventKinds: [String: Set<String>] = [
    "state": ["start", "stop", "pause", "resume", "reset", "restore", "force", "safe", "live"],
    "transitions": ["transition"],
    "outputs": ["output"], "inputs": ["input", "raise", "silent"], "variables": ["variable"], "logs": ["log", "print"],
    "errors": ["error"],
  ]

  private static func lineKinds(_ request: HTTPRequest) throws(APIError) -> Set<String>? {
    guard let text = request.query("kinds").first else { return nil }
    var chosen: Set<String> = []
    for word in text.split(separator: ",", omittingEmptySubsequences: false) {
      guard let kinds = eventKinds[String(word)] else {
        throw .invalid(
          "kinds", "has \"\(word.prefix(80))\"", accepted: eventKinds.keys.sorted().joined(separator: ","))
      }
      chosen.formUnion(kinds)
    }
    return chosen
  }

  // MARK: Changing

  @Sendable private func setAutomatonInputs(
    _ request: HTTPRequest, _ context: HTTPContext
  ) async throws -> HTTPResponse { try await set(areInputs: true, request, context) }

  @Sendable private func setAutomatonVariables(
    _ request: HTTPRequest, _ context: HTTPContext
  ) async throws -> HTTPResponse { try await set(areInputs: false, request, context) }

  private func set(areInputs: Bool, _ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["device"])
    try request.requireAccept("application/json")
    let key = try gateway.key(kind: V1.Automaton.kind, context)
    let document = try await request.document()
    guard let values = document.objectValue else {
      throw APIError.invalid("body", "is \(document.typeName)", accepted: "object of names and values")
    }
    guard (1...AutomatonRoutes.valuesMax).contains(values.count) else {
      throw APIError.invalid("body", "has \(values.count) values", accepted: "1 to \(AutomatonRoutes.valuesMax)")
    }
    let automaton = try await gateway.store.get(key)
    let device = try automaton.device(named: request.query("device"))
    if let placements, automaton.isPlaced {
      return .json(try await placements.perform(.set(values, areInputs: areInputs), on: automaton, device: device))
    }
    let inputs = try HostedSpec.Input.read(values, of: try await model(of: automaton), areInputs: areInputs)
    return try await perform(.set(inputs), on: automaton)
  }

  @Sendable private func controlAutomaton(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["device"])
    try request.requireAccept("application/json")
    let key = try gateway.key(kind: V1.Automaton.kind, context)
    let document = try await request.document()
    let automaton = try await gateway.store.get(key)
    let device = try automaton.device(named: request.query("device"))
    if let placements, automaton.isPlaced {
      return .json(try await placements.perform(try Self.action(document), on: automaton, device: device))
    }
    let command = try await command(document, for: automaton)
    guard automaton.isDeclaredStopped, [.start, .reset].contains(command) else {
      return try await perform(command, on: automaton)
    }
    // While it is still stopped, so that it starts only once.
    if command == .reset { _ = try await perform(.reset, on: automaton) }
    try await gateway.startStopped(automaton)
    return .json(try await state(of: automaton))
  }

  private static func action(_ document: JSON) throws(APIError) -> PlacedAction {
    var reader = try FieldReader(document, path: "")
    let word = try reader.string("action")
    let plain: [String: PlacedAction] = [
      "pause": .pause, "resume": .resume, "stop": .stop, "start": .start, "reset": .reset, "restart": .reset,
    ]
    guard let action = word == "force" ? .force(state: try reader.string("state")) : plain[word] else {
      throw .invalid(
        "action", "is \"\(word.prefix(80))\"", accepted: "on a device: pause, resume, stop, start, reset, force")
    }
    try reader.refuseUnknown()
    return action
  }

  private func command(_ document: JSON, for automaton: Resource) async throws(APIError) -> LiveCommand {
    var reader = try FieldReader(document, path: "")
    let word = try reader.string("action")
    let command: LiveCommand
    switch word {
    case "pause": command = .pause
    case "resume": command = .resume
    case "stop": command = .stop
    case "start": command = .start
    case "reset", "restart": command = .reset
    case "step":
      let (count, most) = (try reader.optionalInteger("count") ?? 1, AutomatonRoutes.stepMax)
      guard (1...most).contains(count) else { throw .invalid("count", "is \(count)", accepted: "1 to \(most)") }
      command = .step(Int(count))
    case "raise":
      let event = try reader.string("event")
      guard (1...256).contains(event.utf8.count) else {
        throw .invalid("event", "has \(event.utf8.count) bytes", accepted: "1 to 256 bytes")
      }
      command = .raise(Array(event.utf8))
    case "force":
      let name = try reader.string("state")
      let model = try await model(of: automaton)
      guard let state = model.state(named: Array(name.utf8)) else {
        throw .invalid(
          "state", "is \"\(name.prefix(80))\"",
          accepted: model.states.prefix(40).map { String(decoding: $0.name, as: UTF8.self) }.joined(separator: ", "))
      }
      command = .force(state)
    default:
      throw .invalid(
        "action", "is \"\(word.prefix(80))\"", accepted: "pause, resume, step, stop, start, reset, force, raise")
    }
    try reader.refuseUnknown()
    return command
  }

  // MARK: The host

  private func state(of automaton: Resource) async throws(APIError) -> JSON {
    do throws(HostError) { return try await host.status(automaton.metadata.uid).json(of: automaton) } catch {
      throw APIError(host: error, automaton)
    }
  }

  /// - Returns: the state afterwards.
  private func perform(_ command: LiveCommand, on automaton: Resource) async throws(APIError) -> HTTPResponse {
    do throws(HostError) {
      return .json(try await host.perform(command, on: automaton.metadata.uid).json(of: automaton))
    } catch {
      throw APIError(host: error, automaton)
    }
  }

  private func model(of automaton: Resource) async throws(APIError) -> Automaton {
    guard let spec = await host.spec(of: automaton.metadata.uid) else {
      throw APIError(host: .noSuchAutomaton(automaton.metadata.uid), automaton)
    }
    return spec.automaton.model
  }

  /// The trace of an automaton, in chunks of several lines.
  ///
  /// - Parameters:
  ///   - kinds: only lines of these kinds; `nil` for all lines including the header.
  ///   - run: the number of an earlier run; `nil` for the current one.
  ///   - tail: only this many of the last retained lines, without the header.
  private func trace(
    of automaton: Resource, kinds: Set<String>?, run: UInt32?, tail: Int?, follow: Bool
  ) async throws(APIError) -> AsyncStream<[UInt8]> {
    let stream: TraceStream
    do throws(HostError) {
      stream = try await host.trace(
        of: automaton.metadata.uid, TraceFilter(kinds: kinds), run: run, tail: tail, follows: follow)
    } catch {
      throw APIError(host: error, automaton)
    }
    // Chunks are pulled one at a time, so a slow client holds up only the disk reads and the feed, whose buffer is
    // bounded.
    return AsyncStream(
      unfolding: {
        var iterator = stream.makeAsyncIterator()
        return await iterator.next()
      }, onCancel: { stream.cancel() })
  }
}

extension APIError {
  init(host error: HostError, _ automaton: Resource) {
    // After a restart of the daemon, an automaton keeps its stored status until the controller reaches it.
    // Only the status of a loaded automaton has a start time, whether it runs, is stopped or has failed.
    let wasLoaded = V1.Automaton.Status(automaton.status).startedAt != nil
    let isStarting = automaton.commonStatus.reason == "Starting"
    switch error {
    case .noSuchAutomaton where wasLoaded || isStarting:
      self.init(.unavailable, "automaton \(automaton.metadata.name) is being started or resumed; try again")
    case .noSuchAutomaton where automaton.phase == "Failed":
      let cause = automaton.commonStatus.message ?? ""
      self.init(.failedPrecondition, "automaton \(automaton.metadata.name) cannot run: \(cause)")
    case .noSuchAutomaton:
      self.init(.failedPrecondition, "automaton \(automaton.metadata.name) has not been started yet")
    case .unknown, .value: self.init(.invalid, error.description)
    case .refused, .cycle, .tooMany, .unusableSnapshot: self.init(.failedPrecondition, error.description)
    case .storage: self.init(.unavailable, error.description)
    }
  }
}
