import AutomataHost
import JSON
import Model
import Testing

@testable import AutomatonService

@Suite struct HostErrorTests {
  private func errorForMissingAutomaton(status: JSON) -> APIError {
    let metadata = Metadata(name: "lamp", owner: "ada")
    let automaton = Resource(kind: "Automaton", metadata: metadata, status: status)
    return APIError(host: .noSuchAutomaton(metadata.uid), automaton)
  }

  @Test(arguments: ["Running", "Paused", "BackOff", "Stopped", "Failed"])
  func aRequestBeforeTheAutomatonIsResumedCanBeRepeated(phase: String) {
    let status: JSON = ["phase": .string(phase), "startedAt": "2027-01-01T08:00:00.000Z"]
    #expect(errorForMissingAutomaton(status: status).code == .unavailable)
  }

  @Test func aRequestWhileTheAutomatonIsStartingCanBeRepeated() {
    #expect(errorForMissingAutomaton(status: ["phase": "Pending", "reason": "Starting"]).code == .unavailable)
  }

  @Test(arguments: ["Pending", "Failed"])
  func anAutomatonThatHasNotStartedRefusesRequests(phase: String) {
    #expect(errorForMissingAutomaton(status: ["phase": .string(phase)]).code == .failedPrecondition)
  }
}
