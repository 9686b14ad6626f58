import Glibc
import System
import Testing

@Suite struct RemovalTests {
  private func inScratch(_ body: (String) throws -> Void) throws {
    let folder = "/tmp/aether-removal-\(UInt64.random(in: 0 ... .max))"
    try Files.makeDirectories(folder + "/tree")
    try Files.makeDirectories(folder + "/outside")
    try Files.replace(folder + "/outside/kept", with: [1])
    try body(folder)
    #expect(Files.exists(folder + "/outside/kept"))
    try Files.removeTree(folder)
    #expect(!Files.exists(folder))
  }

  @Test func removesAnyDepthAndAnyNameAndFollowsNoLink() throws {
    try inScratch { folder in
      var inside = try FileDescriptor.directory(folder + "/tree")
      for _ in 0..<5000 {
        #expect(mkdirat(inside.raw, [-1, 0] as [CChar], 0o700) == 0 && mkdirat(inside.raw, "deeper", 0o700) == 0)
        inside = try inside.open("deeper", O_RDONLY | O_DIRECTORY)
      }
      #expect(symlinkat(folder + "/outside", inside.raw, "link") == 0)
      try Files.removeTree(folder + "/tree")
      #expect(!Files.exists(folder + "/tree"))
      try Files.removeTree(folder + "/tree")
    }
  }

  @Test(.enabled(if: geteuid() == 0, "needs root")) func stopsAtAMountOfTheSameFileSystem() throws {
    try inScratch { folder in
      try Files.makeDirectory(folder + "/tree/mounted")
      try #require(try runProgram(["mount", "--bind", folder + "/outside", folder + "/tree/mounted"]) == 0)
      let error = #expect(throws: SystemError.self) { try Files.removeTree(folder + "/tree") }
      #expect(error?.errno == EBUSY)
      #expect(try runProgram(["umount", folder + "/tree/mounted"]) == 0)
    }
  }
}
