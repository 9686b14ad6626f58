import PythonPeer
import Testing

/// The real programs with devices and the clients of others.
///
/// One scenario alone: `AETHER_PROGRAMS=.build/debug .build/venv/bin/python3 Tests/EndToEndTests/Programs/FILE NAME`.
@Suite struct DeviceScenarioTests {
  @Test func scenarios() throws {
    // They mostly wait. The longest come first.
    let files = [
      "emulated_boards.py", "device_hub.py", "placements.py", "firmware_rollouts.py", "device_runtime.py",
      "device_firmware.py", "ddi.py", "aetherium_gateway.py", "device_telemetry.py", "device_radios.py",
    ]
    #expect(try PythonPeer.failing(scenarios: files, atOnce: 3) == [])
  }
}
