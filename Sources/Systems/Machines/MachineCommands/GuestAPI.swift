import Arguments
import CLinux
import Client
import Glibc
import NodeClient
import System

/// `aether machine api`
enum GuestAPI {
  static let command = Command(
    "api", "Run a local program that talks to the aetherd inside a machine",
    discussion: """
      examples:
        aether machine api dev -- aether apply -f cells.yaml
        aether machine api dev -- sh -c 'curl --unix-socket "$AETHER_SOCKET" http://localhost/v1/cells'

      While the program runs, AETHER_SERVER and AETHER_SOCKET point to a socket that forwards to that daemon.
      """, operands: [MachineCommands.operand], runsCommand: true
  ) { arguments in
    guard !arguments.rest.isEmpty else {
      throw UsageError("-- PROGRAM is missing, as in: aether machine api dev -- aether get cells", path: arguments.path)
    }
    let (sockets, route) = (try SocketClient(APIClient(arguments)), MachineCommands.path(arguments))
    _ = try await sockets.client.call("GET", route)
    var template = Array("/tmp/aether-XXXXXX".utf8CString)
    guard mkdtemp(&template) != nil else { throw SystemError("create", "a folder in /tmp", errno: errno) }
    let folder = String(decoding: template.dropLast().map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
    let path = folder + "/aetherd.sock"
    defer {
      unlink(path)
      rmdir(folder)
    }
    let listener = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    guard clinux_bind(listener, path) == 0, listen(listener, 64) == 0 else {
      throw SystemError("listen", path, errno: errno)
    }
    try Thread.start(name: "accept", takesSignals: false) {
      while case let connection = accept(listener, nil, nil), connection >= 0 {
        Task {
          do { try await Attachment.tunnel(connection, to: route + "/api", sockets) } catch { Output.error("\(error)") }
        }
      }
    }
    // The guest must not get the token for its node.
    let words = ["env", "-u", "AETHER_TOKEN", "AETHER_SERVER=unix://" + path, "AETHER_SOCKET=" + path] + arguments.rest
    // Ctrl-C is for the program.
    signal(SIGINT, SIG_IGN)
    return try await Thread.attempt(name: "program") { try runProgram(words) }
  }
}
