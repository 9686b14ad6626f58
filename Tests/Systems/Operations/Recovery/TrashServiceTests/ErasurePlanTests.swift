import JSON
import Model
import Testing

@testable import TrashService

@Suite struct ErasurePlanTests {
  private struct Entry {
    /// The first letter is the owner.
    var uid: String
    var bytes: Int64
    var hours = 2.0
    var goesFirst = false
  }

  /// Plans for entries that are given oldest first, on a disk of 1,000,000 bytes.
  private func plan(
    _ entries: [Entry], settings section: JSON = ["keep": "2d", "size": "2Ki"], missingBytes: Int64 = 0
  ) throws -> [String: ErasurePlan.Reason] {
    var settings = TrashSettings()
    try settings.read(section)
    let disk = TrashDisk(device: 1, totalBytes: 1_000_000, missingBytes: missingBytes)
    let candidates = entries.map { entry in
      ErasurePlan.Candidate(
        uid: entry.uid, owner: ExactString(String(entry.uid.prefix(1))), bytes: entry.bytes,
        age: .seconds(entry.hours * 3600), goesFirst: entry.goesFirst, disk: disk)
    }
    return ErasurePlan(candidates, settings).reasons
  }

  @Test func limits() throws {
    #expect(try plan([Entry(uid: "a", bytes: 2048, hours: 47)]).isEmpty)
    #expect(try plan([Entry(uid: "a", bytes: 0, hours: 48)]) == ["a": .expired])
    #expect(try plan([Entry(uid: "a", bytes: 1 << 40, hours: 0.9)]).isEmpty)
    #expect(try plan([Entry(uid: "a", bytes: 2049, hours: 1)]) == ["a": .trashIsFull])
    #expect(try plan([Entry(uid: "a", bytes: 200_000)], settings: [:]).isEmpty)
    #expect(try plan([Entry(uid: "a", bytes: 200_001)], settings: [:]) == ["a": .trashIsFull])
  }

  @Test func theOwnerWhoHoldsMostPays() throws {
    let entries = [Entry(uid: "a1", bytes: 700)] + (1...4).map { Entry(uid: "b\($0)", bytes: 500) }
    #expect(try plan(entries) == ["b1": .trashIsFull, "b2": .trashIsFull])
    let many = [Entry(uid: "a1", bytes: 0)] + (1...10_000).map { Entry(uid: "b\($0)", bytes: 0) }
    #expect(try plan(many) == ["b1": .trashIsFull])
  }

  @Test func nobodyPaysForAnEntryInItsFirstHour() throws {
    let entries = [Entry(uid: "a1", bytes: 5), Entry(uid: "b1", bytes: 5), Entry(uid: "b2", bytes: 4000, hours: 0.5)]
    #expect(try plan(entries).isEmpty)
  }

  @Test func whatDoesNotHelpStays() throws {
    #expect(try plan([Entry(uid: "a1", bytes: 5), Entry(uid: "a2", bytes: 4000)]) == ["a2": .trashIsFull])
    let afterExpiry = [Entry(uid: "a1", bytes: 1500, hours: 50), Entry(uid: "b1", bytes: 2000)]
    #expect(try plan(afterExpiry) == ["a1": .expired])
  }

  @Test func cellsGoBeforeTheirOwnersVolumes() throws {
    let entries = [Entry(uid: "a1", bytes: 1500), Entry(uid: "a2", bytes: 1500, goesFirst: true)]
    #expect(try plan(entries) == ["a2": .trashIsFull])
  }

  @Test func aNearlyFullDiskTakesWhatItNeedsAtOnce() throws {
    let entries = [Entry(uid: "a1", bytes: 5), Entry(uid: "b1", bytes: 900), Entry(uid: "b2", bytes: 900, hours: 0)]
    #expect(try plan(entries, missingBytes: 100) == ["b1": .diskIsFull])
    #expect(try plan(entries, missingBytes: 1000) == ["b1": .diskIsFull, "b2": .diskIsFull])
    #expect(try plan(entries, missingBytes: 5000) == ["b1": .diskIsFull, "b2": .diskIsFull])
  }
}
