import HTTPClient
import Testing

@testable import Images

@Suite struct RetryPolicyTests {
  /// For how long attempts that fail at once are repeated.
  private func endurance(_ kind: HTTPClientError.Kind, hasServed: Bool) -> Duration {
    var policy = Repository.RetryPolicy()
    let (start, fault) = (ContinuousClock.now, Repository.Fault(HTTPClientError(kind, "")))
    var waited = Duration.zero
    while let pause = policy.pause(after: fault, hasServed: hasServed, at: start + waited) { waited += pause }
    return waited
  }

  @Test(arguments: [HTTPClientError.Kind.nameResolution, .connectionRefused, .timeout(.connect), .tlsHandshake])
  func waitsOnlyForARegistryThatHasWorked(_ kind: HTTPClientError.Kind) {
    #expect(endurance(kind, hasServed: false) == .zero)
    #expect((.seconds(70) ... .seconds(90)).contains(endurance(kind, hasServed: true)))
  }

  @Test func repeatsBrokenConnectionsBrieflyAtTheStart() {
    #expect(endurance(.connectionLost, hasServed: false) == .seconds(3))
  }

  @Test(arguments: [HTTPClientError.Kind.serverNotTrusted, .invalidRequest, .cancelled])
  func neverRepeatsWhatLasts(_ kind: HTTPClientError.Kind) { #expect(endurance(kind, hasServed: true) == .zero) }
}
