import Control
import JSON
import Model
import Testing

@Suite struct LiveStatusTests {
  private let failed: JSON = [
    "phase": "Failed", "reason": "InvalidSubPath", "message": "out is a link",
    "nextRetryAt": "2027-01-09T01:53:55.334Z",
  ]

  private func message(stored: JSON, live: JSONObject) -> String? {
    var resource = Resource(kind: "Cell", metadata: Metadata(name: "a", owner: "root"), spec: [:])
    resource.status = stored
    resource.addLiveStatus(live)
    return resource.status["message"]?.stringValue
  }

  @Test func theProgressOfARetryKeepsTheCauseOfTheFailure() {
    #expect(message(stored: failed, live: ["message": "pulling box"]) == "out is a link; trying again: pulling box")
    #expect(message(stored: failed, live: ["notice": "a port is open"]) == "out is a link")
  }

  @Test func otherwiseTheLiveMessageCounts() {
    let creating: JSON = ["phase": "Creating", "message": "the node is creating the cell"]
    #expect(message(stored: creating, live: ["message": "pulling box"]) == "pulling box")
    #expect(message(stored: failed, live: ["reason": "BuildingGuest", "message": "step 1"]) == "step 1")
  }
}
