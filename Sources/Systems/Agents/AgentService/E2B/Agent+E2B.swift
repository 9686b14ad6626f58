import AgentsSchema
import Async
import Crypto
import Gateway
import JSON
import Model
import NodeAPI
import Store
import Synchronization
import System

/// What the node holds in memory for an agent that is a sandbox of E2B's API.
package struct E2BState {
  package struct Sample {
    var at: Timestamp
    var cpuNanoseconds: UInt64
    package var json: JSON
  }

  var timer: (endsAt: Timestamp, task: Task<Void, any Error>)?
  package var samples: [Sample] = []
  var calls = TokenBucket()
  /// The start or wake after which its start command was last waited for.
  var readySince: Timestamp?
}

/// The timeout, tokens and metrics of a sandbox.
extension Agent {
  package enum Token: String { case envd, traffic }

  private static let samplesMax = 120
  private static let delayMax = Duration.seconds(10)

  package var sandbox: E2BSandbox? { isErased ? nil : E2BSandbox(resource) }

  // MARK: The timeout

  /// Follows the specification, which has the end of the timeout, so that it outlasts the daemon.
  func watchTimeout() {
    let sandbox = fleet.agent(uid: uid) === self ? sandbox : nil
    fleet.index.withLock { index in
      if sandbox != nil || index.byE2BID[key.name] === self { index.byE2BID[key.name] = sandbox.map { _ in self } }
    }
    let endsAt = sandbox?.isRunning == true ? sandbox?.endsAt : nil
    guard endsAt != e2b.timer?.endsAt else { return }
    e2b.timer.take()?.task.cancel()
    guard let endsAt else { return }
    let task = Task {
      while true {
        // The wall clock may be set meanwhile.
        while endsAt > .now() { try await Task.sleep(for: min(endsAt - .now(), .seconds(60))) }
        // Until the daemon serves, nothing can be written.
        try await fleet.entrance.wait { $0 != nil }
        do { return try await expire(at: endsAt) } catch {
          if !Task.isCancelled { warn("cannot end a sandbox at its timeout", error) }
          try await Task.sleep(for: .seconds(10))
        }
      }
    }
    e2b.timer = (endsAt, task)
  }

  private func expire(at endsAt: Timestamp) async throws {
    var isGuarded = false
    while let stored = try await fleet.store.find(key), stored.metadata.uid == uid, let sandbox = E2BSandbox(stored),
      sandbox.isRunning, sandbox.endsAt == endsAt
    {
      let (gateway, state) = (try fleet.gateway().gateway, sandbox.fields.onTimeout ?? .deleted)
      do {
        if state == .deleted, !isGuarded {
          try await gateway.commit([.delete(key, uid: uid, expected: stored.metadata.revision)], by: nil)
        } else {
          var paused = stored
          paused.agentSpec.state = isGuarded || state == .hibernated ? .hibernated : .stopped
          take(try await gateway.declare(paused, expected: stored.metadata.revision, isControl: true))
          journal.add("paused at its timeout")
        }
      } catch StoreError.conflict {
      } catch let error as APIError where error.code == .approvalPending && !isGuarded {
        // It sleeps until its deletion is approved.
        isGuarded = true
      }
    }
  }

  /// Resumes it if it is paused.
  ///
  /// - Parameters:
  ///   - shortens: whether a running sandbox may end earlier than before.
  ///   - reboots: a paused one loses its memory.
  /// - Returns: whether it was paused.
  @discardableResult
  package func run(for seconds: Int64, shortens: Bool, resumes: Bool = false, reboots: Bool = false) async throws
    -> Bool
  {
    var wasPaused = false
    try await revise { spec in
      guard let sandbox else { throw E2BSandbox.missing(key.name) }
      wasPaused = !sandbox.isRunning
      if wasPaused, !resumes { throw APIError(.notFound, "sandbox \(key.name) is paused; connect resumes it") }
      guard wasPaused || shortens || sandbox.endsAt ?? .now() < .now() + .seconds(seconds) else { return .none }
      let running = E2BSandbox.spec(spec, endingIn: seconds).with(["state": .none])
      return wasPaused && reboots ? running.with(["restartedAt": .string(Timestamp.now().description)]) : running
    }
    return wasPaused
  }

