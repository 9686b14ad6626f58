import Consensus
import Foundation
import Synchronization
import System
import Testing

@testable import Replication

/// A real log file, and what a power cut would leave of it.
@Suite(.timeLimit(.minutes(10))) final class LogFileTests: Sendable {
  private struct History {
    var log: LogFile?
    var appended = 0
    /// The file at the end of each sync.
    var images: [[UInt8]] = []
    /// Each position that was reported, with the last image before that.
    var reports: [(position: Int, image: [UInt8])] = []
  }

  /// Enough for all records. The rest of the file is zero.
  private static let imageBytes = 1024

  private let cluster = Verifier().cluster(ID(1, 2))
  private let folder = NSTemporaryDirectory() + "aether-log-" + UUID().uuidString
  private let history = Mutex(History())

  init() throws { try Files.makeDirectories(folder) }
  deinit { try? FileManager.default.removeItem(atPath: folder) }

  /// The record at a position, counted from 1.
  private func record(_ position: Int) -> Record {
    position == 1 ? .start(nonce: .zero) : .body(Batch(epoch: 0, seq: UInt64(position), in: cluster))
  }

  /// Writes a log in which each record asks for a sync.
  ///
  /// - Parameter isBusy: the next record arrives during each sync, instead of after the report.
  private func write(count: Int, isBusy: Bool) async throws -> History {
    let (results, sink) = AsyncStream<Result<UInt64, SystemError>>.makeStream()
    @Sendable func appendNext() {
      let (log, position) = history.withLock { history in
        history.appended += 1
        return (history.log, history.appended)
      }
      guard position <= count else { return }
      log?.append([record(position)], syncing: UInt64(position)) { [self] result in
        if case .success(let position) = result {
          history.withLock { $0.reports.append((Int(position), $0.images.last ?? [])) }
        }
        sink.yield(result)
        if !isBusy { appendNext() }
      }
    }
    let log = LogFile(in: folder, cluster) { [self] descriptor in
      guard let image = try? Files.read("/proc/self/fd/\(descriptor)") else { return -1 }
      history.withLock { $0.images.append(Array(image.prefix(Self.imageBytes))) }
      if isBusy { appendNext() }
      return fdatasync(descriptor)
    }
    history.withLock { $0.log = log }
    appendNext()
    for await result in results {
      if try result.get() == count { break }
    }
    await log.close()
    return history.withLock { exchange(&$0, with: History()) }
  }

  private func open(_ image: [UInt8]) throws -> [[UInt8]]? {
    try Data(image).write(to: URL(fileURLWithPath: folder + "/log"))
    return try LogFile(in: folder, cluster).read()?.map(\.bytes)
  }

  @Test(arguments: [false, true])
  func damageToReportedRecordsIsNeverTakenForATornTail(isBusy: Bool) async throws {
    let reports = try await write(count: 4, isBusy: isBusy).reports
    #expect(reports.map(\.position) == [1, 2, 3, 4])
    for (position, image) in reports {
      let records = (1...position).map { record($0).bytes }
      #expect(try open(image)?.starts(with: records) == true)
      let end = records.reduce(LogFormat.headerBytes) { $0 + 20 + $1.count }
      let unnoticed = try (0..<end).filter { place in
        var flipped = image
        flipped[place] ^= 0x10
        return try open(flipped) != nil || open(Array(image[..<place])) != nil
      }
      #expect(unnoticed.isEmpty, "after position \(position)")
    }
  }

  @Test(arguments: [false, true])
  func powerCutDuringAnySyncKeepsTheLog(isBusy: Bool) async throws {
    let images = try await write(count: 4, isBusy: isBusy).images
    try #require(images.count > 1)
    let head = LogFormat.headerBytes
    for (old, new) in zip(images, images.dropFirst()) {
      let kept = try #require(try open(old))
      // Either header, with the first or the last part of the new records.
      for place in head..<Self.imageBytes where old[place] != new[place] || place == head {
        for body in [new[head..<place] + old[place...], old[head..<place] + new[place...]] {
          for header in [old[..<head], new[..<head]] {
            #expect(try open(Array(header + body))?.starts(with: kept) == true, "torn at \(place)")
          }
        }
      }
    }
  }

  @Test(arguments: [(false, 11), (true, 7)])
  func headerSharesTheSyncOfTheNextRecords(isBusy: Bool, syncs: Int) async throws {
    #expect(try await write(count: 6, isBusy: isBusy).images.count == syncs)
  }
}
