import AppFormat
import Checkout
import Foundation
import Testing

@testable import AppProjects

/// The apps in Examples/apps, as built by `scripts/build-apps`.
@Suite struct SampleAppTests {
  private static let root = checkout.path

  static let names = [
    "automaton-host", "chat-alice", "chat-bob", "counter", "fetcher", "hello", "misbehave", "sensor-logger", "snake",
    "storage-bench", "thermostat",
  ]

  @Test func everyProjectIsListed() throws {
    let folders = try FileManager.default.contentsOfDirectory(atPath: Self.root + "/Examples/apps")
    let projects = folders.filter { Disk.isThere("\(Self.root)/Examples/apps/\($0)/app.json") }
    #expect(projects.sorted() == Self.names)
    for name in projects { #expect(try Project(folder: "\(Self.root)/Examples/apps/\(name)").name == name) }
  }

  @Test(arguments: names) func requestsExactlyTheCapabilitiesItNeeds(_ name: String) throws {
    let path = "\(Self.root)/.build/apps/\(name).wasm"
    try #require(Disk.isThere(path), "scripts/build-apps makes the apps")
    let inspection = try Inspection(try Disk.read(path))
    let manifest = try #require(inspection.manifest)
    #expect(manifest.name == name && manifest.abi == .host && !manifest.summary.isEmpty)
    #expect(inspection.exports.contains("main") && inspection.memory?.min == 1)
    #expect(inspection.imports.allSatisfy { if case .known = $0.verdict { true } else { false } })
    #expect(inspection.unneeded == [] && inspection.undefinedCapabilities == [])
    if name == "misbehave" {
      // This app deliberately calls functions that it has no capability for.
      #expect(inspection.missing.contains("ota.trigger") && inspection.missing.contains("gpio.write"))
    } else {
      #expect(inspection.missing == [])
    }
    #expect(inspection.size < 20_000)
    // A memory quota allows at least one page.
    if manifest.memoryQuota > 0 { #expect(UInt64(manifest.memoryQuota) >= 65_536) }
  }
}
