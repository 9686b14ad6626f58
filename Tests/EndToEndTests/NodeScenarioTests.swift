import Foundation
import PythonPeer
import Testing

/// The real programs with clients of others: Python's grpcio, curl, dig, umoci, skopeo and Docker's registry.
///
/// One scenario alone: `AETHER_PROGRAMS=.build/debug .build/venv/bin/python3 Tests/EndToEndTests/Programs/FILE NAME`.
@Suite(.serialized) struct NodeScenarioTests {
  private static let folder = URL(fileURLWithPath: #filePath).deletingLastPathComponent().path + "/Programs"

  private func run(_ file: String) throws {
    let result = try Installation.run(
      PythonPeer.interpreter, ["-B", "\(Self.folder)/\(file)"], environment: ["AETHER_PROGRAMS": Installation.programs])
    #expect(result.status == 0, "\(result.output)\(result.errors)")
  }

  @Test func auraesClients() throws { try run("aurae_clients.py") }
  @Test func images() throws { try run("images.py") }
  @Test func eventsServicesAndTenants() throws { try run("cells.py") }

  /// Side by side, since each of them mostly waits.
  @Test(arguments: [["rollouts.py", "compose_guide.py"], ["wires.py", "files.py", "teams.py"]])
  func dailyUse(_ files: [String]) throws { #expect(try PythonPeer.failing(scenarios: files) == []) }

  /// The longest come first.
  @Test func applications() throws {
    let files = [
      "pods.py", "networks.py", "routes.py", "compose.py", "volumes.py", "builds.py", "cri.py", "cri_streams.py",
      "port_forward.py",
    ]
    #expect(try PythonPeer.failing(scenarios: files, atOnce: 3) == [])
  }
}
