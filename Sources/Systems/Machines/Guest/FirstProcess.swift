import Bytes
import CMachines
import GRPC
import Gateway
import HTTP
import HTTPServer
import Net
import Glibc
import GuestProtocol
import Node
import Synchronization
import System

/// The duties of PID 1: orders of the node, orphans, the console, power-off.
enum FirstProcess {

  private static let server = Mutex<HTTPServer?>(nil)
  /// What the node can call once the rest of the daemon runs.
  static let daemonCalls = Mutex<GRPCRouter?>(nil)
  /// Answers the order to power off.
  private static let farewell = Mutex<(@Sendable () -> Void)?>(nil)

  /// Serves the node from now on. Returns when the rest of the daemon is to start.
  static func begin(_ folders: ServiceFolders) async throws {
    signal(SIGPIPE, SIG_IGN)
    try GuestLink.raise()
    try refuseWithoutLimit()
    let (control, calls) = (try Port(.control), try Port(.calls))
    let node = try await serveCalls(folders)
    // What has been declared in the machine runs again after a boot.
    let hasDaemon = Files.exists(folders.state + "/store")
    try Thread.start(name: "orders", stackBytes: 1 << 20, takesSignals: false) {
      follow(control, calls, node, hasDaemon)
    }
    try Thread.start(name: "orphans", takesSignals: false) { reapOrphans() }
    try Thread.start(name: "console") { serveConsole() }
    at_quick_exit { FirstProcess.powerOff() }
    await GuestDaemon.untilWanted()
  }

  /// A published UDP port tries the other address family when the first is refused, so every client needs its ICMP error.
  /// These are the kernel's masks without "destination unreachable".
  private static func refuseWithoutLimit() throws {
    for (setting, mask) in [("ipv4/icmp_ratemask", "6160"), ("ipv6/icmp/ratemask", "0,3-127")] {
      let path = "/proc/sys/net/" + setting
      if Files.exists(path) { try Files.write(mask, to: path) }
    }
  }

  private static func serveCalls(_ folders: ServiceFolders) async throws -> NodeRuntime {
    var options = NodeRuntime.Options(
      directories: NodeDirectories(state: "/var/lib/guest", run: "/run/guest"), instance: "guest", loopCount: 1)
    options.adopts = false
    let (node, group) = (try await NodeRuntime.start(options), try EventLoopGroup(count: 1, name: "calls"))
    var configuration = HTTPServerConfiguration()
    configuration.unixMode = 0o600
    var limits = GRPCLimits()
    // Secrets of 1 MiB in each of 64 mounts.
    limits.receivedMessageBytes = 65 << 20
    let own = GRPCRouter(
      [GuestCalls(node: node, loop: group.next(), api: folders.runtime + "/aetherd.sock")], limits: limits)
    let prefix = "/\(GuestCalls.serviceName)/"
    let bound = try HTTPServer.bind(.unix(Relay.server), group: group, configuration: configuration) { stream in
      (stream.request.path.hasPrefix(prefix) ? own : daemonCalls.withLock { $0 } ?? own).accept(stream)
    }
    server.withLock { $0 = bound }
    return node
  }

  private static func follow(_ control: Port, _ calls: Port, _ node: NodeRuntime, _ hasDaemon: Bool) {
    var (presence, relay) = (Presence(), Relay?.none)
    while true {
      guard let stream = control.accept(milliseconds: -1) else { continue }
      var waiting: [UInt8] = []
      while let piece = stream.read() {
        waiting += piece
        while let end = waiting.firstIndex(of: 10) {
          let line = String(decoding: waiting[..<end], as: UTF8.self)
          waiting.removeFirst(end + 1)
          guard !line.isEmpty, let order = try? Wire.Order(serialized: Base64.decode(line)) else { continue }
          @Sendable func answer(_ failure: String) { _ = stream.write(Array("\n\(order.token)\(failure)\n".utf8)) }
          do {
            switch order.action {
            case .resume(let new):
              try presence.take(new)
              if hasDaemon { GuestDaemon.want() }
            case .freeze: try Presence.setFrozen(true)
            case .sync: sync()
            case .connect:
              relay.take()?.end()
              relay = try Relay(calls, token: order.token)
            case .powerOff:
              try Presence.setFrozen(false)
              farewell.withLock { $0 = { answer("") } }
              Task {
                await node.endWork()
                try await GuestDaemon.end()
              }
              continue
            case nil: break
            }
            answer("")
          } catch { answer("\(error)") }
        }
      }
    }
  }

  /// Orphans become children of the main thread. The daemon's own children belong to the threads that started them,
  /// which want their exit status.
  private static func reapOrphans() {
    while true {
      cmachines_await_child()
      for pid in ((try? Files.text("/proc/1/task/1/children")) ?? "").split(separator: " ").compactMap({ Int32($0) }) {
        waitpid(pid, nil, WNOHANG)
      }
      usleep(50_000)
    }
  }

  /// Starts a shell when somebody types a line.
  private static func serveConsole() {
    while true {
      var input = pollfd(fd: STDIN_FILENO, events: Int16(POLLIN), revents: 0)
      do { if poll(&input, 1, -1) > 0 { _ = try runProgram(["setsid", "cttyhack", "sh", "-i"]) } } catch {
        print(error)
      }
      usleep(200_000)
    }
  }

  /// Called when the daemon has stopped its work and closed its store.
  private static func powerOff() {
    cmachines_release_disks()
    farewell.withLock { $0?() }
    tcdrain(STDERR_FILENO)
    cmachines_power_off()
  }
}
