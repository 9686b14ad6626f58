import Automata
import PythonPeer
import Testing

@testable import AutomataHost

/// Fair scheduling between owners.
@Suite struct OwnerTurnsTests {
  /// Owners with many or expensive automata delay others by at most one turn.
  @Test func ownersThatNeedLittleAreServedFirst() {
    var turns = OwnerTurns()
    let (bob, ada) = (turns.join("bob"), turns.join("ada"))
    for slot in 1...100 { turns.add(slot, of: bob) }
    var order: [Int] = []
    for _ in 0..<50 {
      guard let slot = turns.next() else { break }
      order.append(slot)
      turns.charge(slot == 0 ? ada : bob, slot == 0 ? 1 : 1000)
      // Her automaton is always due again.
      if order.count % 5 == 0 { turns.add(0, of: ada) }
    }
    for place in stride(from: 5, to: order.count, by: 5) { #expect(order[place] == 0) }
    #expect(turns.isAhead(bob) && !turns.isAhead(ada))
  }

  @Test func timeIsSharedEquallyBetweenOwners() {
    var numbers = SeededNumbers.forTest("timeIsSharedEvenly")
    let seed = numbers.next() % 1_000_000
    print("timeIsSharedEvenly: seed \(seed)")
    var state = seed | 1
    func next(_ most: UInt64) -> Int64 {
      state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return Int64(state >> 33 % most) + 1
    }
    var turns = OwnerTurns()
    let places = (0..<4).map { turns.join("\($0)") }
    let costs: [UInt64] = [10, 100, 1000, 5000]
    var used = [Int64](repeating: 0, count: 4)
    for owner in 0..<4 { turns.add(owner, of: places[owner]) }
    for _ in 0..<20_000 {
      guard let owner = turns.next() else { break }
      let cost = min(next(costs[owner]), Int64(costs[owner]))
      used[owner] += cost
      turns.charge(places[owner], cost)
      turns.add(owner, of: places[owner])
    }
    // No owner is ahead by more than one turn.
    let (least, most) = (used.min() ?? 0, used.max() ?? 0)
    #expect(most - least <= 2 * 5000, "\(used)")
    for place in places { turns.leave(place) }
    #expect(turns.isEmpty)
  }

  /// Work that exceeds a slice continues in the next one; this also applies to a step of many ticks.
  @Test func longWorkIsSplitIntoSlices() throws {
    var time: Int64 = 0
    let core = HostCore {
      time += 1000
      return time
    }
    let names = (0..<20).map { "a\($0)" }
    for name in names { try core.apply(Models.spec(Models.busy, name), at: 0) }
    core.advance(to: 100, for: 5000)
    #expect(core.nextDeadline == 0)
    let ticked = names.filter { core["id-\($0)"]?.status.counters.ticks == 1 }.count
    #expect(ticked > 0 && ticked < 20)
    for _ in 0..<20 { core.advance(to: 100, for: 5000) }
    #expect(names.allSatisfy { core["id-\($0)"]?.status.counters.ticks == 1 })
    #expect(core.nextDeadline == 200)

    try core.perform(.pause, on: "id-a0", at: 110)
    var hasMore = try core.perform(.step(50), on: "id-a0", at: 120, for: 5000)
    #expect(hasMore && core["id-a0"]?.status.execution == .running)
    // No snapshots are taken in the middle of the step.
    #expect(!core.takeRecords(max: 100, age: 0, at: 130).contains { $0.id == "id-a0" })
    while hasMore { hasMore = try core.perform(nil, on: "id-a0", at: 140, for: 5000) }
    #expect(core["id-a0"]?.status.execution == .paused)
    #expect(core["id-a0"]?.status.counters.transitions == 51)
    #expect(core.takeRecords(max: 100, age: 0, at: 150).contains { $0.id == "id-a0" })
  }
}
