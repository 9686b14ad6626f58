import Control
import Gateway
import HTTP
import HTTPServer
import JSON
import Logging
import Model
import Net
import OperationsSchema
import Secrets
import Store
import Synchronization

/// Alerts: a ``Watcher`` for each.
public final class AlertService: Service {
  // The control loop makes cores only for the kinds of drivers.
  public static let kinds = [ControlledKind(AlertKind.definition)]
  public static var contract: [UInt8] { PackageResources.alerts_yaml }

  private let store: ResourceStore
  private let secrets: (any SecretSource)?
  /// Known before the first request.
  private let served = Mutex<(kinds: [String], courier: Courier)?>(nil)

  public init(_ settings: AlertSettings, _ context: ServiceContext) async throws {
    store = context.store
    secrets = context.service((any SecretSource).self)
  }

  public static func accesses(of resource: Resource, previous: Resource?) -> [ResourceAccess] {
    resource.kind == V1.Alert.kind ? AlertKind.accesses(resource.spec) : []
  }

  public func admit(_ resource: Resource, previous: Resource?) async throws(APIError) -> Resource {
    guard let alert = Typed<V1.Alert>(resource) else { return resource }
    let kinds = served.withLock { $0?.kinds } ?? []
    for (index, kind) in (alert.spec.watch?.kinds ?? []).enumerated() where !kinds.contains(kind) {
      throw .invalid("spec.watch.kinds[\(index)]", "is \"\(kind)\"", accepted: kinds.joined(separator: ", "))
    }
    return resource
  }

  public func requireRoom(for resources: [Resource]) async throws(APIError) {
    guard let owner = resources.first?.metadata.owner else { return }
    var count = resources.count
    do { count += try await store.all(kind: V1.Alert.kind, owner: owner).count } catch { throw error.apiError }
    guard count <= AlertKind.countPerOwnerMax else {
      throw APIError(.forbidden, "\(owner) would have \(count) alerts, and may have \(AlertKind.countPerOwnerMax)")
    }
  }

  public func routes(_ gateway: Gateway) -> [Route] {
    [
      Route(.post, "/v1/alerts/{name}/control") { [self] request, context in
        let key = try gateway.key(kind: V1.Alert.kind, context)
        try request.checkQuery([])
        try request.requireAccept("application/json")
        var reader = try FieldReader(try await request.document(), path: "")
        let action = try reader.string("action")
        try reader.refuseUnknown()
        guard action == "test" else {
          throw APIError.invalid("action", "is \"\(action.prefix(80))\"", accepted: "test")
        }
        return .json(["items": .array(try await test(try await gateway.store.get(key)))])
      }
    ]
  }

  private func test(_ alert: Resource) async throws -> [JSON] {
    guard let courier = served.withLock({ $0?.courier }) else { throw APIError(.unavailable, "the daemon is starting") }
    let (spec, now) = (try AlertSpec(alert.spec), Timestamp.now())
    let problem = Problem(
      subject: Subject(kind: alert.kind, name: alert.metadata.name), rule: .test,
      message: "sends this as a test; nothing is wrong", since: now, changedAt: now)
    var results: [JSON] = []
    for channel in spec.channels {
      let error: String? =
        switch await courier.deliver(Notice(problems: [problem]), of: alert.key, spec, to: channel) {
        case .accepted(let refused): refused
        case .failed(let message): message
        }
      results.append(V1.AlertTest.Item(receiver: channel.rawValue, error: error).json)
    }
    return results
  }

  public func serve(_ gateway: Gateway, on group: EventLoopGroup) async throws -> @Sendable () async -> Void {
    let kinds = gateway.kinds.kinds.map(\.kind)
    let courier = Courier(secrets: secrets, url: gateway.configuration.origin)
    served.withLock { $0 = (kinds, courier) }
    let task = Task { if await gateway.membership.leadership() { await supervise(kinds, courier) } }
    return {
      task.cancel()
      await task.value
    }
  }

  /// Starts a watcher for each alert; it ends by itself when that is deleted.
  private func supervise(_ kinds: [String], _ courier: Courier) async {
    await withDiscardingTaskGroup { [store] group in
      let appeared = AsyncStream.makeStream(of: Resource.self)
      group.addTask {
        await Self.followAlerts(store) { appeared.continuation.yield($0) }
        appeared.continuation.finish()
      }
      for await alert in appeared.stream {
        group.addTask { await Watcher(alert, store: store, kinds: kinds, courier: courier).run() }
      }
    }
  }

  /// Tells of each alert once.
  private static func followAlerts(_ store: ResourceStore, _ start: (Resource) -> Void) async {
    var started: Set<String> = []
    await store.follow(ChangeFilter(kind: V1.Alert.kind), logger: Logger("alerts")) {
      for alert in try await store.all(kind: V1.Alert.kind) where started.insert(alert.metadata.uid).inserted {
        start(alert)
      }
    } take: { changes in
      let gone = Set(changes.filter { $0.type == .deleted }.map(\.resource.metadata.uid))
      started.subtract(gone)
      for alert in changes.map(\.resource) where !gone.contains(alert.metadata.uid) {
        if started.insert(alert.metadata.uid).inserted { start(alert) }
      }
    }
  }

  public func stop(endsWork: Bool) async {}
}

/// The section `alerts` of the configuration, which has no settings.
public struct AlertSettings: ServiceSettings {
  public static let section = "alerts"
  public static let hasFields = false

  public init() {}

  public mutating func read(_ section: JSON) throws(APIError) { throw .invalid(Self.section, "has no settings") }
}
