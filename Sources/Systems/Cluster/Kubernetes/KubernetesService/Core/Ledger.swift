import Async
import Control
import JSON
import KubernetesClient
import Model

/// What a resource wants of an object.
enum Want: Equatable {
  case present(Manifest)
  /// It stays as it is, and is not created.
  case kept
  case absent
}

enum ObjectWrite: Equatable {
  case create(Manifest)
  case patch(ObjectKey, JSON)
  /// `isForced`: without waiting for the kubelet.
  case delete(ObjectKey, uid: String, isForced: Bool = false)

  var key: ObjectKey {
    switch self {
    case .create(let manifest): manifest.key
    case .patch(let key, _), .delete(let key, _, _): key
    }
  }
}

/// Compares the objects that are wanted with those that exist, and decides the writes. No I/O, clock or randomness.
///
/// Only watches change what it takes to exist. After a write it waits for the watch, so that it never acts twice on one state.
struct Ledger {
  static let writesInFlightMax = 16
  private static let backoff = Backoff(first: .milliseconds(250), last: .seconds(30))
  /// For a watch to show a write, which may have changed nothing.
  private static let watchTimeout = Duration.seconds(30)
  /// An object that is lost sooner is created again with a growing delay.
  private static let stableAfter = Duration.seconds(60)
  /// Keeps the address of a service while its only replica is replaced.
  private static let serviceLinger = Duration.seconds(5)

  private struct Attempt {
    var inFlight: ObjectWrite?
    /// The watch has shown nothing since the last write.
    var isAwaited = false
    var notBefore: Timestamp?
    var failure: KubernetesError?
    var failures = 0
    var created: (count: Int, at: Timestamp)?
    var unwantedSince: Timestamp?
  }

  private(set) var objects: [ObjectKey: JSON] = [:]
  /// Of several manifests, that of the youngest resource counts.
  private var wants: [ObjectKey: [ResourceKey: (want: Want, rank: Timestamp)]] = [:]
  private var wanted: [ResourceKey: [ObjectKey]] = [:]
  private var attempts: [ObjectKey: Attempt] = [:]
  private var changed: Set<ObjectKey> = []
  private var queue: [ObjectKey] = []
  private var queued: Set<ObjectKey> = []
  private var wakes: [ObjectKey: Timestamp] = [:]
  private var inFlightCount = 0

  var wakeAt: Timestamp? { wakes.values.min() }

  func users(of key: ObjectKey) -> [ResourceKey] { wants[key].map { Array($0.keys) } ?? [] }
  func failure(of key: ObjectKey) -> KubernetesError? { attempts[key]?.failure }
  /// It does not exist, and no write can still bring it about.
  func isGone(_ key: ObjectKey) -> Bool {
    objects[key] == nil && attempts[key]?.inFlight == nil && attempts[key]?.isAwaited != true
  }

  mutating func want(_ new: [ObjectKey: Want], for resource: ResourceKey, rank: Timestamp) {
    for key in wanted[resource] ?? [] where new[key] == nil {
      wants[key]?[resource] = nil
      if wants[key]?.isEmpty == true { wants[key] = nil }
      changed.insert(key)
    }
    wanted[resource] = new.isEmpty ? nil : Array(new.keys)
    for (key, want) in new where wants[key]?[resource]?.want != want {
      // What was refused may have been mended.
      if wants[key]?[resource] != nil, attempts[key]?.isAwaited == false { attempts[key]?.notBefore = nil }
      wants[key, default: [:]][resource] = (want, rank)
      changed.insert(key)
    }
  }

  mutating func observe(_ key: ObjectKey, _ object: JSON?) {
    objects[key] = object
    if attempts[key]?.isAwaited == true { attempts[key]?.isAwaited = false }
    if attempts[key]?.failure == nil { attempts[key]?.notBefore = nil }
    changed.insert(key)
  }

  mutating func finish(_ key: ObjectKey, failure: KubernetesError?, at now: Timestamp) {
    guard var attempt = attempts[key], let write = attempt.inFlight.take() else { return }
    inFlightCount -= 1
    assert(inFlightCount >= 0, "more writes have finished than were started")
    attempt.failure = failure
    if let failure {
      attempt.failures += 1
      attempt.notBefore = now + Self.backoff.spreadDelay(failures: attempt.failures, workload: key.name)
      // Without a clear refusal, it may have been carried out.
      if !failure.isTransient { attempt.isAwaited = false }
    } else {
      (attempt.failures, attempt.notBefore) = (0, attempt.isAwaited ? now + Self.watchTimeout : nil)
      if case .create = write {
        let earlier = attempt.created.flatMap { now - $0.at < Self.stableAfter ? $0.count : nil }
        attempt.created = ((earlier ?? 0) + 1, now)
      }
    }
    attempts[key] = attempt
    changed.insert(key)
  }

