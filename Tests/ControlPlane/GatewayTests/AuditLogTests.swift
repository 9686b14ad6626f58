import Foundation
import JSON
import Model
import Testing

@testable import Gateway

@Suite struct AuditLogTests {
  private final class Folder {
    let path = FileManager.default.temporaryDirectory.appendingPathComponent("aether-audit-\(UUID().uuidString)").path
    deinit { try? FileManager.default.removeItem(atPath: path) }

    func lines(_ name: String) throws -> [JSON] {
      let text = try String(contentsOfFile: "\(path)/\(name)", encoding: .utf8)
      return try text.split(separator: "\n").map { try JSON.parse(String($0)) }
    }
  }

  private func entry(_ user: String?, _ path: String) -> AuditLog.Entry {
    AuditLog.Entry(
      time: .now(), requestID: "1", user: user, remoteAddress: "127.0.0.1:1", method: "GET", path: path, status: 401,
      durationMicroseconds: 1)
  }

  @Test func pagesLeadThroughAllFilesWhileTheyRotate() throws {
    let folder = Folder()
    let log = try AuditLog(directory: folder.path, sizeMax: 200_000, fileCountMax: 8)
    func write(_ numbers: Range<Int>) {
      for number in numbers {
        log.record(entry(number % 500 == 0 ? "bob" : "ada", "/Page/\(number)/" + String(repeating: "x", count: 200)))
        if number % 100 == 0 { log.flush() }
      }
    }
    func numbers(_ search: AuditSearch, meanwhile: () -> Void = {}) throws -> [Int] {
      var (search, found) = (search, [Int]())
      for round in 0..<100 {
        let page = try log.page(search, ofStrangers: false)
        found += page.items.compactMap { Int($0["path"].text.split(separator: "/")[1]) }
        guard let next = page.next else { break }
        search.before = AuditSearch.Position(next.description)
        if round == 0 { meanwhile() }
      }
      return found
    }
    write(0..<1500)
    #expect(try numbers(AuditSearch(limit: 170)) { write(1500..<2100) } == Array((0..<1500).reversed()))
    #expect(try numbers(AuditSearch(user: "bob", bytesMax: 1)) == [2000, 1500, 1000, 500, 0])
    #expect(try numbers(AuditSearch(contains: "pAGE/77/")) == [77])
    #expect(try log.page(AuditSearch(user: "nobody", bytesMax: 1), ofStrangers: false).next != nil)
  }

  @Test func strangersPushNobodyOut() throws {
    let folder = Folder()
    let log = try AuditLog(directory: folder.path, sizeMax: 4096, fileCountMax: 4)
    log.record(entry("bob", "/v1/cells"))
    for index in 0..<500 {
      log.record(entry(nil, "/v1/" + String(repeating: "é", count: 4000) + "\(index)"))
      if index % 50 == 0 { log.flush() }
    }
    log.flush()
    #expect(try folder.lines("audit.jsonl").map { $0["user"] } == ["bob"])
    let files = try FileManager.default.contentsOfDirectory(atPath: folder.path).sorted()
    #expect(files == ["audit.jsonl", "strangers.jsonl", "strangers.jsonl.1"])
    let strangers = try folder.lines("strangers.jsonl")
    #expect(!strangers.isEmpty)
    for line in strangers { #expect(line["path"]?.stringValue?.utf8.count ?? .max < 600) }
  }

  @Test func whatIsLeftOutIsCounted() throws {
    let folder = Folder()
    let log = try AuditLog(directory: folder.path)
    for _ in 0..<70 { log.leaveOutStranger() }
    log.record(entry(nil, "/x"))
    log.flush()
    let lines = try folder.lines("strangers.jsonl")
    #expect(lines.compactMap { $0["lost"]?.integerValue } == [70])
    #expect(lines.last?["path"] == "/x")
  }

  /// An entry stays on one line in every program, and cannot disguise itself as other text.
  @Test func textStaysText() throws {
    let folder = Folder()
    let log = try AuditLog(directory: folder.path)
    let odd = "/a\u{85}b\u{2028}c\u{202E}d\u{1B}[2J\u{9B}e\né"
    log.record(entry("ada", odd))
    log.flush()
    let text = try String(contentsOfFile: folder.path + "/audit.jsonl", encoding: .utf8)
    #expect(text.unicodeScalars.count { $0 == "\n" } == 1)
    for scalar in text.unicodeScalars {
      #expect(scalar == "\n" || scalar.properties.generalCategory != .control)
      #expect(!["\u{2028}", "\u{202E}"].contains(scalar))
    }
    #expect(try folder.lines("audit.jsonl").first?["path"]?.stringValue == odd)
  }
}
