import PythonPeer
import Testing

/// The real programs with real guests. The scenarios lie beside those of cells, whose helpers they use.
@Suite struct AgentScenarioTests {
  /// An emulated guest keeps one core busy, and the others mostly wait. The longest come first.
  @Test func scenarios() throws {
    let files = [
      "agents.py", "agent_chaos.py", "agent_clients.py", "aura_swarm.py", "agent_egress.py", "agent_tools.py",
      "agent_e2b.py", "agent_envd.py", "agent_mcp.py", "agent_openai.py", "agent_acp.py",
    ]
    #expect(try PythonPeer.failing(scenarios: files, atOnce: 3) == [])
  }
}
