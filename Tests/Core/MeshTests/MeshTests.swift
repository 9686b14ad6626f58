import Crypto
import DeviceCrypto
import Foundation
import Mesh
import PythonPeer
import Testing

let seedCount = ProcessInfo.processInfo.environment["AETHER_SEEDS"].flatMap { Int($0) } ?? 1

func newKeys(_ identity: PrivateKey? = nil) throws -> OpenSSLMeshCryptography {
  try OpenSSLMeshCryptography(identity: identity ?? .generate(.ed25519))
}

extension MeshSimulation {
  func received(at node: Int) -> [MeshPayload] {
    events.compactMap { if case .received(let payload, _) = $0.effect, $0.node == node { payload } else { nil } }
  }
}

struct MeshTests {
  let identities: [PrivateKey]
  let app = MeshPayload.app(name: Array("blink".utf8), module: (0..<9000).map { UInt8($0 % 251) })

  init() throws { identities = try (0..<9).map { _ in try .generate(.ed25519) } }

  private func mesh(
    _ topology: MeshSimulation.Topology, _ count: Int, seed: UInt64 = 1,
    _ change: (inout MeshSettings) -> Void = { _ in }
  ) throws -> MeshSimulation {
    var settings = MeshSettings()
    settings.acceptsApps = true
    change(&settings)
    return MeshSimulation(
      topology, keys: try identities[..<count].map { try newKeys($0) }, settings: settings, seed: seed)
  }

  /// What is reported as delivered has arrived; nothing arrives twice, out of order or changed.
  @Test(arguments: MeshSimulation.Topology.allCases) func deliversUnderLoss(topology: MeshSimulation.Topology) throws {
    var random = SeededNumbers.forTest("deliversUnderLoss(\(topology))")
    for _ in 0..<seedCount {
      var world = try mesh(topology, 5, seed: random.next()) { $0.retries = 12 }
      world.loss = 0.08
      let payloads = [0, 200, 201, 1, 3000, 3000].enumerated().map {
        MeshPayload.message(.init(repeating: UInt8($0), count: $1))
      }
      for payload in payloads + [.app(name: [0x61], module: [UInt8](repeating: 1, count: 700))] {
        let before = world.received(at: 4)
        #expect(world.deliver(payload, from: 1, to: 4) == nil)
        #expect(world.received(at: 4) == before + [payload])
      }
      world.run(for: 5000)
      #expect(world.received(at: 4).count == 7 && (0..<4).allSatisfy { world.received(at: $0).isEmpty })
    }
  }

  @Test func theSameSeedGivesTheSameRun() throws {
    let runs = try [7, 7, 8].map { (seed: UInt64) in
      var world = try mesh(.grid, 6, seed: seed)
      world.loss = 0.2
      _ = world.deliver(.message([UInt8](repeating: 1, count: 500)), from: 0, to: 5)
      return world.events
    }
    #expect(runs[0] == runs[1] && runs[0] != runs[2])
  }

  @Test func reachesFiveHopsAndNoFurther() throws {
    var world = try mesh(.line, 7)
    #expect(world.deliver(.message([1]), from: 0, to: 5) == nil)
    #expect(world.nodes[0].routes.map { [$0.destination, $0.nextHop, UInt64($0.hops)] } == [[6, 2, 5]])
    #expect(world.deliver(.message([1]), from: 0, to: 6) == .noRoute)
    try world.broadcast([9], from: 0)
    world.run(for: 1000)
    #expect(world.events.filter { $0.effect == .heard(broadcast: [9], from: 1) }.map(\.node) == [1, 2, 3, 4, 5])
  }

  @Test func findsAnotherWayAndOutlastsAPartition() throws {
    var world = try mesh(.ring, 6)
    #expect(world.deliver(.message([1]), from: 0, to: 2) == nil)
    world.cutLink(1, 2)
    #expect(world.deliver(.message([2]), from: 0, to: 2) == nil)
    world.partition = [2, 3]
    #expect(world.deliver(.message([3]), from: 0, to: 2) == .notAcknowledged)
    world.partition = []
    #expect(world.deliver(.message([4]), from: 0, to: 2) == nil)
    #expect(world.received(at: 2) == [.message([1]), .message([2]), .message([4])])
  }