  /// - Returns: the objects whose time has come.
  mutating func wake(at now: Timestamp) -> [ObjectKey] {
    let due = wakes.filter { $0.value <= now }.map(\.key)
    for key in due {
      wakes[key] = nil
      if attempts[key]?.inFlight == nil, attempts[key]?.notBefore ?? now <= now { attempts[key]?.isAwaited = false }
    }
    changed.formUnion(due)
    return due
  }

  /// Looks at everything again. Forgets delays, which a clock that was set back would prolong.
  mutating func resync(at now: Timestamp) {
    attempts = attempts.filter { $1.inFlight != nil || $1.isAwaited || $1.failure != nil || objects[$0] != nil }
    for (key, attempt) in attempts {
      if attempt.notBefore ?? now > now + Self.watchTimeout { attempts[key]?.notBefore = now }
      if attempt.created?.at ?? now > now { attempts[key]?.created = nil }
    }
    changed.formUnion(Array(objects.keys) + wants.keys + attempts.keys)
  }

  mutating func writes(at now: Timestamp) -> [ObjectWrite] {
    queue += changed.subtracting(queued).sorted()
    queued.formUnion(changed)
    changed = []
    var (writes, taken) = ([ObjectWrite](), 0)
    while taken < queue.count, inFlightCount < Self.writesInFlightMax {
      let key = queue[taken]
      taken += 1
      queued.remove(key)
      guard let write = dueWrite(key, at: now) else { continue }
      attempts[key, default: Attempt()].inFlight = write
      attempts[key]?.isAwaited = true
      inFlightCount += 1
      writes.append(write)
    }
    queue.removeFirst(taken)
    assert(queue.count == queued.count, "the queue and its index differ")
    return writes
  }

  private mutating func dueWrite(_ key: ObjectKey, at now: Timestamp) -> ObjectWrite? {
    wakes[key] = nil
    guard attempts[key]?.inFlight == nil else { return nil }
    let needed = neededWrite(key, at: now)
    let attempt = attempts[key] ?? Attempt()
    guard needed != nil || attempt.isAwaited else {
      if attempt.failure != nil {
        attempts[key]?.failure = nil
        // So that the statuses which tell of it are planned again.
        wakes[key] = now
      }
      return nil
    }
    let due = max(needed?.at ?? now, attempt.notBefore ?? now)
    guard due <= now, let needed else {
      wakes[key] = due
      return nil
    }
    return needed.write
  }

  private mutating func neededWrite(_ key: ObjectKey, at now: Timestamp) -> (write: ObjectWrite, at: Timestamp)? {
    let want = resolved(key)
    if want != .absent { attempts[key]?.unwantedSince = nil }
    guard let object = objects[key] else {
      guard case .present(let manifest) = want else { return nil }
      let due = attempts[key]?.created.map { $0.at + Self.backoff.delay(failures: $0.count) }
      return (.create(manifest), due ?? now)
    }
    if let deadline = object.deletionDeadline {
      // Only its kubelet would remove it, and that may be gone. Without a grace period, a finalizer holds it.
      guard key.kind == .pod, object["metadata"]?["deletionGracePeriodSeconds"] != 0,
        let patience = object.annotation(PodManifest.patienceAnnotation).flatMap({ Int32($0) })
      else { return nil }
      return (.delete(key, uid: object.objectUID, isForced: true), deadline + .seconds(patience))
    }
    switch want {
    case .kept: return nil
    case .present(let manifest): return manifest.patch(for: object).map { (.patch(key, $0), now) }
    case .absent:
      let since = attempts[key]?.unwantedSince ?? now
      attempts[key, default: Attempt()].unwantedSince = since
      return (.delete(key, uid: object.objectUID), key.kind == .service ? since + Self.serviceLinger : now)
    }
  }

  private func resolved(_ key: ObjectKey) -> Want {
    // Data goes only when its volume says so.
    guard let all = wants[key] else { return key.kind == .claim ? .kept : .absent }
    let present = all.filter { if case .present = $0.value.want { true } else { false } }
    return present.max { ($0.value.rank, $0.key) < ($1.value.rank, $1.key) }?.value.want
      ?? (all.values.contains { $0.want == .kept } ? .kept : .absent)
  }
}
