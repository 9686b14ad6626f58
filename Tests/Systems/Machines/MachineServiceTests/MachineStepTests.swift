import GuestProtocol
import JSON
import Model
import Testing

@testable import MachineService

@Suite struct MachineStepTests {
  private static let states: [Wire.Record.State] = [.stopped, .running, .paused, .hibernated]

  /// Each row has the steps for a machine of 512Mi and two processors that is stopped, running, paused, hibernated.
  @Test(arguments: [
    (#"{"cpus": 2}"#, "boot - resume wake"),
    (#"{"state": "paused"}"#, "boot pause - wake"),
    (#"{"state": "hibernated"}"#, "boot hibernate hibernate -"),
    (#"{"state": "paused", "memory": "128Mi"}"#, "boot update resume wake"),
    (#"{"state": "hibernated", "disks": [{"source": "/a"}]}"#, "boot stop stop -"),
    (#"{"state": "stopped"}"#, "- stop stop stop"),
    (#"{"cpus": 1}"#, "boot update resume wake"),
    (#"{"cpus": 3}"#, "boot stop resume wake"),
    (#"{"cpus": 2, "disk": "17Gi"}"#, "boot stop resume wake"),
    (#"{"memory": "4608Mi"}"#, "boot stop resume wake"),
    (#"{"disks": [{"source": "/a"}]}"#, "boot stop resume wake"),
    (#"{"cpus": 2, "process": {"command": ["a"]}}"#, "boot run resume wake"),
    // It never runs with a network that has been taken away.
    (#"{"network": {"name": "a"}}"#, "boot update update update"),
  ])
  func steps(_ text: String, _ expected: String) throws {
    let (booted, spec) = (try MachineSpec(["cpus": 2]), try MachineSpec(JSON.parse(text)))
    let steps = Self.states.map { state in
      let record = Wire.Record(
        labels: booted.labels, diskBytes: booted.diskBytes, boot: booted.boot, state: state, memoryBytes: 512 << 20,
        cpuCount: 2)
      return MachineCore.step(from: record, to: spec, ResourceKey(owner: "a", kind: "Machine", name: "m")).map {
        MachineCommand(workload: "", step: $0).name
      } ?? "-"
    }
    #expect(steps.joined(separator: " ") == expected)
  }
}
