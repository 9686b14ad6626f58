import Glibc
import Logging
import Model
import Node
import Synchronization
import System

/// Copies the output of a container in a machine to the file that the kubelet reads. While the daemon is away, the guest
/// keeps it.
final class LogCopy: Sendable {
  private final class Progress: Sendable {
    let state = Mutex<(source: (any LogSource)?, isEnding: Bool)>((nil, false))
  }

  /// For the rest of the log of a container that has ended.
  private static let patience = Duration.seconds(30)

  private let progress = Progress()
  private let task: Task<Void, Never>

  /// - Parameter mark: a file with the time of the last line that was copied.
  init(of id: String, on host: any CellHost, to path: String, mark: String) {
    task = Task { [progress] in
      // Without a mark, nothing has been copied yet.
      var last = (try? Files.text(mark)).flatMap { WallTime($0) } ?? 0
      repeat {
        let isEnding = progress.state.withLock { $0.isEnding }
        do {
          let log = try await host.readLog(cell: id, process: id, LogQuery(since: last &+ 1, follow: !isEnding))
          if progress.state.withLock({ exchange(&$0, with: (log, $0.isEnding)).isEnding }) { await log.finish() }
          while let entries = try await log.next() {
            guard let time = entries.last?.time else { continue }
            try await Thread.run(name: "cri-log") {
              Result {
                try Self.append(entries, to: path)
                try Files.replace(mark, with: Array("\(time)".utf8), durable: false)
              }
            }.get()
            last = time
          }
          if progress.state.withLock({ $0.isEnding }) { return }
        } catch {
          CRIService.logger.debug("a log is interrupted", ["container": .string(id), "error": .string("\(error)")])
          if isEnding { return }
        }
      } while (try? await Task.sleep(for: .milliseconds(500))) != nil
    }
  }

  func cancel() { task.cancel() }

  /// Returns when all has been copied, or the guest has not delivered it in time.
  func finish() async {
    let source = progress.state.withLock { exchange(&$0, with: (nil, true)).source }
    let timer = Task { [task] in
      await source?.finish()
      if (try? await Task.sleep(for: Self.patience)) != nil { task.cancel() }
    }
    await task.value
    timer.cancel()
  }

  /// Opens the file anew each time, since the kubelet rotates it.
  static func append(_ entries: [LogEntry], to path: String) throws {
    try FileDescriptor.open(path, O_WRONLY | O_APPEND | O_CREAT, mode: 0o640).appendWhole(entries.flatMap(records))
  }

  /// `TIME STREAM F|P TEXT`. A guest cannot be trusted to send lines without newlines.
  static func records(of entry: LogEntry) -> [UInt8] {
    let time = Timestamp(milliseconds: Int64(entry.time / 1_000_000)).description.dropLast()
    let start = "\(time)\(String(1_000_000 + entry.time % 1_000_000).dropFirst())Z \(entry.stream.rawValue) "
    let lines = entry.bytes.split(separator: 10, omittingEmptySubsequences: false)
    return lines.enumerated().flatMap { index, line -> [UInt8] in
      Array((start + (entry.isPartial && index == lines.count - 1 ? "P " : "F ")).utf8) + line + [10]
    }
  }
}
