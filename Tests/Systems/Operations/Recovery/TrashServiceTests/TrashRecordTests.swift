import JSON
import Model
import Testing

@testable import TrashService

@Suite struct TrashRecordTests {
  private let volume = Resource(kind: "Volume", metadata: Metadata(name: "data", owner: "ada"))

  @Test func anEntryKeepsAPartThatCannotBeDecoded() throws {
    let parts = [TrashEntry.Part(volume.json), TrashEntry.Part(["kind": 1])]
    let json = TrashEntry(resource: volume, deletedAt: Timestamp(milliseconds: 1000), parts: parts).json
    let entry = try TrashEntry(json)
    #expect(entry.json.bytes() == json.bytes())
    guard case .resource = entry.parts.first, case .unreadable = entry.parts.last else {
      Issue.record("the parts are \(entry.parts)")
      return
    }
    #expect(throws: APIError.self) { try TrashEntry(json.with(["parts": .none])) }
  }

  @Test func aListRequestMustSayWhoseItemsItWants() throws {
    for request in [ListRequest(owner: "ada", id: "u1"), ListRequest(owner: nil, id: nil)] {
      #expect(try ListRequest(request.json) == request)
    }
    #expect(throws: APIError.self) { try ListRequest(["id": "u1"]) }
  }
}
