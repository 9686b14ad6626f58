import Gateway
import Glibc
import Synchronization
import System

/// Kills the programs that the doctor's checks have started if they do not end in time.
///
/// The checks share their code with the daemon, which waits for a program as long as it takes. Watching the children of
/// the process gives every check a deadline, whichever way it starts its programs.
final class ProgramWatchdog: Sendable {
  /// This is longer than the timeout of a version query, which reports its own failure.
  private static let timeoutSeconds = 30
  /// A process that waits for a broken disk survives SIGKILL, and the check that started it would never return.
  private static let killTimeoutSeconds = 10

  private let killedCommands = Mutex<[String]>([])

  /// A failure for each program that was killed so far.
  var diagnoses: [Diagnosis] {
    killedCommands.withLock { $0 }.map { command in
      let message = "`\(command)` did not finish within \(Self.timeoutSeconds) s"
      return Diagnosis("programs", message, .failed(fix: "ps -eo pid,stat,wchan:30,args  # to find what it waits for"))
    }
  }

  /// Watches the children until this process exits.
  func start() throws(SystemError) {
    try Thread.start(name: "watchdog") { [self] in
      var secondsByChild: [pid_t: Int] = [:]
      while true {
        sleep(1)
        let ages = Self.children(of: getpid()).map { ($0, secondsByChild[$0, default: 0] + 1) }
        secondsByChild = Dictionary(ages, uniquingKeysWith: max)
        for (child, seconds) in secondsByChild { enforceTimeout(on: child, runningFor: seconds) }
      }
    }
  }

  private func enforceTimeout(on child: pid_t, runningFor seconds: Int) {
    if seconds == Self.timeoutSeconds {
      killedCommands.withLock { $0.append(Self.command(of: child)) }
      Self.killTree(child)
    } else if seconds == Self.timeoutSeconds + Self.killTimeoutSeconds {
      let message = "aetherd: `\(Self.command(of: child))` (pid \(child)) hangs in the kernel and cannot be killed\n"
      write(STDERR_FILENO, message, message.utf8.count)
      _exit(1)
    }
  }

  private static func children(of pid: pid_t) -> [pid_t] {
    let threads = (try? Files.names(in: "/proc/\(pid)/task")) ?? []
    let lists = threads.compactMap { try? Files.text("/proc/\(pid)/task/\($0)/children") }
    return lists.flatMap { $0.split(whereSeparator: \.isWhitespace) }.compactMap { pid_t($0) }
  }

  private static func command(of pid: pid_t) -> String {
    let words = ((try? Files.read("/proc/\(pid)/cmdline")) ?? []).split(separator: 0)
    return words.map { String(decoding: $0, as: UTF8.self) }.joined(separator: " ")
  }

  /// Kills a process and its descendants, since the program may be a wrapper script.
  private static func killTree(_ pid: pid_t) {
    let descendants = children(of: pid)
    kill(pid, SIGKILL)
    for descendant in descendants { killTree(descendant) }
  }
}
