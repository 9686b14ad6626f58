import Dialer
import JSON
import Model
import Testing

@testable import Node

/// Returns a cell with one address in one network.
private func member(
  _ cell: String, at address: String, in network: String = "shop", owner: String = "ada", replicaOf: String? = nil,
  egress: CellNetwork.Egress = .none
) throws -> FilterRules.Member {
  let parsed = try #require(IPNetwork(address))
  let key = NetworkKey(owner: owner, name: network)
  let settings = CellNetwork(owner: owner, cell: cell, name: network, egress: egress)
  return FilterRules.Member(
    attachments: [.init(link: "", index: 0, addresses: [parsed], network: key)], network: settings, replicaOf: replicaOf
  )
}

@Suite struct NameDirectoryTests {
  private func add(_ member: FilterRules.Member, serves: Bool = false, to directory: inout NameDirectory) {
    let client = NameClient(member.network, hasEgress: member.network.egress != .none, declared: [:])
    directory.set(NamedMember(member, serves: serves, services: []), client, forCell: member.network.cell)
  }

  /// Returns the addresses in the answer, or how the query is treated instead.
  private func answer(_ directory: NameDirectory, _ name: String, for cell: String = "client") -> [String] {
    switch directory.resolution(of: name, forCell: cell) {
    case .records(let records):
      let addresses = records.compactMap { record -> String? in
        guard case .address(let address) = record else { return nil }
        return address.description
      }
      return addresses.sorted()
    case .missing: return ["missing"]
    case .outside(let isListed): return [isListed ? "listed" : "outside"]
    case .chosen: return ["chosen"]
    case .refused: return ["refused"]
    }
  }

  @Test func aNameFollowsItsMemberAndIsHiddenFromOtherOwners() throws {
    var directory = NameDirectory()
    add(try member("client", at: "10.160.0.2"), to: &directory)
    add(try member("stranger", at: "10.160.0.3", owner: "bob"), to: &directory)
    add(try member("db", at: "10.160.0.4"), to: &directory)
    #expect(answer(directory, "db.shop") == ["10.160.0.4"])
    #expect(answer(directory, "db", for: "stranger") == ["refused"])
    add(try member("db", at: "10.160.0.5"), to: &directory)
    #expect(answer(directory, "db") == ["10.160.0.5"])
    directory.removeCell("db")
    #expect(answer(directory, "db") == ["refused"])
  }

  @Test func replicasOnUnreachableNodesAreLeftOutWhileOthersServe() throws {
    var directory = NameDirectory()
    let near = try member("web/v1-1", at: "10.160.0.3", replicaOf: "web")
    let far = try member("web/v1-2", at: "10.160.128.3", replicaOf: "web")
    add(try member("client", at: "10.160.0.2"), to: &directory)
    add(near, serves: true, to: &directory)
    directory.set([NamedMember(far, serves: true, services: [])], onNode: "w1")
    #expect(answer(directory, "web") == ["10.160.0.3", "10.160.128.3"])
    #expect(directory.servingCells == ["web/v1-1"])
    directory.unreachableNodes = ["w1"]
    #expect(answer(directory, "web") == ["10.160.0.3"])
    add(near, serves: false, to: &directory)
    #expect(answer(directory, "web") == ["10.160.128.3"])
    #expect(answer(directory, "web-1") == ["10.160.0.3"])
    directory.set([], onNode: "w1")
    #expect(answer(directory, "web") == ["refused"])
  }

  @Test func egressDecidesAboutOutsideNames() throws {
    var directory = NameDirectory()
    let list = CellNetwork.Egress.only([CellNetwork.Destination(target: .name("*.example.org"))])
    add(try member("client", at: "10.160.0.2", egress: list), to: &directory)
    add(try member("open", at: "10.160.0.3", egress: .all), to: &directory)
    #expect(answer(directory, "api.example.org") == ["listed"])
    #expect(answer(directory, "example.com") == ["refused"])
    #expect(answer(directory, "example.com", for: "open") == ["outside"])
  }
}

@Suite struct CrossNetworkRulesTests {
  private let back = NetworkKey(owner: "ada", name: "back")

  private func reported(_ member: FilterRules.Member) throws -> NetworkMember {
    let pool = try #require(IPNetwork("10.160.0.0/11"))
    return NetworkMember(member, in: pool, serves: false, services: [])
  }

  private func policy(from sender: JSON, isLocal: Bool = false) throws -> NetworkDefinition {
    let rule: JSON = ["from": sender]
    let spec: JSON = ["local": .bool(isLocal), "policy": ["rules": .array([rule])]]
    return try NetworkDefinition(back, spec: spec)
  }

  @Test func onlyNamedSendersWithEgressMayLeave() throws {
    let senders = try [
      member("web", at: "10.160.0.2", in: "front", egress: .all), member("closed", at: "10.160.0.3", in: "front"),
      member("other", at: "10.160.0.4", in: "lab", egress: .all),
      member("web", at: "10.160.0.5", in: "front", owner: "bob", egress: .all),
    ].map(reported)
    let receivers = [try reported(member("db", at: "10.160.128.2", in: "back"))]
    let policies = [try policy(from: ["network": "front"])]
    let leaving = CrossNetworkRules(own: senders, theirs: receivers, policies: policies)
    #expect(leaving.departures.flatMap(\.senders).map(\.text) == ["web ada"])
    #expect(leaving.departures.flatMap(\.receivers).map(\.description) == ["10.160.128.2"])
    #expect(CrossNetworkRules(leaving.json) == leaving)
    let arriving = CrossNetworkRules(own: receivers, theirs: senders, policies: policies)
    #expect(arriving.departures.isEmpty)
    #expect(arriving.networks == [back])
  }

  @Test func aRuleThatEndsAtTheNodeIsNamed() throws {
    let spanning = try policy(from: ["network": "front"])
    let local = try policy(from: ["network": "front"], isLocal: true)
    let ofOwner = try policy(from: ["owner": "bob"])
    let ofMembers = try policy(from: [:], isLocal: true)
    #expect(spanning.crossNodeLimit(localNetworks: []) == nil)
    #expect(ofMembers.crossNodeLimit(localNetworks: []) == nil)
    #expect(spanning.crossNodeLimit(localNetworks: ["front"])?.contains("the network front only") == true)
    #expect(local.crossNodeLimit(localNetworks: [])?.contains("it does not span nodes") == true)
    #expect(ofOwner.crossNodeLimit(localNetworks: [])?.contains("from.owner") == true)
  }
}
