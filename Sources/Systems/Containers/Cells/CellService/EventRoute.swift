import NodeAPI
import Control
import Gateway
import HTTP
import HTTPServer
import JSON
import KernelEvents
import Model
import Node

extension CellRoutes {
  /// Recent changes of the phases of cells and processes; with `follow`, what happens to processes from now on.
  @Sendable func events(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["cell", "follow"])
    try request.requireAccept("application/x-ndjson")
    let (caller, cell) = (try context.caller(), request.query("cell").first)
    if let cell {
      guard ResourceName.isValid(cell) else {
        throw APIError.invalid("cell", "is \"\(cell.prefix(80))\"", accepted: ResourceName.accepted)
      }
      try gateway.authorize(.get, kind: "Cell", name: cell, by: caller)
      _ = try await gateway.find(ResourceKey(owner: caller.user, kind: "Cell", name: cell))
    }
    let wants = gateway.eventFilter(cell: cell, for: caller)
    guard try request.queryFlag("follow") else {
      let lines = await gateway.controller.events(owner: caller.user).flatMap { record -> [UInt8] in
        guard let key = record.key, key.kind == "Cell" || key.kind == "Process",
          let cell = key.kind == "Cell" ? key.name : ResourceName.parent(key.name), wants(key.owner, cell),
          gateway.allows(.get, kind: key.kind, name: key.name, by: caller)
        else { return [] }
        var json: JSONObject = ["time": .string(record.at.description), "type": "phase", "cell": .string(cell)]
        if key.kind == "Process" { json["process"] = .string(ResourceName.leaf(key.name)) }
        json["message"] = .string(record.message)
        return JSON.object(json).bytes() + [0x0A]
      }
      return HTTPResponse(contentType: "application/x-ndjson", lines)
    }
    let events = await node.processEvents.subscribe { wants($0.owner, $0.cell) }
    let body = HTTPResponse.Body.stream(length: nil) { writer in
      let kinds =
        events.kinds == .all
        ? "signals, starts, exits and out-of-memory kills"
        : "starts, exits and out-of-memory kills; `aetherd features` says why the kernel does not report more"
      try await writer.write(JSON.notice("listening", "listening for " + kinds).bytes() + [0x0A])
      while let element = await events.next() { try await writer.write(element.json.bytes() + [0x0A]) }
      try Task.checkCancellation()
    }
    return HTTPResponse(status: .ok, headers: ["content-type": "application/x-ndjson"], body: body)
  }
}

extension Gateway {
  /// Selects the caller's cells that the caller may read.
  ///
  /// - Parameter cell: only that one and those in it.
  public func eventFilter(cell: String?, for caller: Caller) -> @Sendable (_ owner: String, _ cell: String) -> Bool {
    { [self] owner, name in
      owner.isExactly(caller.user) && cell.map { name == $0 || name.hasPrefix($0 + "/") } != false
        && allows(.get, kind: "Cell", name: name, by: caller)
    }
  }
}

extension JSON {
  fileprivate static func notice(_ type: String, _ message: String) -> JSON {
    ["time": .string(Timestamp.now().description), "type": .string(type), "message": .string(message)]
  }
}

extension ProcessEvents.Element {
  fileprivate var json: JSON {
    switch self {
    case .lost(let count): return .notice("lost", "\(count) events were lost: they came faster than they were read")
    case .event(let event, let origin):
      var json: JSONObject = [
        "time": .string(Timestamp(wall: event.time).description), "cell": .string(origin.cell),
        "process": .string(ResourceName.leaf(origin.process)), "program": .string(event.name),
        "pid": .integer(Int64(event.process)),
      ]
      if event.innerProcess > 0 { json["cellPid"] = .integer(Int64(event.innerProcess)) }
      switch event.kind {
      case .started(let parent): (json["type"], json["parent"]) = ("fork", .integer(Int64(parent)))
      case .executed: json["type"] = "start"
      case .outOfMemory: json["type"] = "oom"
      case .exited(let code, 0): (json["type"], json["exitCode"]) = ("exit", .integer(Int64(code)))
      case .exited(_, let signal): (json["type"], json["signal"]) = ("exit", .string(SignalName.name(signal)))
      case .signal(let number, _, let sender, _):
        (json["type"], json["signal"]) = ("signal", .string(SignalName.name(number)))
        json["sender"] = sender.map { .integer(Int64($0)) }
      }
      return .object(json)
    }
  }
}
