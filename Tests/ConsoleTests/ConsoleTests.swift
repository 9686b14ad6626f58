import Foundation
import PythonPeer
import Testing

/// The console in Chromium, and the SDKs, against the real programs.
@Suite struct ConsoleTests {
  @Test func scenarios() throws {
    let folder = URL(fileURLWithPath: #filePath).deletingLastPathComponent().path + "/Programs/"
    let files = try FileManager.default.contentsOfDirectory(atPath: folder).filter { name in
      try name.hasSuffix(".py") && String(contentsOfFile: folder + name, encoding: .utf8).contains("\n@scenario\n")
    }
    #expect(!files.isEmpty)
    #expect(try PythonPeer.failing(scenarios: files.sorted(), in: folder, atOnce: 2) == [])
  }
}
