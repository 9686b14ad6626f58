import ContainersSchema
import Control
import Gateway
import HTTP
import HTTPServer
import JSON
import KernelEvents
import Model
import Node
import NodeAPI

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
      // The cells of deployments and pods have names below theirs.
      var kind = V1.Cell.kind
      for other in [V1.Deployment.kind, V1.Pod.kind] where gateway.allows(.get, kind: other, name: cell, by: caller) {
        if try await gateway.store.find(ResourceKey(owner: caller.user, kind: other, name: cell)) != nil {
          kind = other
        }
      }
      try gateway.authorize(.get, kind: kind, name: cell, by: caller)
      _ = try await gateway.store.get(ResourceKey(owner: caller.user, kind: kind, name: cell))
    }
    let wants = gateway.eventFilter(cell: cell, for: caller)
    guard try request.queryFlag("follow") else {
      var lines: [UInt8] = []
      var others = OtherWorkloads(below: cell, owner: caller.user, gateway: gateway)
      for record in await gateway.controller.events(owner: caller.user) {
        guard let key = record.key, key.kind == V1.Cell.kind || key.kind == V1.Process.kind,
          let cell = key.kind == V1.Cell.kind ? key.name : ResourceName.parent(key.name), wants(key.owner, cell),
          gateway.allows(.get, kind: key.kind, name: key.name, by: caller), try await !others.contain(cell: cell)
        else { continue }
        let event = V1.ProcessEvent(
          time: record.at, type: "phase", cell: cell,
          process: key.kind == V1.Process.kind ? ResourceName.leaf(key.name) : nil,
          message: record.message)
        lines += event.json.bytes() + [0x0A]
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
      var others = OtherWorkloads(below: cell, owner: caller.user, gateway: gateway)
      while let element = await events.next() {
        if case .event(_, let origin) = element, try await others.contain(cell: origin.cell) { continue }
        try await writer.write(element.json.bytes() + [0x0A])
      }
      try Task.checkCancellation()
    }
    return HTTPResponse(status: .ok, headers: ["content-type": "application/x-ndjson"], body: body)
  }
}

/// The pods and deployments whose names are below that of the selected workload, such as `shop/db` for `shop`. An event
/// has only the name of its cell, which may be gone by now.
private struct OtherWorkloads {
  private static let answersMax = 1024

  private let selected: String?
  private let owner: String
  private let gateway: Gateway
  private var answers: [String: Bool] = [:]

  init(below selected: String?, owner: String, gateway: Gateway) {
    self.selected = selected
    self.owner = owner
    self.gateway = gateway
  }

  /// Returns whether a cell is part of one of them.
  mutating func contain(cell: String) async throws -> Bool {
    guard let selected else { return false }
    if let answer = answers[cell] { return answer }
    let makers = try await gateway.possibleMakers(of: V1.Cell.key(owner: owner, name: cell))
    let answer = makers.contains { $0.metadata.name.count > selected.count }
    if answers.count >= Self.answersMax { answers = [:] }
    answers[cell] = answer
    return answer
  }
}

extension Gateway {
  /// Returns the deployments and pods that may have made a cell or process of which only the name is known.
  func possibleMakers(of part: ResourceKey) async throws -> [Resource] {
    var makers: [Resource] = []
    for container in kinds.possibleContainers(of: part) {
      for kind in [V1.Deployment.kind, V1.Pod.kind] {
        let key = ResourceKey(owner: part.owner, kind: kind, name: container.name)
        if let maker = try await store.find(key) { makers.append(maker) }
      }
    }
    return makers
  }

  /// Selects the caller's cells that the caller may read.
  ///
  /// - Parameter cell: only that one and those in it.
  public func eventFilter(cell: String?, for caller: Caller) -> @Sendable (_ owner: String, _ cell: String) -> Bool {
    { [self] owner, name in
      owner.isExactly(caller.user) && cell.map { name == $0 || name.hasPrefix($0 + "/") } != false
        && allows(.get, kind: V1.Cell.kind, name: name, by: caller)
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
      var line = V1.ProcessEvent(
        time: Timestamp(wall: event.time), type: "", cell: origin.cell, process: ResourceName.leaf(origin.process),
        program: event.name, pid: Int64(event.process),
        cellPid: event.innerProcess > 0 ? Int64(event.innerProcess) : nil)
      switch event.kind {
      case .started(let parent):
        line.type = "fork"
        line.parent = Int64(parent)
      case .executed: line.type = "start"
      case .outOfMemory: line.type = "oom"
      case .exited(let code, let signal):
        line.type = "exit"
        if signal == 0 { line.exitCode = Int64(code) } else { line.signal = SignalName.name(signal) }
      case .signal(let number, _, let sender, _):
        line.type = "signal"
        line.signal = SignalName.name(number)
        line.sender = sender.map { Int64($0) }
      }
      return line.json
    }
  }
}
