import AgentCommands
import Arguments
import Client
import Glibc
import JSON
import JSONRPC
import Synchronization
import System

/// `aether agent acp`
public enum ACPCommand {
  public static let all = AgentCommands.extended(by: command)

  private static let lineBytesMax = 16 << 20
  /// A long line takes several writes.
  private static let output = Mutex(())

  private static let command = Command(
    "acp", "Connect an editor to an agent with the Agent Client Protocol",
    discussion: """
      The editor runs this command and talks to it over standard input and output. In Zed's settings:
        "agent_servers": {"scout": {"type": "custom", "command": "aether", "args": ["agent", "acp", "scout"]}}

      All sessions share the agent's single conversation. The agent works in its own workspace, not on the
      editor's files.
      """,
    operands: [AgentCommands.operand]
  ) { arguments in
    let agent = ACPAgent(arguments.operand("AGENT") ?? "", try SocketClient(APIClient(arguments)))
    if isatty(STDIN_FILENO) == 1 { Output.error("waiting for an editor's messages; aether agent chat is for people") }
    var input = InputLines(bytesMax: lineBytesMax)
    while let lines = await input.next() {
      for line in lines { await agent.take(Result { () throws(RPCError) in try message(line) }) }
    }
    await agent.finish()
    return 0
  }

  /// An editor that has stopped reading is gone; its turns go on in the agent.
  static func send(_ message: RPCMessage) {
    do { try output.withLock { _ in try Output.write(message.line) } } catch {
      exitProcess(OutputFailure.readerGoneStatus)
    }
  }

  private static func message(_ line: [UInt8]) throws(RPCError) -> RPCMessage {
    guard line.count <= lineBytesMax else {
      throw RPCError(.invalidRequest, "the message is longer than \(lineBytesMax >> 20) MiB")
    }
    return try RPCMessage(line)
  }
}
