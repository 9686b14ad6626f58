import AgentRuntime
import Glibc
import JSON
import System

let usage = """
  usage: aether-agent serve [CONFIGURATION]   be the agent; without a file, wait for PUT /configuration
         aether-agent task NAME SECONDS       keep the agent awake for that long; 0 ends the task
         aether-agent verify RECORD           check the hash chain of a record
         aether-agent sudo SOCKET WORD...     what sudo runs in a sandbox of E2B's API
  variables: STATE_DIR (/state), AETHER_AGENT_ADDRESS or AURA_LISTEN_ADDR (127.0.0.1:8080)
  """

func variable(_ name: String) -> String? { getenv(name).map { String(cString: $0) } }

let words = Array(CommandLine.arguments.dropFirst())
let address = variable("AETHER_AGENT_ADDRESS") ?? variable("AURA_LISTEN_ADDR") ?? "127.0.0.1:8080"
signal(SIGPIPE, SIG_IGN)
// A file beyond the limit of a cell is an error of the request.
signal(SIGXFSZ, SIG_IGN)
do {
  switch (words.first, words.count) {
  case ("serve", 1...2):
    try Server.run(
      at: address, state: variable("STATE_DIR") ?? "/state",
      configuration: words.dropFirst().first.map { try JSON.parse(Files.read($0)) })
  case ("task", 3): try Server.declare(task: words[1], seconds: words[2], at: address)
  case ("verify", 2): print(try Record.verify(words[1]))
  case ("sudo", 2...): exit(try Sudo.ask(Array(words[2...]), at: words[1]))
  default:
    print(usage)
    exit(words == ["--help"] ? 0 : 2)
  }
} catch {
  try? FileDescriptor(owning: STDERR_FILENO).writeAll("aether-agent: \(error)\n".utf8)
  exit(1)
}
