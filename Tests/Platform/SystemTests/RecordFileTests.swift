import Glibc
import Testing

@testable import System

@Suite struct RecordFileTests {
  private func inScratch(_ body: (String) throws -> Void) throws {
    let folder = "/tmp/aether-records-\(UInt64.random(in: 0 ... .max))"
    try Files.makeDirectories(folder)
    try body(folder)
    try Files.removeTree(folder)
  }

  @Test func onlyAMissingFileIsAbsent() throws {
    try inScratch { folder in
      try Files.replace(folder + "/record", with: [7])
      #expect(symlink("on-a-disk-that-is-away", folder + "/link") == 0 && symlink("loop", folder + "/loop") == 0)
      #expect(try Files.readIfPresent(folder + "/record") == [7])
      #expect(try Files.readIfPresent(folder + "/none") == nil)
      #expect(try Files.readIfPresent(folder + "/none/record") == nil)
      for unreadable in ["", "/link", "/loop/record"] {
        #expect(throws: SystemError.self) { try Files.readIfPresent(folder + unreadable) }
      }
    }
  }

  @Test func rotatesBetweenAppendsAndDropsTheOldest() throws {
    try inScratch { folder in
      try Files.replace(folder + "/log", with: Array("a\ntorn".utf8))
      var file = try RotatingFile(folder + "/log", sizeMax: 4, fileCountMax: 3)
      file.cutUnfinishedLine()
      for line in ["b", "c", "long line", "d", "e"] { try file.append(Array("\(line)\n".utf8)) }
      #expect(try file.paths.map(Files.text) == ["d\ne", "long line", "c"])
      #expect(try Files.names(in: folder).count == 3)
    }
  }

  @Test func olderFilesSurviveWhileNoNewFileCanBeOpened() throws {
    try inScratch { folder in
      var file = try RotatingFile(folder + "/log", sizeMax: 2, fileCountMax: 3)
      for line in ["a", "b"] { try file.append(Array("\(line)\n".utf8)) }
      file.openFile = { (_) throws(SystemError) in try RotatingFile.open(folder + "/missing/log") }
      for line in ["c", "d", "e"] { try file.append(Array("\(line)\n".utf8)) }
      file.openFile = RotatingFile.open
      try file.append(Array("f\n".utf8))
      #expect(try file.paths.map(Files.text) == ["f", "b\nc\nd\ne", "a"])
    }
  }

  @Test func aWriteThatDoesNotFitLeavesNothing() throws {
    try inScratch { folder in
      let file = try FileDescriptor.open(folder + "/log", O_WRONLY | O_CREAT | O_APPEND)
      try file.appendWhole([1, 10])
      var before = rlimit()
      let resource = __rlimit_resource_t(RLIMIT_FSIZE.rawValue)
      getrlimit(resource, &before)
      // Above what the log of the tests needs, which has the same limit meanwhile.
      var small = rlimit(rlim_cur: 1 << 20, rlim_max: before.rlim_max)
      let handler = signal(SIGXFSZ, SIG_IGN)
      setrlimit(resource, &small)
      let result = Result { try file.appendWhole([UInt8](repeating: 2, count: 1 << 20)) }
      setrlimit(resource, &before)
      signal(SIGXFSZ, handler)
      #expect(throws: SystemError.self) { try result.get() }
      try file.appendWhole([3, 10])
      #expect(try Files.read(folder + "/log") == [1, 10, 3, 10])
    }
  }
}
