import Async
import Control
import Model

/// The desired state of an agent.
package struct Wish: Equatable {
  package enum Goal: String { case running, hibernated, stopped }

  package var goal = Goal.running
  var generation: Int64 = 0
  /// Fingerprints of what needs a boot, and of what the runtime is told.
  var boot = ""
  var diskBytes: Int64 = 0
  var configuration = ""
  var restartedAt = ""
  /// `nil`: never.
  var sleepAfter: Duration?
  /// It is of the moment of its declaration, whether or not it is to run.
  var isFork = false
}

/// The observed state of an agent.
package struct Facts: Equatable {
  package enum Presence {
    case absent, stopped, asleep
    /// The sandbox runs; the runtime is not known to answer.
    case started
    case ready
  }

  /// A failed step, a crash, or the loss of its sandbox.
  package struct Fault: Equatable {
    package var message: String
    var at: Timestamp
    var generation: Int64
    /// How many have followed each other closely.
    package var count: Int

    /// Further attempts are no longer shown as provisioning, in which clients could neither delete nor start it.
    var isLasting: Bool { count > 2 }
    var delay: Duration { Backoff(first: .milliseconds(250), last: .seconds(300)).delay(failures: count) }
  }

  package var presence = Presence.absent
  /// What is in effect of the wish.
  var boot = ""
  var diskBytes: Int64 = 0
  var configuration = ""
  var restartedAt = ""
  var supply = Supply()
  /// The version of it that is in effect.
  var supplied = ""
  var step: Step?
  package var fault: Fault?
  /// In a row; an answer that says `unhealthy` is missed, too.
  var missedHeartbeats = 0
  /// Open chats, terminals, transfers and connections to its ports.
  var streams = 0
  /// Turns, commands and declared tasks, as the runtime reports them.
  var work: [String] = []
  var activeAt = Timestamp(milliseconds: 0)
  /// When the last session without a connection expires.
  var sessionsUntil = Timestamp(milliseconds: 0)
  /// Its last session has been closed.
  var isLeft = false
  /// The node needs its memory.
  var isEvicted = false

  var isUp: Bool { presence == .started || presence == .ready }
  /// One that is up has its volumes, and goes on without a secret that has been deleted.
  var obstacle: Supply.Obstacle? { isUp ? nil : supply.obstacle }
  var isBusy: Bool { streams > 0 || !work.isEmpty }

  package mutating func fail(_ message: String, _ wish: Wish, at now: Timestamp) {
    let earlier =
      fault.map { $0.generation == wish.generation && now - $0.at < $0.delay + .seconds(60) ? $0.count : 0 } ?? 0
    fault = Fault(message: message, at: now, generation: wish.generation, count: earlier + 1)
  }
}

/// One thing that is done to an agent at a time.
package enum Step: String, CaseIterable {
  case create
  /// Boots or wakes it, and configures its runtime.
  case start
  case hibernate, stop
  /// Ends one that does not answer.
  case kill
  /// Sets `spec.state` to `hibernated`, unless the runtime has work after all.
  case doze
  /// These are done for events and requests, not for the wish.
  case look, copy, rollBack, erase

  /// After this time it is broken off, and has failed.
  package var bound: Duration {
    switch self {
    case .create, .copy, .rollBack, .erase: .seconds(1800)
    case .start, .hibernate: .seconds(300)
    case .stop, .kill, .doze, .look: .seconds(90)
    }
  }
}

/// Where an agent is, and what comes next. No I/O, clock or memory of its own.
package struct Lifecycle: Equatable {
  static let idleAfter = Duration.seconds(300)
  static let missedHeartbeatsMax = 3

  package private(set) var state: AgentState
  /// To be begun now.
  private(set) var step: Step?
  /// The wish is in effect.
  package private(set) var isSettled = false
  /// What its next step waits for.
  private(set) var obstacle: Supply.Obstacle?
  /// When the result changes by time alone.
  private(set) var reviewAt: Timestamp?

  init(_ wish: Wish, _ facts: Facts, at now: Timestamp) {
    let needed = Self.needed(wish, facts)
    step = needed
    isSettled = needed == nil && [nil, .look, .copy, .doze].contains(facts.step)
    state =
      wish.goal == .hibernated ? .hibernating : wish.goal == .running ? .provisioning : isSettled ? .stopped : .stopping
    if wish.goal == .running, isSettled { review(wish, facts, now) }

    if !isSettled || step != nil, let fault = facts.fault, fault.generation == wish.generation {
      // A fault of the future means that the clock has been set back.
      let isWaiting = fault.at <= now && now < fault.at + fault.delay
      if isWaiting { (step, reviewAt) = (nil, fault.at + fault.delay) }
      if !isSettled, isWaiting || fault.isLasting || wish.goal != .running { state = .error }
    }
    if needed == .kill || facts.step == .kill { state = .error }
    if facts.step == nil, needed == .start || (needed == .create && !wish.isFork) { obstacle = facts.obstacle }
    if facts.step != nil || obstacle != nil { step = nil }
  }

  private static func needed(_ wish: Wish, _ facts: Facts) -> Step? {
    switch (wish.goal, facts.presence) {
    case (_, .absent): wish.goal == .running || wish.isFork ? .create : nil
    case (.stopped, _): facts.presence == .stopped ? nil : .stop
    case (.hibernated, _): facts.isUp ? .hibernate : nil
    case (.running, .stopped): .start
    case _ where facts.missedHeartbeats >= missedHeartbeatsMax: .kill
    case _ where facts.boot != wish.boot || facts.restartedAt != wish.restartedAt: .stop
    case _ where facts.diskBytes < wish.diskBytes: .stop
    case _ where facts.supplied != facts.supply.version: .start
    default: facts.presence == .ready && facts.configuration == wish.configuration ? nil : .start
    }
  }

  /// For an agent that runs as it should.
  private mutating func review(_ wish: Wish, _ facts: Facts, _ now: Timestamp) {
    state = .running
    guard !facts.isBusy else { return }
    let usedAt = max(facts.activeAt, facts.sessionsUntil)
    let idleAt = facts.isLeft || facts.sessionsUntil > facts.activeAt ? usedAt : usedAt + Self.idleAfter
    let sleepAt = wish.sleepAfter.map { facts.isEvicted ? usedAt : usedAt + $0 }
    if idleAt <= now { state = .idle }
    if let sleepAt, sleepAt <= now { step = .doze }
    reviewAt = [idleAt, sleepAt ?? now].filter { $0 > now }.min()
  }
}
