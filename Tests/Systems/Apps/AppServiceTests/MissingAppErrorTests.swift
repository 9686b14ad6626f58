import JSON
import Model
import Testing

@testable import AppService

@Suite struct MissingAppErrorTests {
  private func errorForMissingApp(status: JSON) -> APIError {
    APIError(notInstalled: Resource(kind: "App", metadata: Metadata(name: "lamp", owner: "ada"), status: status))
  }

  @Test func aRequestWhileTheAppIsBeingInstalledCanBeRepeated() {
    #expect(errorForMissingApp(status: ["phase": "Pending", "reason": "Installing"]).code == .unavailable)
  }

  @Test func aRequestForAnAppThatIsListedAsRunningCanBeRepeated() {
    #expect(errorForMissingApp(status: ["phase": "Running"]).code == .unavailable)
  }

  @Test func anAppThatCouldNotBeInstalledRefusesRequests() {
    #expect(errorForMissingApp(status: ["phase": "Failed"]).code == .failedPrecondition)
  }
}
