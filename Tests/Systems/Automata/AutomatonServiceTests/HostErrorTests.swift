import AutomataHost
import JSON
import Model
import Testing

@testable import AutomatonService

@Suite struct HostErrorTests {
  private func errorForMissingAutomaton(inPhase phase: String) -> APIError {
    let metadata = Metadata(name: "lamp", owner: "ada")
    let automaton = Resource(kind: "Automaton", metadata: metadata, status: ["phase": .string(phase)])
    return APIError(host: .noSuchAutomaton(metadata.uid), automaton)
  }

  @Test(arguments: ["Running", "Paused", "BackOff"])
  func aRequestBeforeTheAutomatonIsResumedCanBeRepeated(phase: String) {
    #expect(errorForMissingAutomaton(inPhase: phase).code == .unavailable)
  }

  @Test(arguments: ["Pending", "Failed"])
  func anAutomatonThatHasNotStartedRefusesRequests(phase: String) {
    #expect(errorForMissingAutomaton(inPhase: phase).code == .failedPrecondition)
  }
}
