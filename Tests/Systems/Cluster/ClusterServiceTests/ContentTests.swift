import Glibc
import JSON
import Model
import Store
import Synchronization
import System
import Testing

@testable import ClusterService

@Suite struct ContentTests {
  private static let seed = getenv("AETHER_SEED").flatMap { UInt64(String(cString: $0)) } ?? .random(in: 0 ... .max)

  private func withFolder(_ body: (String) async throws -> Void) async throws {
    let folder = "/tmp/aether-content-\(UInt64.random(in: 0 ... .max))"
    try Files.makeDirectory(folder)
    defer { try? Files.removeTree(folder) }
    try await body(folder)
  }

  @Test func aWorkerGetsOnlyWhatItsWorkNames() async throws {
    try await withFolder { folder in
      let store = try ResourceStore(path: folder + "/store")
      defer { store.close() }
      func place(_ resource: Resource, on node: String) async throws {
        _ = try await store.transaction([.place(resource.key, uid: resource.metadata.uid, node: node, status: [:])])
      }
      let cell = try await store.create(
        Resource(kind: "Cell", metadata: Metadata(name: "c", owner: "ada"), spec: ["root": ["image": "box"]]))
      try await place(cell, on: "w1")
      let agent = Resource(kind: "Agent", metadata: Metadata(name: "a", owner: "ada"), spec: ["image": "tool:1"])
      let entitlements = Entitlements(store: store) { $0 == "w3" ? [agent] : [] }
      func gets(_ name: String, of owner: String = "ada", on node: String) async -> Bool {
        (try? await entitlements.require(name, field: "image", owner: owner, for: .worker(node))) != nil
      }
      let digest = "@sha256:" + String(repeating: "a", count: 64)
      #expect(await gets("box", on: "w1"))
      for (name, owner, node) in [
        ("box", "ada", "w2"), ("box", "eve", "w1"), ("box", "", "w1"), ("other", "ada", "w1"),
        ("box" + digest, "ada", "w1"), ("tool:2", "ada", "w3"), ("other" + digest, "ada", "w3"),
      ] { #expect(await !gets(name, of: owner, on: node), "\(name) of \(owner) on \(node)") }
      #expect(await gets("tool" + digest, on: "w3"))
      try await place(cell, on: "w2")
      #expect(await [gets("box", on: "w1"), gets("box", on: "w2")] == [false, true])
    }
  }

  /// Whatever happens to the bytes, what is unpacked without an error is what was sent.
  @Test func damagedTransfersAreNoticed() async throws {
    try await withFolder { folder in
      try Files.makeDirectory(folder + "/sent")
      try Files.replace(folder + "/sent/file", with: Array("contents".utf8))
      let recorded = Mutex<[UInt8]>([])
      try await Loopback.open(to: { try await Frames($0).send(archiveOf: folder + "/sent") }) { stream in
        while let piece = try await stream.read() { recorded.withLock { $0 += piece } }
      }
      var state = Self.seed | 1
      func chance(_ count: Int) -> Int {
        state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
        return Int(state >> 33) % count
      }
      let intact = recorded.withLock { $0 }
      for round in 0..<200 {
        var bytes = intact
        switch round == 0 ? -1 : chance(4) {
        case 0: bytes[chance(bytes.count)] ^= UInt8(1 + chance(255))
        case 1: bytes[[chance(5), bytes.count - 37 + chance(5)][chance(2)]] ^= UInt8(1 + chance(255))
        case 2: bytes.removeLast(1 + chance(bytes.count))
        case 3: bytes.remove(at: chance(bytes.count))
        default: break
        }
        let target = "\(folder)/\(round)"
        let result: Void? = try? await Loopback.open(to: { [bytes] in try await $0.write(bytes) }) {
          try await NodeMoves.unpack(Frames($0), into: target, as: .plain, on: folder)
        }
        #expect((result != nil) == (round == 0), "round \(round), seed \(Self.seed)")
      }
      #expect(try Files.text(folder + "/0/file") == "contents")
    }
  }
}