  /// Waits until its specification is in effect.
  ///
  /// - Throws: why it is not.
  package func untilReady() async throws {
    try await until {
      if isLeaving { throw E2BSandbox.missing(key.name) }
      if life.state == .error { throw APIError(.failedPrecondition, life.message(facts)) }
      return life.isSettled
    }
  }

  // MARK: Calls

  /// Delays a call into the sandbox that exceeds the rate, and refuses one that would wait too long.
  package func pace(perSecond: Double, burst: Double) async throws {
    var bucket = e2b.calls
    let delay = bucket.reserve(perSecond: perSecond, burst: burst, now: SystemClock.monotonic)
    guard delay <= Self.delayMax else {
      throw APIError(
        .rateLimited, "more than \(Int(perSecond)) calls per second to this sandbox", retryAfterSeconds: 1)
    }
    e2b.calls = bucket
    if delay > .zero { try await Task.sleep(for: delay) }
  }

  /// Waits until the ready command of its template has succeeded, unless that was waited for since it started.
  ///
  /// - Throws: why the start command has failed, to the first caller.
  package func untilStartCommandIsReady(_ lease: Lease) async throws {
    guard spec.fields.e2bProcess?.only(.start, .ready).object.isEmpty == false else { return }
    while case let since = upSince, e2b.readySince != since {
      let answer = try await lease.run { try await lease.link.call(.get, "/startup") }
      if answer["isOver"] == true { e2b.readySince = since }
      if let failure = answer["failure"]?.stringValue { throw APIError(.failedPrecondition, failure.printable(3000)) }
    }
  }

  /// For a sandbox that has started before. Its files and other ports must stay within reach if the command hangs or
  /// fails now; its log tells of that.
  package func awaitStartCommandBriefly(_ lease: Lease) async {
    guard spec.fields.e2bProcess != nil, case let since = upSince, e2b.readySince != since else { return }
    do { try await within(.seconds(45)) { try await self.untilStartCommandIsReady(lease) } } catch {
      guard !Task.isCancelled else { return }
      e2b.readySince = since
      journal.add("its start command is not ready: \(error.reason)", level: "warn")
    }
  }

  // MARK: Tokens

  /// Like the URLs of its ports, they end with `aether agent ports --revoke`. Each begins with the sandbox's id.
  package func token(_ token: Token, tenure: String?) -> String? {
    record.portKey.isEmpty ? nil : PortTicket.sign("\(key.name)-\(token)", tenure: tenure, key: record.portKey)
  }

  // MARK: Metrics

  /// Measures a sandbox that is up. Only the guest of a machine knows how much of its memory and disk is used.
  package func sample() async throws {
    guard sandbox != nil, let since = upSince, let usage = await fleet.usage(of: uid, in: nil) else { return }
    var inside: JSON = ["mem_used": .integer(Int64(clamping: usage.memoryBytes)), "disk_used": .integer(cellBytes)]
    if record.lineage?.isMachine == true {
      inside = try await within(.seconds(10)) { [link] in try await link.call(.get, "/envd/metrics") }
    }
    let (now, last) = (Timestamp.now(), e2b.samples.last.flatMap { $0.at >= since ? $0 : nil })
    let elapsed = Double(now.milliseconds - (last?.at ?? since).milliseconds)
    // Clients that ask all the time must not push out the older ones.
    guard last == nil || elapsed >= 1000 else { return }
    let used = Double(usage.cpuNanoseconds) - Double(last?.cpuNanoseconds ?? 0)
    let percent = used / 10 / max(1, elapsed) / Double(spec.size.millicores)
    let json: JSON = [
      "timestamp": .string(now.description), "timestampUnix": .integer(now.milliseconds / 1000),
      "cpuCount": .integer((spec.size.millicores + 999) / 1000),
      "cpuUsedPct": .number((min(100, max(0, percent)) * 100).rounded() / 100),
      "memUsed": .integer(inside["mem_used"].whole), "memCache": .integer(inside["mem_cache"].whole),
      "memTotal": .integer(spec.size.memoryBytes), "diskUsed": .integer(inside["disk_used"].whole),
      "diskTotal": .integer(spec.diskBytes),
    ]
    e2b.samples = e2b.samples.suffix(Self.samplesMax - 1)
    e2b.samples.append(E2BState.Sample(at: now, cpuNanoseconds: usage.cpuNanoseconds, json: json))
  }
}
