import PythonPeer
import Testing

@testable import AgentRuntime

@Suite struct EnvdTests {
  private typealias Source = () throws -> [UInt8]?

  private func source(_ bytes: [UInt8], _ random: inout SeededNumbers) -> Source {
    var (rest, sizes) = (bytes[...], (0..<7).map { _ in Int.random(in: 1...max(9, bytes.count / 9), using: &random) })
    return {
      sizes.append(sizes.removeFirst())
      defer { rest = rest.dropFirst(sizes[0]) }
      return rest.isEmpty ? nil : Array(rest.prefix(sizes[0]))
    }
  }

  private func all(_ next: Source) throws -> [UInt8] {
    var bytes: [UInt8] = []
    while let piece = try next() { bytes += piece }
    return bytes
  }

  private func files(_ source: @escaping Source) throws -> [[UInt8]] {
    let form = try Multipart(type: #"multipart/form-data; boundary="b""#, source)
    var found: [[UInt8]] = []
    while let part = try form.nextPart() { found += [Array((part["filename"] ?? "").utf8), try all(form.nextPiece)] }
    return found
  }

  private func messages(_ source: Source) throws -> [[UInt8]] {
    var (envelopes, found) = (Envelopes(), [[UInt8]]())
    while let message = try envelopes.next(from: source) { found.append(message) }
    return found
  }

  /// What is read is the same however it is split, and damage does not trap.
  @Test func randomInput() throws {
    var random = SeededNumbers.forTest("envd")
    for round in 0..<100 {
      let letters = Array("\r\n-\"\\%;=\0".utf8)
      let some = (0..<random.next() % 40).map { _ in letters.randomElement(using: &random)! }
      let content = round < 3 ? Array(Array(repeating: some, count: 5000).joined()) : some
      let head = Array(#"--b\#r\#ncontent-disposition: form-data; filename="a;%22\\\z"\#r\#n\#r\#n"#.utf8)
      let form = head + content + [13, 10] + head + Array("\r\n--b--\r\n".utf8)
      let (name, stream) = (Array(#"a;"\\z"#.utf8), Envelopes.wrap(content) + Envelopes.wrap([]))
      let packed = try all(Gzip(compresses: true, source(content, &random)).next)
      #expect(try files(source(form, &random)) == [name, content, name, []])
      #expect(try messages(source(stream, &random)) == [content, []])
      #expect(try all(Gzip(compresses: false, source(packed + packed, &random)).next) == content + content)
      #expect(throws: Failure.self) { try files(source(form.dropLast(3), &random)) }
      #expect(throws: Failure.self) { try messages(source(stream.dropLast(), &random)) }
      #expect(throws: Failure.self) { try all(Gzip(compresses: false, source(packed.dropLast(), &random)).next) }
      for var bytes in [form, stream, packed] {
        for _ in 0..<3 { bytes[bytes.indices.randomElement(using: &random)!] = letters.randomElement(using: &random)! }
        _ = try? files(source(bytes, &random))
        _ = try? messages(source(bytes, &random))
        _ = try? all(Gzip(compresses: false, source(bytes, &random)).next)
      }
    }
  }

  @Test func aReaderThatTakesNothingIsWaitedForOnlySoLong() {
    var (backlog, start) = (Backlog(), SuspendingClock.now)
    var unread = Backlog()
    for _ in 0..<2 { unread.add([UInt8](repeating: 0, count: Backlog.bytesMax), from: "stdout") }
    #expect(unread.makeRoom(at: start) != nil && unread.piece(from: 0)?.start == 0)
    backlog.remove(Backlog.starter)
    backlog.move(1, to: 0)
    for _ in 0..<16 { backlog.add(Array(repeating: 0, count: 65_536), from: "stdout") }
    #expect(backlog.makeRoom(at: start) == start + .seconds(30))
    #expect(backlog.makeRoom(at: start + .seconds(29)) == start + .seconds(30))
    #expect(backlog.piece(from: 7)?.start == 7)
    var shared = backlog
    shared.move(2, to: 1 << 20)
    #expect(shared.makeRoom(at: start) == start + .seconds(2))
    #expect(backlog.makeRoom(at: start + .seconds(30)) == nil)
    #expect(backlog.piece(from: 0)?.start == 65_536)
    #expect(backlog.heldBytes <= Backlog.bytesMax)
  }

  @Test(arguments: [
    ("-En -u web A=b=c ls -l", "web", "ls -l"), ("--user=web -- -x", "web", "-x"), ("-Huweb ./a=b", "web", "./a=b"),
    ("-i", "root", ""),
  ])
  func sudo(_ line: String, _ user: String, _ command: String) throws {
    let options = try Sudo.Options(line.split(separator: " ").map(String.init))
    #expect([options.user, options.command.joined(separator: " ")] == [user, command])
  }
}
