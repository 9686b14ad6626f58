import Dialer
import JSON
import Testing

@testable import Node

@Suite struct OverlayTests {
  private let member: JSON = [
    "network": ["owner": "ada", "cell": "db", "name": "shop"], "addresses": ["shop": "10.96.64.5"], "serves": true,
    "services": [["name": "dns", "port": 53, "protocol": "udp"]],
  ]

  private func stored(with member: JSON) -> JSON {
    ["pool": "10.96.0.0/12", "range": "10.96.0.0/18", "away": ["b"], "members": ["b": [member]]]
  }

  @Test func anOverlayIsReadAsItWasStored() throws {
    let overlay = try #require(Overlay(json: stored(with: member)))
    #expect(overlay.members["b"]?.first?.services.map(\.port) == [53])
    #expect(overlay.unreachableNodes == ["b"])
    #expect(Overlay(json: overlay.json) == overlay)
  }

  @Test(arguments: ["pool", "range"])
  func anOverlayWithoutItsAddressesIsRefused(field: String) {
    #expect(Overlay(json: stored(with: member).with([field: .none])) == nil)
  }

  @Test(arguments: ["network", "addresses", "serves"])
  func anIncompleteMemberIsLeftOut(field: String) {
    #expect(Overlay(json: stored(with: member.with([field: .none])))?.members == ["b": []])
  }
}
