import Archive
import System
import Testing

@Suite struct TarWriterTests {
  private func mappedPages() throws -> Int {
    try #require(Int(Files.text("/proc/self/statm").prefix(while: \.isNumber)))
  }

  @Test func anUnfinishedArchiveWritesNothingAndIsFreed() throws {
    var writeCount = 0
    let before = try mappedPages()
    for _ in 0..<8192 {
      _ = try TarWriter { _ in
        writeCount += 1
        return true
      }
    }
    #expect(writeCount == 0)
    // Their blocks would take 2 GiB.
    #expect(try mappedPages() - before < (1 << 30) / 4096)
  }
}
