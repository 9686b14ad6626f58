import JSON
import Testing

@testable import RouteService

@Suite struct ProxyMessageTests {
  @Test func largeCertificatesAreSentInSeveralMessages() throws {
    let spec = try RouteSpec(["host": "shop.test", "paths": [["path": "/", "cell": "shop", "port": 80]]])
    // Base64 makes two of them fit.
    let pair = KeyPair(chain: [UInt8](repeating: 65, count: SitePlan.batchBytesMax / 3), key: [])
    let plans = (0..<5).map { SitePlan(uid: "\($0)", spec: spec, identity: pair) }
    #expect(SitePlan.batches(of: plans).map { $0.map(\.uid) } == [["0", "1"], ["2", "3"], ["4"]])
    #expect(SitePlan.batches(of: []).count == 1)
  }
}
