import Glibc
import JSON
import JSONRPC
import System

/// `fs/*` and `terminal/*`, which an editor would serve. They reach what the program itself reaches: its sandbox.
final class ACPServices {
  private static let terminalsMax = 64

  private let agent: Agent
  private var terminals: [String: ACPTerminal] = [:]
  private var terminalCount = 0
  /// Requests of `terminal/wait_for_exit`.
  private var waiting: [(id: JSON, terminal: ACPTerminal)] = []

  init(_ agent: Agent) { self.agent = agent }

  deinit { for terminal in terminals.values { terminal.kill() } }

  /// - Returns: `nil` if ``takeDue()`` will have the answer.
  func serve(_ method: String, _ request: JSON, id: JSON, in workspace: String) -> RPCMessage? {
    do {
      return try result(of: method, request, id: id, in: workspace).map { .result(id: id, $0) }
    } catch let error as RPCError {
      return .failure(id: id, error)
    } catch {
      return .failure(id: id, RPCError((error as? SystemError)?.errno == ENOENT ? .notFound : .internal, "\(error)"))
    }
  }

  func takeDue() -> [RPCMessage] {
    var due: [RPCMessage] = []
    waiting.removeAll { id, terminal in
      guard let exit = terminal.exit else { return false }
      due.append(.result(id: id, exit))
      return true
    }
    return due
  }

  /// Ends the commands that the program waits for, which it might not do itself before it hears of them.
  func killAwaited() { for (_, terminal) in waiting { terminal.kill() } }

  func unseenOutput(of terminal: String) -> String { terminals[terminal]?.takeUnseen() ?? "" }

  private func result(of method: String, _ request: JSON, id: JSON, in workspace: String) throws -> JSON? {
    switch method {
    case "fs/read_text_file": return ["content": .string(try read(request))]
    case "fs/write_text_file":
      guard let content = request["content"]?.stringValue else {
        throw RPCError(.invalidParameters, "content must be a string")
      }
      let path = try path(request)
      try Workspace.write(path, at: Files.resolved(path)) { try $0.writeAll(content.utf8) }
    case "terminal/create":
      guard terminals.count < Self.terminalsMax else {
        throw RPCError(.internal, "there are \(Self.terminalsMax) terminals already; terminal/release frees one")
      }
      terminalCount += 1
      let name = "terminal-\(terminalCount)"
      terminals[name] = try ACPTerminal(request, in: workspace, of: agent)
      return ["terminalId": .string(name)]
    case "terminal/output": return try terminal(request).output
    case "terminal/wait_for_exit":
      waiting.append((id, try terminal(request)))
      return .none
    case "terminal/kill": try terminal(request).kill()
    case "terminal/release":
      try terminal(request).kill()
      terminals[request["terminalId"].text] = nil
    default: throw RPCError(.unknownMethod, "there is no method \(method.prefix(80))")
    }
    return [:]
  }

  private func terminal(_ request: JSON) throws -> ACPTerminal {
    guard let terminal = terminals[request["terminalId"].text] else {
      throw RPCError(.notFound, "terminalId does not identify a terminal, or it has been released")
    }
    return terminal
  }

  private func path(_ request: JSON) throws -> String {
    let path = request["path"].text
    guard path.utf8.first == 47, !path.utf8.contains(0) else {
      throw RPCError(.invalidParameters, "path must be absolute, without a NUL")
    }
    return path
  }

  /// Exactly as it is, since the program may write it back.
  private func read(_ request: JSON) throws -> String {
    let bytes = try Tool.contents(of: Files.resolved(path(request)))
    func offset(after lines: Int64, from start: Int) -> Int {
      var (offset, left) = (start, lines)
      while left > 0, offset < bytes.count {
        (offset, left) = (bytes.position(of: 10, from: offset).map { $0 + 1 } ?? bytes.count, left - 1)
      }
      return offset
    }
    let start = offset(after: max(1, request["line"].whole) - 1, from: 0)
    let end = request["limit"]?.integerValue.map { offset(after: $0, from: start) } ?? bytes.count
    guard let text = String(validating: bytes[start..<end], as: UTF8.self) else {
      throw RPCError(.invalidParameters, "the file is not text in UTF-8")
    }
    return text
  }
}

extension RPCError.Code {
  static let authenticationRequired = Self(-32000)
  static let notFound = Self(-32002)
}
