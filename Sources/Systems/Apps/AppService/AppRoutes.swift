import AppDevices
import AppFormat
import AppsSchema
import Artifacts
import Bytes
import CommonSchema
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Store
import WebSocket
import Wiring

/// The API routes of apps beyond the resources themselves: state, logs, metrics, commands, capabilities, and uploads.
struct AppRoutes: Sendable {
  let gateway: Gateway
  let apps: InstalledApps
  /// The uploaded modules and packages.
  let artifacts: ArtifactStore
  let placements: (any Placements)?

  var all: [Route] { appRoutes + uploadRoutes + akiraRoutes }

  var workload: Workload {
    var workload = Workload(V1.App.kind, logs: .own(appLogs), control: .own(controlApp), usage: .parts)
    workload.describe = { row, app, _ in row.restarts = Typed<V1.App>(expecting: app).status.restarts }
    return workload
  }

  private var appRoutes: [Route] {
    [
      Route(.get, "/v1/apps/{name}/state", appState),
      Route(.get, "/v1/apps/{name}/stats", appStatistics),
      Route(.get, "/v1/apps/{name}/crashes", appCrashes),
      Route(.get, "/v1/apps/{name}/audit", appAudit),
      Route(.get, "/v1/apps/{name}/screen", appScreen),
      Route(.get, "/v1/apps/{name}/frames", appFrames),
      Route(.post, "/v1/apps/{name}/commands", commandApp),
      Route(.post, "/v1/apps/{name}/buttons", holdButtons),
      Route(.post, "/v1/apps/{name}/capabilities", changeCapabilities).with(.needsOnlyStore),
      Route(.get, "/v1/app-events", appEvents),
    ]
  }

  static let commandBytesMax = 4096

  private func app(_ context: HTTPContext) async throws -> Resource {
    try await gateway.store.get(try gateway.key(kind: V1.App.kind, context))
  }

  // MARK: Reading

  private func plain(_ request: HTTPRequest, query: Set<String> = []) throws {
    try request.checkQuery(query)
    try request.requireAccept("application/json")
  }

  @Sendable private func appState(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try plain(request, query: ["device"])
    let app = try await app(context)
    let device = try app.device(named: request.query("device"))
    if let placements, app.isPlaced { return .json(try await placements.state(of: app, on: device)) }
    return .json(try await apps.state(of: app))
  }

  @Sendable private func appStatistics(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try plain(request)
    return .json(try await apps.statistics(of: try await app(context)))
  }

  @Sendable private func appCrashes(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try plain(request)
    return .json(["items": .array(try await apps.crashes(of: try await app(context)))])
  }

  @Sendable private func appAudit(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try plain(request)
    return .json(["items": .array(try await apps.audit(of: try await app(context)))])
  }

  @Sendable private func appScreen(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("image/png")
    return HTTPResponse(contentType: "image/png", try await apps.screen(of: try await app(context)))
  }

  @Sendable private func appFrames(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let caller = try context.caller()
    try request.checkQuery([])
    let (screen, name) = try await apps.display(of: try await app(context))
    return try WebSocketUpgrade.response(to: request) { [self] socket in
      try await gateway.withExpiry(of: caller, socket) {
        try await screen.sendFrames(of: name) { try await socket.send($0) }
      }
    }
  }

  @Sendable private func appLogs(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkSingleLogQuery(further: ["from"])
    try request.requireAccept("text/plain", "application/x-ndjson")
    let isJSON = !request.accepts("text/plain")
    let hasTimes = try request.queryFlag("timestamps")
    var wanted = AppLogRequest()
    wanted.follow = try request.queryFlag("follow")
    wanted.tail = try request.queryInteger("tail", 0...1_000_000).map { Int($0) }
    wanted.from = try request.queryInteger("from", 0...Int64.max).map { UInt64($0) }
    let since = try request.queryTime("since")
    let lines = try await apps.logs(of: try await app(context), wanted)
    var headers = HTTPHeaders()
    headers.add("content-type", isJSON ? "application/x-ndjson" : "text/plain; charset=utf-8")
    let body = HTTPResponse.Body.stream(length: nil) { writer in
      for await part in lines {
        var bytes: [UInt8] = []
        for line in part where line.time >= since ?? line.time {
          line.write(to: &bytes, isJSON: isJSON, hasTime: hasTimes)
        }
        try await writer.write(bytes)
      }
    }
    return HTTPResponse(status: .ok, headers: headers, body: body)
  }

