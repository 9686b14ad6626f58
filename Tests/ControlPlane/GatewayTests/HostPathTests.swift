import Foundation
import Model
import Testing

@testable import Gateway

@Suite struct HostPathTests {
  /// A directory inside a private one is not public, whatever its own mode is; nor is the target of a link.
  @Test func everyPartOfThePathCounts() throws {
    let root = "/tmp/aether-paths-\(UUID().uuidString)"
    defer { try? FileManager.default.removeItem(atPath: root) }
    func make(_ path: String, _ mode: Int) throws {
      try FileManager.default.createDirectory(atPath: root + path, withIntermediateDirectories: false)
      chmod(root + path, mode_t(mode))
    }
    try make("", 0o755)
    try make("/open", 0o755)
    try make("/closed", 0o700)
    try make("/closed/open", 0o777)
    try make("/unreadable", 0o711)
    try FileManager.default.createSymbolicLink(atPath: root + "/open/link", withDestinationPath: "../closed/open")
    try "".write(toFile: root + "/open/file", atomically: false, encoding: .utf8)
    chmod(root + "/open/file", 0o644)
    mkfifo(root + "/open/pipe", 0o666)
    chmod(root + "/open/pipe", 0o666)
    func isPublic(_ path: String) -> Bool? { HostPath(at: root + path)?.isPublic }
    #expect(isPublic("/open") == true && isPublic("/open/file") == true)
    #expect(isPublic("/closed") == false && isPublic("/closed/open") == false && isPublic("/unreadable") == false)
    #expect(isPublic("/open/link") == false && isPublic("/open/pipe") == false)
    #expect(HostPath(at: root + "/open/link")?.real.hasSuffix("/closed/open") == true)
    #expect(isPublic("/none") == nil)
    #expect(HostPath(at: "/")?.real == "/")
  }
}
