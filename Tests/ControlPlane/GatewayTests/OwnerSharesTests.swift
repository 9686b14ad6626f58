import Model
import Synchronization
import Testing

@testable import Gateway

@Suite struct OwnerSharesTests {
  private func limits(requests: Int64 = .max, bytes: Int64 = .max) -> QuotaAmounts {
    var limits = QuotaAmounts.unlimited
    limits[.requests] = requests
    limits[.requestBytes] = bytes
    return limits
  }

  private func share(_ shares: OwnerShares, _ owner: String, _ limits: QuotaAmounts) throws(APIError) -> Share {
    let summary = OpenRequest.Summary(
      id: "", account: owner, owner: owner, method: "GET", path: "/", address: .unix(""))
    return try Share(shares, owner: owner, limits: limits, request: OpenRequest(summary) { true })
  }

  @Test func requestsCountUntilNobodyHoldsThem() throws {
    let shares = OwnerShares()
    let two = limits(requests: 2)
    var held: [Share] = [try share(shares, "ada", two), try share(shares, "ada", two)]
    do {
      held.append(try share(shares, "ada", two))
      Issue.record("a third one is taken")
    } catch {
      #expect(error.code == .rateLimited && error.retryAfterSeconds == 1)
      #expect(error.message.contains("requests of ada would be 3, and the quota is 2"))
    }
    held.append(try share(shares, "bob", two))
    #expect(shares.amounts(of: "ada").requests == 2)
    held = []
    #expect(shares.amounts(of: "ada").requests == 0)
    _ = try share(shares, "ada", two)
  }

  @Test func bytesAreGivenBackTogether() throws {
    let shares = OwnerShares()
    let small = limits(bytes: 100)
    do {
      let one = try share(shares, "ada", small)
      try one.hold(60)
      let other = try share(shares, "ada", small)
      #expect(throws: APIError.self) { try other.hold(41) }
      try other.hold(40)
      #expect(shares.amounts(of: "ada").bytes == 100)
    }
    #expect(shares.amounts(of: "ada").bytes == 0)
  }

  /// Long computations run sequentially per owner, and never wait for those of another one.
  @Test func longWorkIsDoneInTurn() async throws {
    let shares = OwnerShares()
    final class Counts: Sendable {
      let running = Mutex<[String: Int]>([:])
      let most = Mutex(0)
    }
    let counts = Counts()
    try await withThrowingTaskGroup(of: Void.self) { group in
      for index in 0..<40 {
        let owner = index % 2 == 0 ? "ada" : "bob"
        let share = try share(shares, owner, .unlimited)
        group.addTask {
          try await Share.$current.withValue(share) {
            try await Share.work(on: 1 << 20) {
              counts.running.withLock { running in
                running[owner, default: 0] += 1
                counts.most.withLock { $0 = max($0, running[owner] ?? 0) }
              }
              for _ in 0..<20 { await Task.yield() }
              counts.running.withLock { $0[owner, default: 0] -= 1 }
            }
          }
        }
      }
      try await group.waitForAll()
    }
    #expect(counts.most.withLock { $0 } == 1)
    #expect(shares.amounts(of: "ada") == (0, 0) && shares.amounts(of: "bob") == (0, 0))
  }

  @Test func aFailureEndsItsTurn() async throws {
    struct Fault: Error {}
    let share = try share(OwnerShares(), "ada", .unlimited)
    await Share.$current.withValue(share) {
      await #expect(throws: Fault.self) { try await Share.work(on: .max) { throw Fault() } }
    }
    let text = try await Share.$current.withValue(share) { try await Share.work(on: .max) { "done" } }
    #expect(text == "done")
  }
}
