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

/// Runs the alerts: a ``Watcher`` for each of them on the leader, and a ``QuorumWatcher`` on every control plane.
public final class AlertService: Service {
  // The control loop makes cores only for the kinds of drivers.
  public static let kinds = [ControlledKind(AlertKind.definition)]
  public static var contract: [UInt8] { PackageResources.alerts_yaml }

  private let store: ResourceStore
  private let secrets: (any SecretSource)?
  private let runtimeFolder: String
  private let isRehearsal: Bool
  /// The environment of alerts, which is known before the first request.
  private let served = Mutex<AlertEnvironment?>(nil)

  public init(_ settings: AlertSettings, _ context: ServiceContext) async throws {
    store = context.store
    runtimeFolder = context.folders.runtime + "/alerts"
    isRehearsal = context.isRehearsal
    secrets = context.service((any SecretSource).self)
  }

  public static func accesses(of resource: Resource, previous: Resource?) -> [ResourceAccess] {
    resource.kind == V1.Alert.kind ? AlertKind.accesses(resource.spec) : []
  }

  public func admit(_ resource: Resource, previous: Resource?) async throws(APIError) -> Resource {
    guard let alert = Typed<V1.Alert>(resource) else { return resource }
    let kinds = (served.withLock { $0?.kinds } ?? []) + Subject.otherKinds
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
    guard let sender = served.withLock({ $0?.sender }) else { throw APIError(.unavailable, "the daemon is starting") }
    let spec = try AlertSpec(alert.spec)
    let now = Timestamp.now()
    let problem = Problem(
      subject: Subject(kind: alert.kind, name: alert.metadata.name), rule: .test,
      message: "sends this as a test; nothing is wrong", since: now, changedAt: now)
    var results: [V1.AlertTest.Item] = []
    for channel in Channel.allCases {
      let recipients = spec.recipients.filter { $0.channel == channel }
      guard !recipients.isEmpty else { continue }
      let delivery = Delivery(notice: Notice(problems: [problem]), recipients: recipients)
      let outcomes = await sender.deliver(delivery, of: alert.key, spec)
      results.append(.init(receiver: channel.rawValue, error: recipients.compactMap { outcomes[$0]?.message }.first))
    }
    if let heartbeat = spec.heartbeat {
      let error = await heartbeat.send(owner: alert.metadata.owner, sender)
      results.append(.init(receiver: Heartbeat.receiverName, error: error?.message))
    }
    return results.map(\.json)
  }

  public func serve(_ gateway: Gateway, on group: EventLoopGroup) async throws -> @Sendable () async -> Void {
    let environment = AlertEnvironment(
      store: store, kinds: gateway.kinds.kinds.map(\.kind), access: gateway.access,
      credentialSources: gateway.services.compactMap { $0 as? any CredentialSource },
      sender: AlertSender(secrets: secrets, url: gateway.configuration.origin, isRehearsal: isRehearsal))
    served.withLock { $0 = environment }
    let node = gateway.membership.node ?? AlertSender.hostName
    let tasks = [
      Task { if await gateway.membership.leadership() { await supervise(environment) } },
      Task { await QuorumWatcher(node: node, folder: runtimeFolder, environment).run() },
    ]
    return {
      for task in tasks { task.cancel() }
      for task in tasks { await task.value }
    }
  }

  /// Starts a watcher for each alert; it ends by itself when that is deleted.
  private func supervise(_ environment: AlertEnvironment) async {
    await withDiscardingTaskGroup { [store] group in
      let appeared = AsyncStream.makeStream(of: Resource.self)
      group.addTask {
        await Self.followAlerts(store) { appeared.continuation.yield($0) }
        appeared.continuation.finish()
      }
      for await alert in appeared.stream {
        group.addTask { await Watcher(alert, environment).run() }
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
