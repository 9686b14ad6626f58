import BenchReport
import JSON

extension AgentBench {
  /// Measures waking and forking an agent in a machine, each compared with a message to an agent that is awake.
  mutating func wakesAndForks() async throws {
    let name = "sleeper"
    try await declare(name, ["isolation": "machine", "image": "python"])
    try await ask(name)
    // Wait until the daemon has prepared the spare machine of the agent's template.
    try await Task.sleep(for: .seconds(5))

    var asleep = Samples()
    var awake = Samples()
    for _ in 0..<9 {
      try await user.send("POST", "/v1/agents/\(name)/hibernate")
      // Wait until the agent's memory has been written to disk and evicted.
      try await Task.sleep(for: .milliseconds(500))
      asleep.append(try timeChatCommand(name))
      // The node reconnects to the guest two seconds after a wake, which must not slow the next measurement.
      try await Task.sleep(for: .seconds(3))
      awake.append(try timeChatCommand(name))
    }
    report.add(
      "machine: aether agent chat -m to a sleeper, whole command", unit: "ms", ours: asleep, peer: awake,
      peerName: "while awake", aim: "≤ 3 ×")

    try await startPython(in: name)
    var forks = Samples()
    var messages = Samples()
    for number in 0..<9 {
      try await Task.sleep(for: .milliseconds(500))
      messages.append(try await ask(name))
      let watch = Stopwatch()
      try await declare("fork-\(number)", ["from": ["agent": .string(name)]])
      forks.append(try await ask("fork-\(number)", since: watch))
      try await delete(["fork-\(number)"])
    }
    try await delete([name])
    report.add(
      "machine: fork of a live agent to first token, at the API", unit: "ms", ours: forks, peer: messages,
      peerName: "a message while awake", aim: "≤ 5 ×")
  }

  /// Runs `aether agent chat`, and returns the milliseconds until it has exited.
  private func timeChatCommand(_ name: String) throws -> Double {
    let watch = Stopwatch()
    let answer = try Command(daemon.aether + ["agent", "chat", name, "-m", "say hello"]).run()
    guard answer.hasPrefix("hello") else { throw Command.Failure(description: "the agent has answered: \(answer)") }
    return watch.seconds * 1000
  }
}