  /// A WebSocket that sends each state change of the caller's apps as a message.
  @Sendable private func appEvents(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let caller = try context.caller()
    try request.checkQuery([])
    // Subscribes before answering, so that the client misses nothing from then on.
    let events = await apps.events(owner: caller.user)
    return try WebSocketUpgrade.response(to: request) { [self] socket in
      try await gateway.withExpiry(of: caller, socket) {
        for await event in events { try await socket.send(event.text()) }
      }
    }
  }

  // MARK: Changing

  @Sendable private func controlApp(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try plain(request, query: ["device"])
    let key = try gateway.key(kind: V1.App.kind, context)
    var reader = try FieldReader(try await request.document(), path: "")
    let word = try reader.string("action")
    try reader.refuseUnknown()
    guard let action = AppAction(rawValue: word) else {
      throw APIError.invalid(
        "action", "is \"\(word.prefix(80))\"", accepted: AppAction.allCases.map(\.rawValue).joined(separator: ", "))
    }
    let app = try await gateway.store.get(key)
    let device = try app.device(named: request.query("device"))
    guard let placements, app.isPlaced else { return .json(try await perform(action, on: app)) }
    let placed: PlacedAction =
      switch action {
      case .start: .start
      case .stop: .stop
      case .restart: .reset
      case .rollback:
        throw APIError(.failedPrecondition, "devices keep one version of an app; apply the previous one again")
      }
    return .json(try await placements.perform(placed, on: app, device: device))
  }

  /// For an app on the node.
  ///
  /// - Returns: the state afterwards.
  func perform(_ action: AppAction, on app: Resource) async throws -> JSON {
    guard app.isDeclaredStopped, [.start, .restart].contains(action) else {
      return try await apps.perform(action, on: app)
    }
    try app.requireOnNode()
    try await gateway.startStopped(app)
    return try await apps.state(of: app)
  }

  /// The app receives the command and, after a space, its arguments: a string as it is, any other value as JSON.
  /// Returns the app's answer.
  @Sendable private func commandApp(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try plain(request, query: ["device"])
    let key = try gateway.key(kind: V1.App.kind, context)
    let document = try await request.document()
    var reader = try FieldReader(document, path: "")
    let name = try reader.string("command")
    let seconds = try reader.optionalInteger("timeoutSeconds") ?? 5
    var message = name
    if let arguments = document["arguments"], !arguments.isNull {
      message += " " + (arguments.stringValue ?? arguments.text())
    }
    for member in document.objectValue?.names ?? []
    where !["command", "arguments", "timeoutSeconds"].contains(member) {
      throw APIError.invalid(
        String(member.prefix(80)), "is not a known field", accepted: "command, arguments, timeoutSeconds")
    }
    guard (1...256).contains(name.utf8.count) else {
      throw APIError.invalid("command", "has \(name.utf8.count) bytes", accepted: "1 to 256 bytes")
    }
    guard (1...60).contains(seconds) else {
      throw APIError.invalid("timeoutSeconds", "is \(seconds)", accepted: "1 to 60")
    }
    let bytes = Array(message.utf8)
    guard bytes.count <= AppRoutes.commandBytesMax else {
      throw APIError.invalid(
        "arguments", "make a message of \(bytes.count) bytes", accepted: "up to \(AppRoutes.commandBytesMax)")
    }
    let app = try await gateway.store.get(key)
    let device = try app.device(named: request.query("device"))
    let answer =
      if let placements, app.isPlaced {
        try await placements.send(command: bytes, timeout: .seconds(seconds), to: app, on: device)
      } else {
        try await apps.send(bytes, timeout: .seconds(seconds), to: app)
      }
    if let json = try? JSON.parse(answer) { return .json(["answer": json]) }
    if let text = String(validating: answer, as: UTF8.self) { return .json(["answer": .string(text)]) }
    return .json(["answerBase64": .string(Base64.encode(answer))])
  }

