import PythonPeer
import Testing

@Suite struct AutomatonScenarioTests {
  @Test func scenarios() throws { #expect(try PythonPeer.failing(scenarios: ["automata.py", "greenhouse.py"]) == []) }
}
