import System
import Glibc
import Logging
import Synchronization

/// Traces on disk: a folder for each automaton, with a file `RUN-PART.jsonl` for each part of a run.
final class TraceFiles: Sendable {
  /// Unwritten bytes above which automata keep their lines in their buffers, and eventually drop them.
  static let waitingMax = 16 << 20

  private let directory: String
  private let queue = FileQueue("automata-traces")
  private let logger = Logger("automata")
  private let waiting = Atomic<Int>(0)
  private let failed = Mutex<Set<String>>([])
  /// Frequently written files stay open.
  private let open = Mutex(OpenTraces())

  init(_ directory: String) throws(SystemError) {
    self.directory = directory
    try Files.makeDirectories(directory, mode: 0o700)
  }

  func folder(_ id: String) -> String { "\(directory)/\(id)" }
  private func path(_ id: String, _ place: TracePlace) -> String { "\(folder(id))/\(place.run)-\(place.part).jsonl" }

  /// Files of an automaton, oldest first.
  private func places(_ id: String) -> [TracePlace] {
    let names = (try? Files.names(in: folder(id))) ?? []
    return names.compactMap { name -> TracePlace? in
      guard name.hasSuffix(".jsonl") else { return nil }
      let numbers = name.dropLast(".jsonl".count).split(separator: "-").map { UInt32($0) }
      guard numbers.count == 2, let run = numbers[0], let part = numbers[1] else { return nil }
      return TracePlace(run: run, part: part)
    }.sorted()
  }

  // MARK: Writing

  /// Whether too many bytes are unwritten to accept more.
  var isBehind: Bool { waiting.load(ordering: .relaxed) > TraceFiles.waitingMax }

  /// Schedules writes, which are executed in call order.
  func write(_ writes: [TraceWrite]) {
    guard !writes.isEmpty else { return }
    let count = writes.reduce(0) { $0 + $1.bytes.count }
    waiting.add(count, ordering: .relaxed)
    queue.write { [self] in
      var problem: SystemError?
      open.withLock { open in
        open.closeUnused()
        for write in writes {
          do throws(SystemError) { try put(write, &open) } catch {
            problem = error
            open.close(write.id)
            _ = failed.withLock { $0.insert(write.id) }
          }
        }
      }
      waiting.subtract(count, ordering: .relaxed)
      if let problem { logger.error("traces cannot be written: lines are lost", ["error": .init(problem)]) }
    }
  }

  private func put(_ write: TraceWrite, _ open: inout OpenTraces) throws(SystemError) {
    if !write.isNew, let file = open.file(write.id, write.place) { return try file.append(write.bytes) }
    open.close(write.id)
    var flags = O_WRONLY | O_APPEND
    if write.isNew {
      flags |= O_CREAT | O_TRUNC
      try Files.makeDirectory(folder(write.id), mode: 0o700)
      for old in places(write.id).dropLast(max(0, write.filesMax - 1)) { unlink(self.path(write.id, old)) }
    }
    let file = try OpenTrace(path(write.id, write.place), flags, write.place)
    try file.append(write.bytes)
    if write.isFrequent { open.keep(write.id, file) }
  }

  /// Returns those of the automata whose lines could not be written since the last call.
  func takeFailed(of isWanted: (String) -> Bool) -> Set<String> {
    failed.withLock { failed in
      let taken = failed.filter(isWanted)
      failed.subtract(taken)
      return taken
    }
  }

  /// Waits until all scheduled writes are done.
  func flush() async { await queue.writing {} }

  /// The same, and no file of these automata stays open.
  func close(_ ids: [String]) async {
    await queue.writing { [self] in open.withLock { open in for id in ids { open.close(id) } } }
  }

  func remove(_ id: String) async {
    await queue.removing(id) { [self] in
      open.withLock { $0.close(id) }
      _ = failed.withLock { $0.remove(id) }
      do throws(SystemError) { try Files.removeTree(folder(id)) } catch {
        logger.error("trace cannot be removed", ["automaton": .string(id), "error": .init(error)])
      }
    }
  }

  // MARK: Reading

  /// Number of the last run; 0 if there is none.
  func lastRun(_ id: String) async -> UInt32 { await queue.reading(id) { [self] in places(id).last?.run ?? 0 } }

  /// Runs with retained files, oldest first.
  func runs(_ id: String) async -> [TraceRun] {
    await queue.writing { [self] in
      var runs: [TraceRun] = []
      for place in places(id) {
        var status = stat()
        guard stat(path(id, place), &status) == 0 else { continue }
        if runs.last?.number != place.run {
          runs.append(TraceRun(number: place.run, isWhole: place.part == 1))
        }
        runs[runs.count - 1].files += 1
        runs[runs.count - 1].bytes += Int64(status.st_size)
        runs[runs.count - 1].writtenAt =
          Int64(status.st_mtim.tv_sec) * 1000 + Int64(status.st_mtim.tv_nsec) / 1_000_000
      }
      return runs
    }
  }

  /// The lines of a run on disk, after all writes scheduled before this call.
  ///
  /// - Returns: `nil` if no files of the run are retained.
  func past(_ id: String, run: UInt32, _ filter: TraceFilter, tail: Int?) async -> TracePast? {
    await queue.writing { [self] in
      var files: [TracePast.File] = []
      for place in places(id) where place.run == run {
        do throws(SystemError) { files.append(try TracePast.File(path(id, place))) } catch {
          // The next file begins with a snapshot, so the trace can start there; skipping a file in the middle would
          // hide the gap.
          logger.error("a trace is returned without its beginning: a file cannot be read", ["error": .init(error)])
          files = []
        }
      }
      return files.isEmpty ? nil : TracePast(files, filter, tail: tail, queue.reader)
    }
  }
}

/// The retained trace of one run.
public struct TraceRun: Sendable, Equatable {
  public var number: UInt32
  /// Whether it is complete from the start of the run; otherwise it begins with a snapshot.
  public var isWhole: Bool
  /// Whether the automaton is still writing it.
  public var isCurrent = false
  public var files = 0
  public var bytes: Int64 = 0
  /// When its last line was written, in milliseconds since 1970.
  public var writtenAt: Int64 = 0
}
