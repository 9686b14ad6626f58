import AgentRuntime
import CDispatchShim
import Glibc
import JSON
import System

let usage = """
  usage: aether-agent serve [CONFIGURATION]   be the agent; without a file, wait for PUT /configuration
         aether-agent task NAME SECONDS       keep the agent awake for that long; 0 ends the task
         aether-agent verify RECORD           check the hash chain of a record
         aether-agent sudo SOCKET WORD...     what sudo runs in a sandbox of E2B's API
  in a pod of Kubernetes:
         aether-agent install PATH            copy this program there
         aether-agent init                    serve, as the first process
         aether-agent idle                    do nothing, as the first process
         aether-agent forward PORT            join input and output to that port
         aether-agent probe                   fail unless the agent answers
         aether-agent bridge IPV4:PORT        carry the node's connections, and those to its proxy at that address
         aether-agent run DIRECTORY [NAME=VALUE]... -- WORD...   print the pid, and become that command
         aether-agent signal NUMBER PID       send it a signal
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
  case ("install", 2): try InPod.install(at: words[1])
  case ("init", 1): exit(try InPod.supervise())
  case ("idle", 1): InPod.idle()
  case ("forward", 2): try InPod.forward(port: UInt16(words[1]) ?? 0)
  case ("probe", 1): try InPod.probe(address)
  case ("bridge", 2): try InPod.bridge(proxy: words[1])
  case ("run", 4...): exit(try InPod.run(Array(words[2...]), in: words[1]))
  case ("signal", 3):
    guard let number = Int32(words[1]), let pid = pid_t(words[2]) else { fallthrough }
    exit(kill(pid, number) == 0 ? 0 : 1)
  default:
    print(usage)
    exit(words == ["--help"] ? 0 : 2)
  }
} catch {
  try? FileDescriptor(owning: STDERR_FILENO).writeAll("aether-agent: \(error)\n".utf8)
  exit(1)
}
