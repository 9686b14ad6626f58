import CellService
import Crypto
import JSON
import KubernetesClient
import Model
import SecretService
import Testing
import VolumeService

@testable import KubernetesService
@testable import Store

/// The core with a store and an API server in memory. Nothing happens until a test says so.
struct World {
  static let kinds = KindRegistry(
    [
      CellService.kinds, DeploymentService.kinds, NetworkService.kinds, SecretService.kinds, VolumeService.kinds,
    ].joined().map(\.definition))

  var tenancy = Tenancy(settings: KubernetesSettings(), namespace: "work", installation: "ours", anchor: "anchor")
  var core: BackendCore
  var now = Timestamp(milliseconds: 1_800_000_000_000)
  var store: [ResourceKey: Resource] = [:]
  var supplies: [ResourceKey: Supply] = [:]
  var objects: [ObjectKey: JSON] = [:]
  /// What the watch has not delivered yet.
  var events: [(key: ObjectKey, object: JSON?)] = []
  var inFlight: [ObjectWrite] = []
  var written: [ObjectWrite] = []
  private var count: Int64 = 0

  init(_ change: (inout Tenancy) -> Void = { _ in }) {
    change(&tenancy)
    core = BackendCore(tenancy, allKinds: Self.kinds)
  }

  static func key(_ path: String, owner: String = "ada") -> ResourceKey {
    let parts = path.split(separator: "/", maxSplits: 1)
    return ResourceKey(owner: owner, kind: String(parts[0]), name: String(parts[1]))
  }

  subscript(path: String) -> JSON { store[Self.key(path)]?.status ?? .null }
  func all(_ kind: ObjectKind) -> [JSON] {
    objects.filter { $0.key.kind == kind }.sorted { $0.key < $1.key }.map(\.value)
  }
  var pods: [ObjectKey] { objects.keys.filter { $0.kind == .pod }.sorted() }

  mutating func apply(_ path: String, _ spec: JSON = [:], owner: String = "ada", labels: [String: String] = [:]) {
    let key = Self.key(path, owner: owner)
    let metadata = Metadata(name: key.name, owner: owner, labels: labels, finalizers: [KindDefinition.nodeFinalizer])
    commit([.apply(Resource(kind: key.kind, metadata: metadata, spec: spec))])
  }

  /// A cell with an image and the process `main`.
  mutating func run(_ name: String, cell: JSON = [:], _ process: JSON = [:], owner: String = "ada") {
    apply("Cell/\(name)", cell.with(["root": cell["root"] ?? ["image": "box:1"]]), owner: owner)
    apply("Process/\(name)/main", process, owner: owner)
  }

  /// The replica `shop/v1-1`.
  mutating func replica(_ spec: JSON = [:], initial: JSONObject = [:], _ main: JSONObject) {
    let (first, later) = (JSON.list(initial.names.map(JSON.string)), JSON.list(main.names.map(JSON.string)))
    apply("Cell/shop/v1-1", spec.with(["pod": true, "replica": true, "initContainers": first, "containers": later]))
    for container in initial.members + main.members { run("shop/v1-1/\(container.name)", container.value) }
  }

  mutating func supply(_ path: String, _ supply: Supply?) {
    supplies[Self.key(path)] = supply
    core.invalidate(Self.key(path))
  }

  @discardableResult
  mutating func commit(_ writes: [Write]) -> Bool {
    var next = store
    for write in writes {
      count += 1
      switch try? WriteRules.step(write, current: next[write.key], now: now, uid: { [count] in "uid\(count)" }) {
      case nil: return false
      case .unchanged: break
      case .remove: next[write.key] = nil
      case .put(var resource):
        resource.metadata.revision = count
        next[write.key] = resource
      }
    }
    store = next
    for write in writes { core.declare(write.key, store[write.key]) }
    return true
  }

  mutating func put(_ key: ObjectKey, _ object: JSON?) {
    guard objects[key] != object else { return }
    objects[key] = object
    events.append((key, object))
  }

  mutating func patch(_ key: ObjectKey, _ patch: JSON) {
    func merged(_ old: JSON?, _ patch: JSON) -> JSON {
      guard let members = patch.objectValue?.members else { return patch }
      var object = old?.objectValue ?? [:]
      for member in members {
        object[member.name] = member.value.isNull ? .none : .some(merged(object[member.name], member.value))
      }
      return .object(object)
    }
    if let old = objects[key] { put(key, merged(old, patch)) }
  }

