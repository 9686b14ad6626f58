import Async
import JSON

/// What an informer knows, and what it does next. No I/O, clock or randomness.
struct InformerCore {
  private static let delayMin = Duration.milliseconds(250)
  private static let delayMax = Duration.seconds(30)
  private static let silencesMax = 5

  /// By name.
  private(set) var objects: [String: JSON] = [:]
  /// Where the next watch starts; `nil`: a list is needed.
  private(set) var version: String?
  /// Attempts in a row that did not lead to a working watch.
  private var failures = 0
  /// Watches in a row without even a bookmark.
  private var silences = 0

  /// How long to wait before the next request.
  var delay: Duration {
    failures == 0 ? .zero : Backoff(first: Self.delayMin, last: Self.delayMax).delay(failures: failures)
  }

  /// - Returns: the differences from what was known, deletions first.
  mutating func listed(_ items: [JSON], version: String) -> [Informer.Event] {
    let names = Set(items.map(\.objectName))
    let gone = objects.keys.filter { !names.contains($0) }.sorted().compactMap { objects.removeValue(forKey: $0) }
    self.version = version
    silences = 0
    let changes = items.flatMap { store($0) }
    assert(Set(objects.keys) == names, "after a list, exactly the listed objects are known")
    return gone.map { .deleted($0) } + changes + [.synced]
  }

  /// Takes one line of a watch.
  /// - Throws: why the watch cannot go on.
  mutating func received(_ line: [UInt8]) throws(KubernetesError) -> [Informer.Event] {
    guard let event = try? JSON.parse(line, limits: JSONLimits(depthMax: 128)), let object = event["object"] else {
      throw unreadable()
    }
    let type = event["type"].text
    if type == "ERROR" { throw KubernetesError(status: object) }
    guard !object.resourceVersion.isEmpty, type == "BOOKMARK" || !object.objectName.isEmpty else { throw unreadable() }
    let events: [Informer.Event]
    switch type {
    case "ADDED", "MODIFIED": events = store(object)
    case "DELETED": events = objects.removeValue(forKey: object.objectName) == nil ? [] : [.deleted(slim(object))]
    case "BOOKMARK": events = []
    default: throw unreadable()
    }
    (version, failures, silences) = (object.resourceVersion, 0, 0)
    return events
  }

  /// The server has ended a watch. One that ends at once must not be repeated at full speed.
  mutating func ended(after duration: Duration) {
    assert(version == nil || silences <= Self.silencesMax, "a version is given up after too many silent watches")
    failures = duration < .seconds(1) ? failures + 1 : 0
    silences += 1
    // After etcd was restored, a server accepts a watch from a version that it has not reached, and says nothing.
    if silences > Self.silencesMax { version = nil }
  }

  mutating func failed(_ error: KubernetesError) {
    failures += 1
    if error.needsList { version = nil }
  }

  /// Resuming would meet the same line again.
  private mutating func unreadable() -> KubernetesError {
    version = nil
    return .badAnswer("a watch has sent something that is not an event")
  }

  private mutating func store(_ whole: JSON) -> [Informer.Event] {
    let object = slim(whole)
    guard let old = objects.updateValue(object, forKey: object.objectName) else { return [.changed(object)] }
    if old.objectUID != object.objectUID { return [.deleted(old), .changed(object)] }
    return old == object ? [] : [.changed(object)]
  }

  /// `managedFields` are half of a pod.
  private func slim(_ object: JSON) -> JSON {
    object.with(["metadata": object["metadata"]?.with(["managedFields": nil])])
  }
}
