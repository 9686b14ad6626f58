import Checkout
import Foundation
import PythonPeer
import Testing

/// Replicas in processes of their own, with real faults. The scenarios are the functions of Programs/faults.py.
@Suite(.serialized) struct ReplicationTests {
  @Test func checkerTellsGoodHistoriesFromBad() throws { #expect(try run([], "history.py") == 0) }

  /// The namespaces take all processes, links and mounts with them, however the scenario ends.
  @Test(arguments: [
    "kills", "power_cuts", "pauses", "partitions", "clock_jumps", "slow_disk", "failing_disks", "lost_logs", "twins",
    "strangers", "restarts", "rests",
  ])
  func survives(_ scenario: String) throws {
    #expect(try run(["unshare", "--net", "--pid", "--mount-proc", "--kill-child"], "faults.py", scenario) == 0)
  }

  private func run(_ prefix: [String], _ file: String, _ arguments: String...) throws -> Int32 {
    let path = sourceFolder().path + "/Programs/" + file
    let process = try Process.run(
      URL(fileURLWithPath: "/usr/bin/env"),
      arguments: ["AETHER_REPLICA=" + BuiltProgram.path("aether-replica")] + prefix
        + [PythonPeer.interpreter, "-B", path] + arguments)
    process.waitUntilExit()
    return process.terminationStatus
  }
}