  mutating func perform(_ write: ObjectWrite) -> KubernetesError? {
    switch write {
    case .create(let manifest):
      guard objects[write.key] == nil else { return KubernetesError(code: 409, reason: "AlreadyExists", "it exists") }
      count += 1
      put(write.key, manifest.whole.with(["metadata": manifest.whole["metadata"]?.with(["uid": .string("k\(count)")])]))
    case .patch(let key, let changes):
      guard objects[key]?.objectUID == changes.objectUID else {
        return KubernetesError(code: 409, reason: "Conflict", "")
      }
      patch(key, changes)
    case .delete(let key, let uid, let isForced):
      guard objects[key]?.objectUID == uid else { return KubernetesError(code: 409, reason: "Conflict", "") }
      if key.kind == .pod, !isForced { terminate(key) } else { put(key, nil) }
    }
    written.append(write)
    return nil
  }

  mutating func terminate(_ pod: ObjectKey) {
    guard objects[pod]?.deletionDeadline == nil else { return }
    patch(pod, ["metadata": ["deletionTimestamp": .string((now + .seconds(5)).description)]])
  }

  /// As a kubelet would, for the container `main`.
  mutating func report(_ pod: ObjectKey, phase: String = "Running", _ state: JSON = ["running": ["startedAt": began]]) {
    let isReady = state["running"] != nil
    let container: JSON = ["name": "main", "ready": .bool(isReady), "restartCount": 0, "state": state]
    let conditions = ["Ready", "ContainersReady"].map { type -> JSON in
      ["type": .string(type), "status": isReady ? "True" : "False"]
    }
    let status: JSON = [
      "phase": .string(phase), "podIP": "10.1.0.7", "containerStatuses": [container], "conditions": .array(conditions),
    ]
    patch(pod, ["status": status])
  }

  /// - Returns: whether it has written anything.
  @discardableResult
  mutating func step(storeFails: Bool = false) -> Bool {
    for key in core.unread { core.supply(key, supplies[key] ?? .missing) }
    let step = core.step(at: now)
    inFlight += step.writes
    for (family, writes) in step.transactions where storeFails || !commit(writes) { core.retry(family, at: now) }
    return !step.writes.isEmpty || !step.transactions.isEmpty
  }

  mutating func deliver(_ count: Int = .max) {
    for event in events.prefix(count) { core.observe(event.key, event.object) }
    events.removeFirst(min(count, events.count))
  }

  /// Until nothing more happens without time passing.
  mutating func settle(after duration: Duration = .zero) {
    now = now + duration
    for _ in 0..<100 {
      for write in exchange(&inFlight, with: []) {
        let failure = perform(write)
        core.finish(write.key, failure: failure, at: now)
      }
      deliver()
      if !step() { return }
    }
    Issue.record("it never rests")
  }

  mutating func restart() {
    (core, events, inFlight) = (BackendCore(tenancy, allKinds: Self.kinds), [], [])
    for (key, resource) in store { core.declare(key, resource) }
    for (key, object) in objects { core.observe(key, object) }
  }
}

let began: JSON = "2027-01-15T08:00:00Z"

func values(_ values: [String: String]) -> Supply { .values(values.mapValues { Secret($0.utf8) }, salt: "salt") }

func exited(_ code: Int64, _ reason: String = "Error") -> JSON {
  ["terminated": ["exitCode": .integer(code), "reason": .string(reason), "startedAt": began, "finishedAt": began]]
}

extension JSON {
  /// `a.0.b`
  func at(_ path: String) -> JSON {
    path.split(separator: ".").reduce(self) { json, part in
      Int(part).map { json.arrayValue?.dropFirst($0).first ?? .null } ?? json[String(part)] ?? .null
    }
  }
}

struct SeededRandom: RandomNumberGenerator {
  var state: UInt64

  mutating func next() -> UInt64 {
    state &+= 0x9E37_79B9_7F4A_7C15
    var value = (state ^ state >> 30) &* 0xBF58_476D_1CE4_E5B9
    value = (value ^ value >> 27) &* 0x94D0_49BB_1331_11EB
    return value ^ value >> 31
  }
}
