import Testing

extension DeviceScenarioTests {
  @Test func emulatedBoards() throws { try run("emulated_boards.py") }
}
