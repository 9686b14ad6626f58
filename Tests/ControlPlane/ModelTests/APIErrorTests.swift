import JSON
import Model
import Testing

@Suite struct APIErrorTests {
  @Test func thePositionOfADocumentCanBeTakenOff() throws {
    let error = APIError.invalid("spec.ports[2].port", "is 0", accepted: "1 to 65535")
    let sent = try #require(APIError(envelope: error.inDocument(12).json()))
    #expect(sent.message == "[12]: spec.ports[2].port is 0; accepted: 1 to 65535")
    #expect(sent.document?.index == 12)
    #expect(sent.document?.error == error)
    #expect(error.document == nil)
    #expect(APIError(.forbidden, "no").inDocument(0).document?.error.message == "no")
  }

  @Test func aFieldCanBeNamedWithoutItsParent() {
    #expect(APIError.invalid("initiative.title", "is long").inside("initiative") == .invalid("title", "is long"))
    #expect(APIError.invalid("initiatives", "is long").inside("initiative") == nil)
  }

  @Test func clientsDoNotGetTheCause() {
    #expect(APIError(.unauthenticated, "no", cause: .expired).json() == APIError(.unauthenticated, "no").json())
  }
}
