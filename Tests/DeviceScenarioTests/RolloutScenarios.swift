import PythonPeer
import Testing

extension DeviceScenarioTests {
  /// Side by side, since both mostly wait.
  @Test func rolloutsOfFirmware() throws {
    #expect(try PythonPeer.failing(scenarios: ["firmware_rollouts.py", "ddi.py"]) == [])
  }
}
