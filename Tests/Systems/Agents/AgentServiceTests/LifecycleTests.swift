import Model
import PythonPeer
import Testing

@testable import AgentService

/// An agent whose steps take effect at once, or fail.
private struct Simulated {
  var wish = Wish(configuration: "a", sleepAfter: .seconds(1800))
  var facts = Facts()
  var now = Timestamp(milliseconds: 1 << 40)

  var life: Lifecycle { Lifecycle(wish, facts, at: now) }

  mutating func request(_ operation: Operation) {
    if operation.reboots(in: life.state) { wish.restartedAt = "\(wish.generation)" }
    (wish.goal, wish.generation) = (operation.goal, wish.generation + 1)
  }

  mutating func crash() {
    (facts.presence, facts.work, facts.streams, facts.missedHeartbeats) = (.stopped, [], 0, 0)
    facts.fail("lost", wish, at: now)
  }

  /// Begins the next step, ends the present one, or lets the time pass.
  mutating func proceed() {
    switch facts.step.take() {
    case nil: if let step = life.step { facts.step = step } else { now = life.reviewAt ?? now }
    case .create, .stop: (facts.presence, facts.missedHeartbeats) = (.stopped, 0)
    case .hibernate: (facts.presence, facts.missedHeartbeats) = (.asleep, 0)
    case .kill: crash()
    case .doze: if life.step == .doze { request(.hibernate) }
    default:
      if facts.presence == .stopped { facts.restartedAt = wish.restartedAt }
      (facts.presence, facts.configuration, facts.activeAt, facts.isLeft, facts.isEvicted) = (
        .ready, wish.configuration, now, false, false
      )
    }
  }

  /// The states that it goes through by itself, with the second of each.
  mutating func course(steps: Int = 30) -> String {
    var (seen, start) = ([(life.state, Int64(0))], now)
    for _ in 0..<steps {
      proceed()
      if life.state != seen.last?.0 { seen.append((life.state, (now - start).components.seconds)) }
    }
    return seen.map { "\($0)" + ($1 == 0 ? "" : "@\($1)") }.joined(separator: " ")
  }

  static var running: Simulated {
    var agent = Simulated()
    _ = agent.course(steps: 4)
    return agent
  }
}

@Suite struct LifecycleTests {
  @Test func triggers() {
    let rest = "running idle@300 hibernating@1800"
    let cases: [(String, (inout Simulated) -> Void)] = [
      (rest, { _ in }),
      ("running", { $0.facts.work = ["turn"] }),
      ("running", { ($0.facts.streams, $0.facts.isEvicted) = (1, true) }),
      ("running hibernating", { $0.facts.isEvicted = true }),
      ("running idle@300", { $0.wish.sleepAfter = nil }),
      ("idle hibernating@1800", { $0.facts.isLeft = true }),
      ("running idle@60 hibernating@1860", { $0.facts.sessionsUntil = $0.now + .seconds(60) }),
      (rest, { $0.facts.missedHeartbeats = 2 }),
      ("error provisioning " + rest, { $0.facts.missedHeartbeats = 3 }),
      ("error provisioning " + rest, { $0.crash() }),
      ("error running@300 idle@600 hibernating@2100", { for _ in 0..<99 { $0.crash() } }),
      // The node was lost, and a new daemon knows no fault.
      ("provisioning " + rest, { $0.facts = Facts(presence: .stopped) }),
      ("provisioning " + rest, { $0.wish.configuration = "b" }),
      ("stopping stopped", { $0.request(.stop) }),
    ]
    for (expected, trigger) in cases {
      var agent = Simulated.running
      trigger(&agent)
      #expect(agent.course() == expected)
    }
  }

  /// Whatever has happened, an operation leads where the table says, and the wish is reached when faults cease.
  @Test func theTableHoldsAndNothingGetsStuck() {
    var (random, agent, met) = (SeededNumbers.forTest("lifecycle"), Simulated(), Set<AgentState>())
    for _ in 0..<20_000 {
      let before = agent.life.state
      met.insert(before)
      switch random.next() % 12 {
      case 0 where agent.facts.isUp && agent.facts.step == nil && agent.wish.goal == .running: agent.crash()
      case 1 where agent.facts.step == .start && agent.wish.goal == .running:
        agent.facts.step = nil
        agent.facts.fail("failed", agent.wish, at: agent.now)
      case 2 where before == .running && agent.facts.step == nil: agent.facts.missedHeartbeats += 1
      case 3...5 where agent.facts.step == nil && agent.life.step == nil:
        let operation = [Operation.start, .stop, .restart, .hibernate, .wake].randomElement(using: &random)!
        guard let result = operation.result(in: before) else { break }
        agent.request(operation)
        #expect(agent.life.state.rawValue == result)
        // It passes through stopping and stopped at once, as in Aura Swarm.
        if operation == .restart { continue }
      default: agent.proceed()
      }
      let hasRecovered = before == .error && agent.facts.fault?.isLasting == true && agent.life.state == .running
      #expect(
        hasRecovered || agent.life.state == before || before.canBecome(agent.life.state),
        "\(before) to \(agent.life.state)")
      var calm = agent
      for _ in 0..<8 where !calm.life.isSettled { calm.proceed() }
      #expect(calm.life.isSettled)
    }
    #expect(met.count == 7)
    #expect(AgentState.allCases.flatMap { AgentState.allCases.filter($0.canBecome) }.count == 19)
  }
}
