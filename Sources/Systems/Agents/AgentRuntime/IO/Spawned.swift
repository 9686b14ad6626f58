import CAgent
import Glibc
import System

/// A program that has just been started, as the leader of a session. Whoever starts it must reap it.
struct Spawned {
  struct Exit {
    var code: Int32
    var signal: Int32?
    /// As shells report it.
    var status: Int32 { signal.map { 128 + $0 } ?? code }
  }

  let pid: pid_t
  /// A pidfd: readable when it has ended.
  let process: Stream

  /// - Parameters:
  ///   - standard: its input, output and errors.
  ///   - groups: those of `user`, the primary one first. Without any it runs as the runtime does.
  init(
    _ words: [String], in directory: String, environment: [String: String], on standard: [Stream],
    hasTerminal: Bool = false, user: uid_t = 0, groups: [gid_t] = []
  ) throws {
    guard let name = words.first, !words.contains(where: { $0.utf8.contains(0) }) else {
      throw Failure("the command is empty, or has a NUL")
    }
    guard let path = Self.find(name, environment) else {
      throw Failure("the program \(name) is not in the agent's image")
    }
    let lists = [[path, directory], words, environment.map { "\($0)=\($1)" }].map { $0.map { strdup($0) } + [nil] }
    defer { for text in lists.joined() { free(text) } }
    var pidfd: Int32 = -1
    let pid = lists[1].withUnsafeBufferPointer { arguments in
      lists[2].withUnsafeBufferPointer { variables in
        groups.withUnsafeBufferPointer { groups in
          var program = cagent_program(
            path: lists[0][0], directory: lists[0][1], arguments: arguments.baseAddress,
            environment: variables.baseAddress,
            descriptors: (standard[0].descriptor.raw, standard[1].descriptor.raw, standard[2].descriptor.raw),
            has_terminal: hasTerminal, user: user, groups: groups.baseAddress, group_count: groups.count)
          return withExtendedLifetime(standard) { cagent_spawn(&program, &pidfd) }
        }
      }
    }
    if pid < 0 { throw SystemError("start", name, errno: -pid) }
    (self.pid, process) = (pid, Stream(owning: pidfd))
    // When memory runs out, the kernel is to end this one and not the agent. It may have ended already.
    try? Files.write("1000", to: "/proc/\(pid)/oom_score_adj")
  }

  static func find(_ name: String, _ environment: [String: String]) -> String? {
    name.contains("/")
      ? name : (environment["PATH"] ?? "").split(separator: ":").map { "\($0)/\(name)" }.first { access($0, X_OK) == 0 }
  }

  /// Waits for its end.
  static func reap(_ pid: pid_t) -> Exit {
    var raw: Int32 = 0
    waitpid(pid, &raw, 0)
    return raw & 0x7f == 0 ? Exit(code: raw >> 8 & 0xff) : Exit(code: -1, signal: raw & 0x7f)
  }
}
