import Arguments
import Client
import Glibc
import JSON
import JSONRPC
import Synchronization
import System

/// `aether agent acp`
enum ACPCommand {
  private static let lineBytesMax = 16 << 20
  /// A long line takes several writes.
  private static let output = Mutex(())

  static let command = Command(
    "acp", "Let an editor talk to an agent, in the Agent Client Protocol",
    discussion: """
      An editor starts this command, and speaks to it on standard input and output. In Zed's settings:
        "agent_servers": {"scout": {"type": "custom", "command": "aether", "args": ["agent", "acp", "scout"]}}

      All sessions continue the agent's one conversation. It works in its own workspace, not on the editor's files.
      """,
    operands: [AgentCommands.operand]
  ) { arguments in
    let agent = ACPAgent(arguments.operand("AGENT") ?? "", try SocketClient(APIClient(arguments)))
    if isatty(STDIN_FILENO) == 1 { Output.error("waiting for an editor's messages; aether agent chat is for people") }
    for await message in try messages() { await agent.take(message) }
    await agent.finish()
    return 0
  }

  /// An editor that has stopped reading is gone; its turns go on in the agent.
  static func send(_ message: RPCMessage) {
    do { try output.withLock { _ in try Output.write(message.line) } } catch { exit(OutputFailure.readerGoneStatus) }
  }

  private static func messages() throws -> AsyncStream<Result<RPCMessage, RPCError>> {
    let (stream, messages) = AsyncStream.makeStream(of: Result<RPCMessage, RPCError>.self)
    try Thread.start(name: "editor", stackBytes: 1 << 20) {
      var (line, buffer) = ([UInt8](), [UInt8](repeating: 0, count: 65_536))
      func endLine() {
        let bytes = exchange(&line, with: [])
        if bytes.count > lineBytesMax {
          messages.yield(.failure(RPCError(.invalidRequest, "the message is longer than \(lineBytesMax >> 20) MiB")))
        } else if bytes.contains(where: { $0 > 32 }) {
          messages.yield(Result { () throws(RPCError) in try RPCMessage(bytes) })
        }
      }
      while case let count = read(STDIN_FILENO, &buffer, buffer.count), count > 0 || (count < 0 && errno == EINTR) {
        for (index, piece) in buffer[..<max(0, count)].split(separator: 10, omittingEmptySubsequences: false)
          .enumerated()
        {
          if index > 0 { endLine() }
          if line.count <= lineBytesMax { line += piece }
        }
      }
      endLine()
      messages.finish()
    }
    return stream
  }
}
