import Testing

extension DeviceScenarioTests {
  @Test func rolloutsOfFirmware() throws { try run("firmware_rollouts.py") }
  @Test func hawkBitClients() throws { try run("ddi.py") }
}
