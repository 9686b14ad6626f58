import Glibc
import Net
import System
import Testing

@testable import Node

/// A log whose rotations happen exactly where a test wants them.
private final class RotatedLog {
  let directory: String
  private var fileCount = 0

  /// Creates a log with one line in each file: `0` in the oldest, then `1` and so on.
  init(fileCount: Int) throws {
    var template = Array("/tmp/aether-log-XXXXXX".utf8CString)
    mkdtemp(&template)
    directory = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
    for _ in 0..<fileCount { try rotate() }
  }

  deinit { try? Files.removeTree(directory) }

  func rotate() throws {
    for number in (0..<fileCount).reversed() {
      rename(LogFiles.path("p", number, in: directory), LogFiles.path("p", number + 1, in: directory))
    }
    let line = "2026-01-31T23:59:59.123456789Z stdout F \(fileCount)\n"
    try Files.replace(LogFiles.path("p", 0, in: directory), with: Array(line.utf8), durable: false)
    fileCount += 1
  }

  func sequence(tail: Int?, on loop: EventLoop) -> LogSequence {
    LogSequence(directory: directory, process: "p", since: 0, tail: tail, stream: nil, follow: false, loop: loop)
  }
}

@Suite struct LogChainTests {
  private func inode(of file: consuming FileDescriptor?) -> UInt64? {
    guard let file = consume file else { return nil }
    return LogChain.inode(of: file.raw)
  }

  @Test func aRotationBetweenListingAndOpeningDoesNotChangeWhichFileIsOpened() throws {
    let log = try RotatedLog(fileCount: 3)
    let chain = LogChain(process: "p", directory: log.directory)
    let inodes = chain.files().map(\.inode)
    var rotationsLeft = 2
    let opened = chain.open { files in
      if rotationsLeft > 0 {
        rotationsLeft -= 1
        #expect(throws: Never.self) { try log.rotate() }
      }
      return LogChain.file(after: inodes[0], in: files)
    }
    let found = inode(of: opened)
    #expect(found == inodes[1])
  }

  @Test func aSearchForTheLastLinesReachesTheOldestFileAcrossRotations() throws {
    let log = try RotatedLog(fileCount: 3)
    let oldest = LogChain(process: "p", directory: log.directory).files()[0].inode
    let loop = try EventLoop(name: "log-test")
    var search = LogSearch(log.sequence(tail: 10, on: loop))
    var stepCount = 0
    while stepCount < 10, search.step() {
      try log.rotate()
      stepCount += 1
    }
    let found = inode(of: search.takeFile())
    #expect(found == oldest)
  }

  @Test func aLogThatIsOpenedEarlyBeginsWithItsOldestFile() async throws {
    let log = try RotatedLog(fileCount: 3)
    let reader = log.sequence(tail: nil, on: try EventLoop(name: "log-test")).open()
    await reader.start()
    var lines: [String] = []
    while let entries = await reader.next() { lines += entries.map(\.text) }
    #expect(lines == ["0", "1", "2"])
    withExtendedLifetime(log) {}
  }
}
