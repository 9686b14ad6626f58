import PythonPeer
import Testing

@Suite struct JobAndAlertTests {
  @Test func scenarios() throws { #expect(try PythonPeer.failing(scenarios: ["jobs.py", "alerts.py"]) == []) }
}
