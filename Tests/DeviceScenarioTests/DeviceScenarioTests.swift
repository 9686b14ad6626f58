import Foundation
import PythonPeer
import Testing

/// The real programs with devices and the clients of others.
///
/// One scenario alone: `AETHER_PROGRAMS=.build/debug .build/venv/bin/python3 Tests/EndToEndTests/Programs/FILE NAME`.
@Suite(.serialized) struct DeviceScenarioTests {
  private static let folder =
    URL(fileURLWithPath: #filePath).deletingLastPathComponent().deletingLastPathComponent().path
    + "/EndToEndTests/Programs"
  private static let programs =
    (Bundle.allBundles.map(\.bundleURL).first { $0.pathExtension == "xctest" }
    ?? URL(fileURLWithPath: CommandLine.arguments[0])).resolvingSymlinksInPath().deletingLastPathComponent().path

  /// Its output goes to that of the tests.
  func run(_ file: String) throws {
    let process = Process()
    process.executableURL = URL(fileURLWithPath: "/usr/bin/env")
    process.arguments = ["AETHER_PROGRAMS=\(Self.programs)", PythonPeer.interpreter, "-B", "\(Self.folder)/\(file)"]
    process.standardInput = FileHandle.nullDevice
    try process.run()
    process.waitUntilExit()
    #expect(process.terminationStatus == 0, "a scenario of \(file) has failed")
  }

  @Test func meshAndBluetooth() throws { try run("device_radios.py") }
  @Test func placementsConnectionsAndRewinds() throws { try run("placements.py") }
  @Test func aetheriumsGateway() throws { try run("aetherium_gateway.py") }
  @Test func computersAndSimulatedFleets() throws { try run("device_runtime.py") }
  @Test func transportsEnrolmentAndCommands() throws { try run("device_hub.py") }
  @Test func firmwareFilesAndSMP() throws { try run("device_firmware.py") }
}
