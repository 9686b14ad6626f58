import JSON
import JSONRPC
import Net
import Synchronization

/// Keeps a copy of the objects of one kind in a namespace up to date: it lists, watches from there, resumes a broken
/// watch, and lists again when the server no longer has the history.
public final class Informer: Sendable {
  public enum Event: Sendable, Equatable {
    /// New, or different from before.
    case changed(JSON)
    /// With the last state that was seen. Precedes `changed` when another object has taken its name.
    case deleted(JSON)
    /// A list is complete: the copy has everything. Again after each later list.
    case synced
    /// The copy may be out of date until `resumed`. The informer keeps trying.
    case failed(KubernetesError)
    /// A watch is open again after `failed`.
    case resumed
  }

  private static let eventBytesMax = 8 << 20

  private let client: KubernetesClient
  private let type: ResourceType
  private let selector: Selector
  private let watchSeconds: ClosedRange<Int>
  private let patience: Duration
  private let core = Mutex(InformerCore())

  /// - Parameters:
  ///   - watchSeconds: how long a watch lasts. The server sends a bookmark before it ends one.
  ///   - patience: how long after that its connection counts as dead.
  public init(
    _ client: KubernetesClient, _ type: ResourceType, _ selector: Selector = Selector(),
    watchSeconds: ClosedRange<Int> = 45...75, patience: Duration = .seconds(15)
  ) {
    (self.client, self.type, self.selector, self.watchSeconds) = (client, type, selector, watchSeconds)
    self.patience = patience
  }

  /// By name, without `managedFields`. Has a change before its event is delivered.
  public var objects: [String: JSON] { core.withLock { $0.objects } }
  public subscript(name: String) -> JSON? { core.withLock { $0.objects[name] } }

  /// Runs until the task is cancelled. Events come one at a time; the watch waits for `handle`.
  public func run(_ handle: (Event) async -> Void) async {
    var hasFailed = false
    while !Task.isCancelled {
      do throws(KubernetesError) {
        let (delay, version) = core.withLock { ($0.delay, $0.version) }
        if delay > .zero { try await pause(delay * Double.random(in: 0.75...1.25)) }
        let start = if let version { version } else { try await list(handle) }
        try await watch(from: start, &hasFailed, handle)
      } catch {
        if Task.isCancelled { return }
        core.withLock { $0.failed(error) }
        if error.needsList { continue }
        hasFailed = true
        await handle(.failed(error))
      }
    }
  }

  private func list(_ handle: (Event) async -> Void) async throws(KubernetesError) -> String {
    let (items, version) = try await client.list(type, selector)
    for event in core.withLock({ $0.listed(items, version: version) }) { await handle(event) }
    return version
  }

  private func watch(
    from version: String, _ hasFailed: inout Bool, _ handle: (Event) async -> Void
  ) async throws(KubernetesError) {
    let (seconds, start) = (Int.random(in: watchSeconds), MonotonicInstant.now)
    let query: Query = [
      ("watch", "true"), ("resourceVersion", version), ("allowWatchBookmarks", "true"),
      ("timeoutSeconds", "\(seconds)"),
    ]
    var body = try await client.transport.send(
      "GET", type.path(in: client.namespace), selector.query + query, within: .seconds(seconds) + patience
    ).makeAsyncIterator()
    if exchange(&hasFailed, with: false) { await handle(.resumed) }
    var lines = LineSplitter(bytesMax: Self.eventBytesMax)
    while true {
      let piece: [UInt8]?
      do { piece = try await body.next() } catch { throw KubernetesError(error) }
      guard let piece else { return core.withLock { $0.ended(after: .now - start) } }
      for line in lines.add(piece) where !line.isEmpty {
        for event in try core.withLock({ core throws(KubernetesError) in try core.received(line) }) {
          await handle(event)
        }
      }
    }
  }
}