  @Test func theLossOfANeighbourIsPassedOn() throws {
    var world = try mesh(.line, 4)
    #expect(world.deliver(.message([1]), from: 0, to: 3) == nil)
    world.cutLink(2, 3)
    world.run(for: 27000)
    #expect(world.events.contains { $0.node == 2 && $0.effect == .neighbourLost(4) })
    #expect(world.nodes[0].routes.isEmpty)
  }

  @Test func aNodeMayStartAgainButNotWithAnotherIdentity() throws {
    var world = try mesh(.line, 3)
    #expect(world.deliver(.message([1]), from: 0, to: 2) == nil)
    world.restart(2, keys: try newKeys(identities[2]))
    #expect(world.deliver(.message([2]), from: 0, to: 2) == nil)
    world.restart(2, keys: try newKeys())
    #expect(world.deliver(.message([3]), from: 0, to: 2) == .notAcknowledged)
    #expect(world.received(at: 2) == [.message([1]), .message([2])])
  }

  @Test func agreesOnKeysWithTrustedNodesOnly() throws {
    let trusted = try identities[..<2].map { try newKeys($0).signingKey }
    var world = try mesh(.full, 3) { $0.trustedKeys = trusted }
    #expect(world.deliver(.message([1]), from: 0, to: 1) == nil)
    #expect(world.deliver(.message([1]), from: 0, to: 2) == .untrusted)
    #expect(world.deliver(.message([1]), from: 2, to: 0) == .notAcknowledged && world.received(at: 0).isEmpty)
  }

  @Test func resumesAnApp() throws {
    var world = try mesh(.line, 2)
    try world.send(app, from: 0, to: 1)
    world.run(for: 600)
    world.partition = [1]
    world.run(for: 10000)
    #expect(world.events.last?.effect == .failed(ticket: 1, .notAcknowledged))
    world.partition = []
    let before = world.transmissions
    #expect(world.deliver(app, from: 0, to: 1) == nil && world.received(at: 1) == [app])
    // All of it takes 40 chunks and their acknowledgements.
    #expect(world.transmissions - before < 40)
  }

  @Test func refusesWhatDoesNotFit() throws {
    var world = try mesh(.line, 2) { $0.acceptsApps = false }
    #expect(world.deliver(app, from: 0, to: 1) == .notAcknowledged)
    #expect(world.deliver(.message([UInt8](repeating: 0, count: 65537)), from: 0, to: 1) == .invalidSize)
    #expect(world.deliver(.message([]), from: 0, to: 0) == .invalidDestination)
    for number in 0..<8 as Range<UInt8> { try world.send(.message([number]), from: 0, to: 1) }
    #expect(world.deliver(.message([]), from: 0, to: 1) == .busy)
    world.run(for: 1000)
    #expect(world.received(at: 1) == (0..<8).map { .message([$0]) })
  }

  @Test func packetsSurviveANoisyLine() {
    var random = SeededNumbers.forTest("packetsSurviveANoisyLine")
    var line = PacketLine(sizeLimit: 4)
    let packet: [UInt8] = [0xC0, 0xDB, 0xDC, 1]
    #expect(PacketLine.encode(packet).starts(with: [0xC0, 0xDB, 0xDC, 0xDB, 0xDD, 0xDC, 1]))
    #expect(line.receive(PacketLine.encode(packet + [2])).isEmpty)
    for _ in 0..<200 * seedCount {
      let packets = line.receive(random.damage(PacketLine.encode(packet))) + line.receive(PacketLine.encode(packet))
      #expect(!packets.isEmpty && packets.allSatisfy { $0 == packet })
    }
  }
}
