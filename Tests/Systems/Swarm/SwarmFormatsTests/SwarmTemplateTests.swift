import JSON
import Model
import PythonPeer
import SwarmFormats
import Testing

struct SwarmTemplateTests {
  static let basic = SwarmTemplate.Preset.basic.json
  static let guide: JSON = [
    "name": "My Swarm!", "version": "1.0.0", "agents": ["count": 2],
    "consensus": ["algorithm": "raft", "threshold": 0.67, "timeout": "2m"],
    "publicGoods": ["categories": ["depin"], "quadraticFunding": false], "network": ["p2p_port": 8080],
  ]

  @Test func presetsBecomeSwarms() throws {
    let lines = try SwarmTemplate.Preset.allCases.map { try SwarmTemplate($0.json) }.map {
      "\($0.name) \($0.voters.count) \($0.voters.last!.text()) \($0.voting["tally"].text) \($0.voting["period"].text)"
    }
    #expect(
      lines == [
        #"basic-swarm 3 {"name":"executor-3","stake":3333} hybrid 30s"#,
        #"advanced-swarm 7 {"name":"scout-7","stake":7142} pbft 30s"#,
        #"production-swarm 5 {"name":"executor-5","stake":10000} hybrid 60s"#,
        #"public-goods-swarm 3 {"name":"executor-3","stake":3333} hybrid 30s"#,
      ])
  }

  @Test func readsCamelCase() throws {
    let text = Self.basic.text().replacing(/_([a-z])/) { $0.1.uppercased() }
    let template = try SwarmTemplate(JSON.parse(text))
    #expect(try template.swarm == SwarmTemplate(Self.basic).swarm)
    #expect(
      template.notes == [
        "no effect here: agents.resources.cpuLimit, agents.resources.memoryLimit, consensus.stakeWeight, "
          + "publicGoods.categories, publicGoods.budget, publicGoods.impactMetrics, cortensor"
      ])
  }

  @Test func readsTheGuideAndScenarios() throws {
    let template = try SwarmTemplate(Self.guide)
    #expect(template.name == "My-Swarm" && template.voters == [["name": "agent-1"], ["name": "agent-2"]])
    #expect(
      template.voting == [
        "tally": "hybrid", "participation": 0, "threshold": 0.67, "period": "120s", "quadratic": false,
      ])
    #expect(
      template.notes.count == 3 && template.notes[2] == "no effect here: version, publicGoods.categories, network")
    let scenario = try SwarmTemplate(["objective": "x", "swarm_configuration": ["name": "s", "agents": ["count": 1]]])
    #expect(scenario.notes == ["no effect here: objective"])
  }

  @Test(arguments: [
    (#""count":3"#, #""count":0"#, "agents.count"), (#""count":3"#, #""count":"3""#, "agents.count"),
    (":10000}", ":2}", "agents.resources.inference_budget"), ("0.7", "1.5", "consensus.threshold"),
    ("timeout_ms", "other", "consensus.timeout_ms"), (#""cortensor""#, #""other""#, "cortensor.api_endpoint"),
    ("basic-swarm", "…", "name"),
  ])
  func namesTheField(_ old: String, _ new: String, _ field: String) throws {
    let json = try JSON.parse(Self.basic.text().replacing(old, with: new))
    let error = #expect(throws: APIError.self) { try SwarmTemplate(json) }
    #expect(error?.field == field && error?.accepted != nil)
  }

  @Test func survivesMutations() {
    var random = SeededNumbers.forTest("templates")
    for _ in 0..<1500 {
      guard let template = try? SwarmTemplate([Self.basic, Self.guide].randomElement(using: &random)!.mutated(&random))
      else { continue }
      let names = template.voters.map { $0["name"].text }
      #expect(Set(names).count == names.count && (names + [template.name]).allSatisfy { ResourceName.isValid($0) })
      #expect(template.voters.allSatisfy { $0["stake"]?.integerValue ?? 1 > 0 })
    }
  }
}
