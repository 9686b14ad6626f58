import Gateway
import JSON
import Model
import Testing

@testable import ConsoleService

@Suite struct StoredFormTests {
  private static let time = Timestamp(milliseconds: 1_700_000_000_000)
  private let session = Session(
    id: "s1", secretHash: "hash", user: "ada", method: .provider, basis: .provider(issuer: "corp", roles: ["ops"]),
    origin: "http://127.0.0.1:7480", remote: "127.0.0.1", browser: "", createdAt: time, usedAt: time, expiresAt: time)

  /// Returns one copy of an object for each of its members, without that member.
  private func incompleteCopies(of json: JSON) -> [JSON] {
    (json.objectValue?.members ?? []).map { json.with([$0.name: .none]) }
  }

  @Test func aSessionNeedsEveryField() {
    #expect(Session(stored: session.stored) == session)
    for json in incompleteCopies(of: session.stored) { #expect(Session(stored: json) == nil) }
    for json in incompleteCopies(of: session.basis.stored) { #expect(Session.Basis(stored: json) == nil) }
  }

  @Test func aTicketNeedsEveryField() {
    let stored = SessionTable.Ticket(user: "ada", credential: .account(uid: 0), expiresAt: Self.time).stored
    #expect(SessionTable.Ticket(stored: stored)?.stored == stored)
    for json in incompleteCopies(of: stored) { #expect(SessionTable.Ticket(stored: json) == nil) }
  }

  @Test func aSessionThatCannotBeDecodedEnds() throws {
    let file = SessionFile(port: 7480, sessions: [session])
    let damaged = file.json.with(["sessions": [session.stored, ["id": "s2"]]])
    #expect(try SessionFile(damaged) == file)
    #expect(try SessionFile(file.json) == file)
    #expect(throws: APIError.self) { try SessionFile(["format": 1]) }
  }

  @Test func aPackLeavesOutDamagedEntries() {
    let entries = [
      #""good": {"size": 1, "hash": "h", "gzip": [0, 4]}"#, #""noHash": {"size": 1, "gzip": [0, 4]}"#,
      #""truncated": {"size": 1, "hash": "h", "gzip": [2, 4]}"#,
    ]
    let pack = Pack(Array("{\(entries.joined(separator: ","))}\nabcd".utf8))
    #expect(["good", "noHash", "truncated"].filter(pack.contains) == ["good"])
    #expect(!Pack([]).contains("good"))
  }
}
