import Glibc
import System

/// A program that the agent has started, with its process group.
final class Child {
  enum Event {
    case output([UInt8], isErrors: Bool)
    /// As shells report it.
    case exit(Int32)
  }

  let pid: pid_t
  private let process: Stream
  private var input: Stream?
  private var outputs: [Stream?]
  private var unsent: ArraySlice<UInt8> = []
  private var endsInput = false
  private var status: Int32?
  /// What it left in its pipes, which hold 1 MiB at most, is read before its exit is reported.
  private var readsAfterExit = 0

  init(_ words: [String], in directory: String, environment: [String: String], as account: Account? = nil) throws {
    let pipes = try [true, false, false].map(Stream.pipe)
    // Programs open them again, as /dev/stdout.
    if let account { for pipe in pipes { fchown(pipe.theirs.descriptor.raw, account.id, account.groups[0]) } }
    let spawned = try Spawned(
      words, in: directory, environment: environment, on: pipes.map(\.theirs), user: account?.id ?? 0,
      groups: account?.groups ?? [])
    (pid, process) = (spawned.pid, spawned.process)
    (input, outputs) = (pipes[0].ours, [pipes[1].ours, pipes[2].ours])
  }

  deinit {
    if status == nil {
      kill(-pid, SIGKILL)
      waitpid(pid, nil, 0)
    }
    // What it has left in the background would die of a closed pipe.
    for case let pipe? in outputs { pipe.drain() }
  }

  var hasEnded: Bool { (try? ready([(process.descriptor.raw, POLLIN)], within: .zero)) != [false] }

  /// The bytes are written while ``next(by:unless:)`` waits.
  func send(_ bytes: [UInt8], isLast: Bool) { (unsent, endsInput) = (unsent + bytes, isLast) }

  func next(by deadline: SuspendingClock.Instant? = nil, unless cancel: Signal? = nil) throws -> Event {
    while true {
      if let status { return .exit(status) }
      if let deadline, deadline <= .now { throw Failure.timedOut }
      if unsent.isEmpty, endsInput { input = nil }
      let writer = unsent.isEmpty ? -1 : input?.descriptor.raw ?? -1
      let found = try ready(
        [(process.descriptor.raw, POLLIN), (writer, POLLOUT)] + outputs.map { ($0?.descriptor.raw ?? -1, POLLIN) },
        within: deadline.map { $0 - .now }, unless: cancel)
      if found[1] {
        let count = unsent.withUnsafeBytes { write(writer, $0.baseAddress, $0.count) }
        unsent = count < 0 && errno != EAGAIN ? [] : unsent.dropFirst(max(0, count))
      }
      if let index = outputs.indices.first(where: { found[$0 + 2] }), readsAfterExit < 40 {
        if found[0] { readsAfterExit += 1 }
        if let bytes = try outputs[index]?.read() { return .output(bytes, isErrors: index == 1) }
        outputs[index] = nil
      } else if found[0] {
        status = Spawned.reap(pid).status
      }
    }
  }
}
