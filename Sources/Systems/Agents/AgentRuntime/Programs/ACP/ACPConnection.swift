import JSON
import JSONRPC

/// JSON-RPC on the standard input and output of a program. All else that it prints goes to the log.
final class ACPConnection {
  private let child: Child
  private let agent: Agent
  private var lines = Lines()
  private var received: ArraySlice<[UInt8]> = []
  private var errors: [UInt8] = []
  private var requestCount: Int64 = 0
  private var wasWoken = false

  init(_ child: Child, for agent: Agent) { (self.child, self.agent) = (child, agent) }

  var hasEnded: Bool { child.hasEnded }

  /// It is written while ``next(by:)`` waits.
  func send(_ message: RPCMessage) { child.send(message.line, isLast: false) }

  /// - Returns: its id.
  func request(_ method: String, _ parameters: JSON) -> JSON {
    requestCount += 1
    send(.request(id: .integer(requestCount), method: method, parameters: parameters))
    return .integer(requestCount)
  }

  /// - Returns: `nil` at the deadline, and when the agent's `work` is raised.
  func next(by deadline: SuspendingClock.Instant?) throws -> RPCMessage? {
    while true {
      while let line = received.popFirst() {
        // A banner without a line feed, or an escape sequence, may come before a message.
        let start = line.position(of: 123) ?? 0
        let message = try? RPCMessage(Array(line[start...]))
        if !line.isEmpty, message == nil || start > 0 {
          agent.log("not ACP: " + line.prefix(message == nil ? 1000 : start).text, level: "warn")
        }
        if let message { return message }
      }
      guard let event = try nextEvent(by: deadline) else { return nil }
      switch event {
      case .output(let bytes, isErrors: false): received = try lines.add(bytes)[...]
      case .output(let bytes, isErrors: true):
        errors = (errors + bytes).suffix(1000)
        for line in bytes.split(separator: 10) { agent.log(line.text) }
      case .exit(let status):
        throw Failure("the program exited with status \(status): \(errors.text)", code: "TURN_ERROR")
      }
    }
  }

  private func nextEvent(by deadline: SuspendingClock.Instant?) throws -> Child.Event? {
    // A terminal that prints without pause must not keep the program from being heard.
    if exchange(&wasWoken, with: false) {
      do { return try child.next(by: .now + .milliseconds(2)) } catch let failure as Failure where failure == .timedOut
      {}
    }
    do { return try child.next(by: deadline, unless: agent.work) } catch let failure as Failure
      where failure == .cancelled || failure == .timedOut
    {
      agent.work.clear()
      wasWoken = true
      return nil
    }
  }
}
