import AutomataHost
import JSON
import Model
import Testing

@testable import AutomatonService

@Suite struct HostErrorTests {
  private func errorForMissingAutomaton(inPhase phase: String, reason: String = "Other") -> APIError {
    let metadata = Metadata(name: "lamp", owner: "ada")
    let status: JSON = ["phase": .string(phase), "reason": .string(reason)]
    let automaton = Resource(kind: "Automaton", metadata: metadata, status: status)
    return APIError(host: .noSuchAutomaton(metadata.uid), automaton)
  }

  @Test(arguments: ["Running", "Paused", "BackOff"])
  func aRequestBeforeTheAutomatonIsResumedCanBeRepeated(phase: String) {
    #expect(errorForMissingAutomaton(inPhase: phase).code == .unavailable)
  }

  @Test func aRequestWhileTheAutomatonIsStartingCanBeRepeated() {
    #expect(errorForMissingAutomaton(inPhase: "Pending", reason: "Starting").code == .unavailable)
  }

  @Test(arguments: ["Pending", "Failed"])
  func anAutomatonThatHasNotStartedRefusesRequests(phase: String) {
    #expect(errorForMissingAutomaton(inPhase: phase).code == .failedPrecondition)
  }
}
