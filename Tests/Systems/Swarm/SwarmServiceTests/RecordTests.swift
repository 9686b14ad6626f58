import Foundation
import JSON
import Model
import System
import Testing

@testable import SwarmService

@Suite final class RecordTests {
  private let folder: SwarmFolder
  /// The content of `swarm.json` after the founding.
  private let founded: JSON

  init() throws {
    folder = SwarmFolder(path: NSTemporaryDirectory() + "aether-swarm-" + UUID().uuidString)
    let members = (1...4).map { ["name": .string("m\($0)"), "listen": .string("127.0.0.1:2000\($0)")] as JSON }
    let spec: JSON = [
      "members": .array(members), "voters": [["name": "ada", "key": .string(String(repeating: "ab", count: 32))]],
      "agents": [["name": "scout", "roles": ["scout"]]],
    ]
    founded = try folder.found(spec, owner: "ada").json()
  }

  deinit { try? Files.removeTree(folder.path) }

  private func read(_ json: JSON) throws -> SwarmRecord {
    try Files.replace(folder.path + "/swarm.json", with: json.bytes(), mode: 0o600, durable: false)
    return try #require(try folder.read())
  }

  @Test func aRecordIsReadAsItWasWritten() throws {
    #expect(try folder.read()?.json() == founded)
    let changed = founded.with(["discoveriesShown": ["scout": 3]])
    let record = try read(changed)
    #expect(try record.json() == changed)
    #expect(record.agentRights.values.map(\.account) == ["ada"])
  }

  @Test func aRecordOfTheFirstReleaseOpens() throws {
    let record = try read(founded.with(["agentRights": .none, "discoveriesShown": .none]))
    #expect(record.members.map(\.name) == ["m1", "m2", "m3", "m4"])
    #expect(record.agentRights.isEmpty && record.discoveriesShown.isEmpty)
  }

  @Test func aRecordKeepsAnUpgrade() throws {
    let versionOne = founded.with(["genesis": founded["genesis"]?.with(["format": 1])])
    #expect(try read(versionOne).version == 1)
    let upgraded = versionOne.with(["upgradedVersion": 2, "title": "swarm release of ada"])
    #expect(try read(upgraded).version == 2)
    #expect(try read(upgraded).json() == upgraded)
  }

  @Test func aDamagedRecordIsRefusedWithoutQuotingIt() throws {
    let member = try #require(founded["members"].items.first)
    let damages: [(field: String, record: JSON)] = [
      ("secret", founded.with(["secret": .none])),
      ("members[0].name", founded.with(["members": [member.with(["name": .none])]])),
      ("members[0].keys", founded.with(["members": [member.with(["keys": member["keys"].items.first])]])),
      ("agentRights.x.account", founded.with(["agentRights": ["x": ["roles": []]]])),
      ("discoveriesShown.x", founded.with(["discoveriesShown": ["x": -1]])),
    ]
    for (field, record) in damages {
      let error = #expect(throws: APIError.self) { try read(record) }
      #expect(error?.message == "\(folder.path)/swarm.json is damaged at \(field)")
    }
  }

  @Test(arguments: [
    #"{"account":"ada","roles":["a","b"]}"#,
    #"{"account":"ada","roles":[],"identity":"spiffe://aether.local/client/ada","tenure":"1f"}"#,
  ])
  func theRightsInAWarrantKeepTheirText(text: String) throws {
    #expect(try ProposerRights(JSON.parse(text), path: "").json.text() == text)
  }
}
