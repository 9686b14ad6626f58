import Glibc
import JSON
import Synchronization

/// The service `process.Process`.
final class Commands: Sendable {
  private static let runningMax = 512
  /// Those that have ended are kept for clients that come back later.
  private static let endedMax = 64
  private static let endedBytesMax = 8 << 20

  /// In the order of their start.
  private let all = Mutex([Command]())

  func start(_ call: EnvdCall, as account: Account, of agent: Agent) throws {
    let (request, deadline) = (try call.message(), try call.deadline)
    guard all.withLock({ $0.count(where: \.isRunning) }) < Self.runningMax else {
      throw Failure(.resourceExhausted, "\(Self.runningMax) commands are running already")
    }
    let configuration = agent.configuration
    let command = try Command(
      request, as: account, in: configuration.e2bProcess.directory ?? "", environment: configuration.environment,
      deadline: deadline, onEnd: forgetOld)
    all.withLock { $0.append(command) }
    try command.follow(call, isStart: true, of: agent)
  }

  @Sendable private func forgetOld() {
    all.withLock { all in
      var (count, bytes) = (0, 0)
      let ended = all.compactMap { command in command.endedAt.map { (at: $0, command: command) } }
      for (_, command) in ended.sorted(by: { $0.at > $1.at }) {
        (count, bytes) = (count + 1, bytes + command.heldBytes)
        if count > Self.endedMax || bytes > Self.endedBytesMax { all.removeAll { $0 === command } }
      }
    }
  }

  func connect(_ call: EnvdCall, of agent: Agent) throws {
    try find(call.message(), mayHaveEnded: true).follow(call, isStart: false, of: agent)
  }

  func list() -> JSON {
    let running = all.withLock { $0.filter(\.isRunning) }.map {
      JSON.null.with(["pid": .whole($0.pid), "config": $0.configuration, "tag": $0.tag.map(JSON.string)])
    }
    return ["processes": .array(running)]
  }

  func update(_ request: JSON) throws -> JSON {
    try find(request).resize(request)
    return [:]
  }

  func sendInput(_ request: JSON) throws -> JSON {
    try find(request).write(request["input"] ?? [:])
    return [:]
  }

  func streamInput(_ call: EnvdCall) throws {
    var command = try find(call.message()["start"] ?? [:])
    while let message = try call.nextMessage() {
      try call.checkDeadline()
      if let start = message["start"] { command = try find(start) }
      if let data = message["data"] { try command.write(data["input"] ?? [:]) }
    }
    try call.send(Array("{}".utf8))
    try call.end()
  }

  func sendSignal(_ request: JSON) throws -> JSON {
    switch request["signal"] ?? .null {
    case "SIGNAL_SIGKILL", 9: try find(request).signal(SIGKILL)
    case "SIGNAL_SIGTERM", 15: try find(request).signal(SIGTERM)
    case let other:
      throw Failure("signal is \(other.bytes().prefix(80).text); accepted: SIGNAL_SIGKILL, SIGNAL_SIGTERM")
    }
    return [:]
  }

  func closeInput(_ request: JSON) throws -> JSON {
    try find(request).closeInput()
    return [:]
  }

  private func find(_ request: JSON, mayHaveEnded: Bool = false) throws -> Command {
    let selector = request["process"] ?? [:]
    let (pid, tag) = (try selector.number("pid", upTo: Int(UInt32.max)), try selector.string("tag"))
    guard let name = pid.map({ "pid \($0)" }) ?? tag.map({ "tag \($0.prefix(80))" }) else {
      throw Failure("process has neither pid nor tag")
    }
    let matches = all.withLock { $0.filter { pid == nil ? $0.tag == tag : Int($0.pid) == pid } }
    guard let command = matches.last(where: \.isRunning) ?? (mayHaveEnded ? matches.last : nil) else {
      throw Failure(.notFound, "process with \(name) not found")
    }
    return command
  }
}
