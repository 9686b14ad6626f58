import JSON
import Model
import Testing

@testable import DeviceService

@Suite struct StoredFormTests {
  private let now = Timestamp(milliseconds: 1_700_000_000_000)

  @Test func aTokenNeedsItsFields() throws {
    var terms = try TokenTerms(request: ["prefix": "lamp"], owner: "ada", now: now)
    terms.id = "t1"
    terms.key = [1, 2, 3]
    #expect(TokenTerms(stored: terms.stored)?.stored == terms.stored)
    for name in ["id", "key", "owner", "labels", "uses", "used", "createdAt", "expiresAt"] {
      #expect(TokenTerms(stored: terms.stored.with([name: .none])) == nil, "without \(name)")
    }
  }

  @Test func aCommandNeedsItsFields() throws {
    let stored = try QueuedCommand(request: ["action": "reboot"], now: now).stored
    #expect(QueuedCommand(stored: stored)?.stored == stored)
    for name in ["id", "action", "state", "waitsForWindow", "createdAt", "expiresAt"] {
      #expect(QueuedCommand(stored: stored.with([name: .none])) == nil, "without \(name)")
    }
  }
}