  @Sendable private func holdButtons(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try plain(request)
    var reader = try FieldReader(try await request.document(), path: "")
    let names = try reader.stringArray("held")
    try reader.refuseUnknown()
    var held: [AppButton] = []
    for (index, name) in names.enumerated() {
      guard let button = AppButton.allCases.first(where: { $0.name == name }) else {
        throw APIError.invalid(
          "held[\(index)]", "is \"\(name.prefix(80))\"",
          accepted: AppButton.allCases.map(\.name).joined(separator: ", "))
      }
      held.append(button)
    }
    try await apps.hold(held, for: try await app(context))
    return .json(["held": .array(names.map { JSON.string($0) })])
  }

  /// Changes `spec.capabilities`, which the node applies immediately.
  @Sendable private func changeCapabilities(
    _ request: HTTPRequest, _ context: HTTPContext
  ) async throws -> HTTPResponse {
    try plain(request)
    let key = try gateway.key(kind: V1.App.kind, context)
    var reader = try FieldReader(try await request.document(), path: "")
    let granted = try known(try reader.stringArray("grant"), "grant")
    let revoked = try known(try reader.stringArray("revoke"), "revoke")
    try reader.refuseUnknown()
    guard !granted.isEmpty || !revoked.isEmpty else {
      throw APIError.invalid("grant", "and revoke are empty", accepted: "names of capabilities")
    }
    for _ in 0..<5 {
      var app = try await gateway.store.get(V1.App.self, key)
      try authorizeDevices(of: app.untyped, by: try context.caller())
      let present = app.spec[.capabilities] ?? app.status.capabilities?[.granted]
      app.spec.capabilities = capabilityList(present, grant: granted, revoke: revoked)
      do {
        return .resource(try await gateway.declare(app.untyped, expected: app.metadata.revision))
      } catch StoreError.conflict {
        continue
      }
    }
    throw APIError(.conflict, "app \(key.name) was changed by another client meanwhile; try again")
  }

  private func known(_ names: [String], _ field: String) throws(APIError) -> [String] {
    for (index, name) in names.enumerated() where apps.capabilities.capabilities(named: name).isEmpty {
      throw .invalid(
        "\(field)[\(index)]", "is \"\(name.prefix(80))\"",
        accepted: "*, PREFIX.*, " + apps.capabilities.names(of: apps.capabilities.registered).joined(separator: ", "))
    }
    return names
  }

  /// The new list. Existing names keep their spelling where possible; if the resource has no list, it starts from the
  /// app's current capabilities.
  private func capabilityList(_ present: JSON?, grant: [String], revoke: [String]) -> [String] {
    let registry = apps.capabilities
    let taken = registry.capabilities(named: revoke)
    // An app that is not installed yet and has no list starts from all capabilities except privileged ones.
    let names =
      present?.arrayValue?.compactMap(\.stringValue)
      ?? registry.names(of: CapabilitySet(mask: registry.registered.mask & ~CapabilitySet.privileged.mask))
    var list: [String] = []
    for name in names {
      let set = registry.capabilities(named: name)
      if set.containsAny(of: taken) {
        list += registry.names(of: CapabilitySet(mask: set.mask & ~taken.mask))
      } else {
        list.append(name)
      }
    }
    for name in grant {
      let set = registry.capabilities(named: name)
      if registry.capabilities(named: list).intersection(set) != set { list.append(name) }
    }
    return list
  }
}

extension AppLogLine {
  /// The line, ending in a line feed.
  fileprivate func write(to output: inout [UInt8], isJSON: Bool, hasTime: Bool) {
    if isJSON {
      let entry: JSON = [
        "number": .integer(Int64(clamping: number)), "time": .string(time.description), "level": .string(level),
        "line": .string(text),
      ]
      entry.write(to: &output)
    } else {
      if hasTime { output += "\(time) ".utf8 }
      output += text.utf8
    }
    output.append(0x0A)
  }
}
