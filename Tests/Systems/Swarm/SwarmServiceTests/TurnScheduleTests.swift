import Testing

@testable import SwarmService

@Suite struct TurnScheduleTests {
  private let start = ContinuousClock.now
  private let discovery = AgentRequest.discovery([:], number: 1)
  private var schedule = TurnSchedule()

  /// Describes what the agent `a` is to do, some seconds after the start.
  private mutating func decision(among requests: [AgentRequest], after seconds: Int) -> String {
    switch schedule.next(for: "a", among: requests, turnsPerHour: 2, at: start + .seconds(seconds)) {
    case .idle: "idle"
    case .limitReached(let count): "limit \(count)"
    case .prompt(let request): request.name
    }
  }

  @Test mutating func aFailedRequestWaitsLongerEachTimeAndHoldsUpNoOther() {
    #expect(schedule.recordFailure(of: discovery, by: "a", at: start) == 1)
    #expect(decision(among: [discovery, .search], after: 4) == "search")
    #expect(decision(among: [discovery, .search], after: 5) == "discovery 1")
    #expect(schedule.recordFailure(of: discovery, by: "a", at: start + .seconds(5)) == 2)
    #expect(decision(among: [discovery], after: 14) == "idle")
    #expect(decision(among: [discovery], after: 15) == "discovery 1")
  }

  @Test mutating func failuresAreForgottenWithTheirRequest() {
    _ = schedule.recordFailure(of: discovery, by: "a", at: start)
    #expect(schedule.hasFailures("a"))
    #expect(decision(among: [], after: 1) == "idle")
    #expect(!schedule.hasFailures("a") && !schedule.hasPauses)
  }

  @Test mutating func aPauseAfterASearchIsNoFailure() {
    schedule.pause(.search, of: "a", until: start + .seconds(60))
    #expect(decision(among: [.search], after: 59) == "idle")
    #expect(schedule.hasPauses && !schedule.hasFailures("a"))
    schedule.forgetPauses(ofAgentsBesides: ["b"])
    #expect(!schedule.hasPauses)
  }

  @Test mutating func theLimitCountsThePromptsOfTheLastHour() {
    schedule.recordPrompt(of: "a", at: start)
    schedule.recordPrompt(of: "a", at: start + .seconds(10))
    #expect(decision(among: [.search], after: 3599) == "limit 2")
    #expect(decision(among: [.search], after: 3600) == "search")
  }
}
