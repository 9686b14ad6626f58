import JSON
import Logging
import Model
import Net

/// Chooses one among the processes that name the same Lease.
public struct LeaderElection: Sendable {
  private actor Term {
    private(set) var end: MonotonicInstant
    init(end: MonotonicInstant) { self.end = end }
    func extend(to end: MonotonicInstant) { self.end = end }
  }

  private var client: KubernetesClient
  private let name: String
  private let identity: String
  private let seconds: Int

  /// - Parameters:
  ///   - identity: different for each candidate. One that restarts with the same identity leads again at once.
  ///   - seconds: how long the others wait for a silent leader, which gives up after two thirds of that.
  public init(_ client: KubernetesClient, lease name: String, identity: String, seconds: Int = 15) {
    (self.client, self.name, self.identity, self.seconds) = (client, name, identity, max(1, seconds))
    // A renewal must not wait behind a thousand new pods.
    self.client.transport.limitsWrites = false
    self.client.transport.timeout = .seconds(self.seconds) / 3
  }

  private var interval: Duration { .seconds(seconds) / 7 }
  private var tenure: Duration { .seconds(seconds) * 2 / 3 }

  /// Runs `lead` whenever this candidate has the lease, and cancels it when that is no longer certain. Returns when the task
  /// is cancelled or `lead` ends by itself, and then releases the lease.
  /// - Parameter waiting: told after each failed attempt who leads, or what went wrong.
  public func run(
    waiting: @Sendable (Result<String, KubernetesError>) async -> Void = { _ in },
    lead: @escaping @Sendable () async -> Void
  ) async {
    var claim = LeaseClaim(name: name, identity: identity, seconds: seconds)
    while !Task.isCancelled {
      let start = MonotonicInstant.now
      let outcome = await attempt(&claim)
      if outcome != .success(identity) {
        await waiting(outcome)
      } else if await hold(claim, since: start, lead) {
        break
      } else if !Task.isCancelled {
        Logger("kubernetes").warning(
          "lost the Lease: it was taken over, or the API server or this host was too slow to renew it",
          ["lease": .string(name)])
      }
      try? await pause(interval * Double.random(in: 1...1.2))  // The loop sees a cancellation.
    }
    // In a task that is not cancelled. If it fails, the lease expires.
    await Task { try? await release() }.value
  }

  /// - Returns: whether `lead` has ended by itself.
  private func hold(
    _ claim: LeaseClaim, since start: MonotonicInstant, _ lead: @escaping @Sendable () async -> Void
  ) async -> Bool {
    let term = Term(end: start + tenure)
    return await withTaskGroup(of: Bool.self) { group in
      group.addTask {
        await lead()
        return true
      }
      group.addTask {
        var claim = claim
        while (try? await pause(interval)) != nil {
          let start = MonotonicInstant.now
          guard case .success(let holder) = await attempt(&claim) else { continue }
          if holder != identity { break }
          await term.extend(to: start + tenure)
        }
        return false
      }
      // Apart from the renewals, so that one that hangs cannot prolong the tenure.
      group.addTask {
        while case let left = await term.end - .now, left > .zero, (try? await pause(left)) != nil {}
        return false
      }
      defer { group.cancelAll() }
      return await group.next() ?? false
    }
  }

  /// - Returns: who has the lease afterwards.
  private func attempt(_ claim: inout LeaseClaim) async -> Result<String, KubernetesError> {
    do {
      let lease = try await client.get(.lease, name)
      guard let wanted = claim.next(after: lease, at: .now, wall: .now()) else {
        return .success(LeaseClaim.holder(lease))
      }
      if lease == nil { try await client.create(.lease, wanted) } else { try await client.replace(.lease, wanted) }
      return .success(identity)
    } catch {
      return .failure(error)
    }
  }

  private func release() async throws(KubernetesError) {
    guard let lease = try await client.get(.lease, name), LeaseClaim.holder(lease) == identity else { return }
    try await client.replace(.lease, lease.with(["spec": lease["spec"]?.with(["holderIdentity": ""])]))
  }
}

/// Decides whether a candidate may write a lease. It times how long the lease has not changed, and never compares
/// its clock with the holder's.
struct LeaseClaim: Sendable {
  let name: String
  let identity: String
  let seconds: Int
  private var seen: (spec: JSON, since: MonotonicInstant)?

  init(name: String, identity: String, seconds: Int) {
    (self.name, self.identity, self.seconds) = (name, identity, seconds)
  }

  static func holder(_ lease: JSON?) -> String { (lease?["spec"]?["holderIdentity"]).text }

  /// - Returns: what to write; `nil` while another holds the lease, also if it was deleted under that holder.
  mutating func next(after lease: JSON?, at now: MonotonicInstant, wall: Timestamp) -> JSON? {
    if let lease, seen?.spec != lease["spec"] ?? [:] { seen = (lease["spec"] ?? [:], now) }
    let spec = seen?.spec ?? [:]
    let holder = spec["holderIdentity"].text
    let duration = Duration.seconds(Int32(clamping: spec["leaseDurationSeconds"].whole))
    if let seen, !holder.isEmpty, holder != identity, now < seen.since + duration { return nil }
    // The server accepts exactly six digits of a second.
    let time = JSON.string(wall.description.dropLast() + "000Z")
    var wanted = spec.with([
      "holderIdentity": .string(identity), "leaseDurationSeconds": .integer(Int64(seconds)), "renewTime": time,
    ])
    if holder != identity {
      let transitions = Int64(Int32(clamping: spec["leaseTransitions"].whole)) + (seen == nil ? 0 : 1)
      wanted = wanted.with(["acquireTime": time, "leaseTransitions": .integer(transitions)])
    }
    return (lease ?? ["metadata": ["name": .string(name)]]).with(["spec": wanted])
  }
}
