import AppFormat
import AppManager
import AppSigning
import Apps
import AppsSchema
import Async
import Confinement
import Control
import Dialer
import Gateway
import Model
import Synchronization

/// One runtime for each owner, so that messages, settings and logs of apps are never visible to another owner's apps.
final class AppRuntimes: Sendable {
  /// Writes a security event to persistent storage.
  typealias Sink = @Sendable (_ owner: String, _ entry: Apps.AuditLog.Entry) -> Void

  private let sink: Sink
  private let runtimes = Mutex<[ExactString: ConfinedApps]>([:])

  /// The daemon's gateway. It is `nil` until the daemon has one, which is after the first apps have started.
  let gateway = Monitor<Gateway?>(nil)

  private let broker: MQTTOptions?
  private let names: BrokerNames
  private let updater: (any HostUpdater)?

  /// - Parameters:
  ///   - broker: the broker for the apps' MQTT functions; each owner has a separate connection.
  ///   - folder: the folder of all apps, which stores which owner has which name at the broker.
  ///   - updater: the updater for apps that may update the host.
  init(broker: MQTTOptions?, folder: String, updater: (any HostUpdater)?, sink: @escaping Sink) throws {
    self.broker = broker
    names = try BrokerNames(file: folder + "/broker-names.json")
    self.updater = updater
    self.sink = sink
  }

  subscript(owner: String) -> ConfinedApps? { runtimes.withLock { $0[ExactString(owner)] } }

  /// Metrics of compiled code and the code cache, for all owners together.
  var codeFigures: CodeFigures {
    runtimes.withLock { $0.values }.reduce(into: CodeFigures()) { $0.add($1.codeFigures) }
  }

  /// Fetches the latest statistics from the runtimes of all owners. It blocks briefly.
  func refresh() {
    for answer in runtimes.withLock({ $0.values }).compactMap({ $0.beginRefresh() }) { _ = try? answer.wait() }
  }

  /// Creates and registers the runtime of an owner.
  ///
  /// - Parameter folder: The owner's folder.
  func make(owner: String, folder: String) throws -> ConfinedApps {
    var broker = broker
    broker?.names = names
    let permissions = ConfinedApps.Permissions(
      broker: broker, updater: updater, ownerMay: { [weak self] in await self?.allows($0, to: owner) ?? false },
      mayControl: { [weak self] in await self?.mayControl($0, of: owner) ?? false })
    let runtime = try ConfinedApps(owner: owner, folder: folder, permissions) { [sink] in sink(owner, $0) }
    runtimes.withLock { $0[ExactString(owner)] = runtime }
    return runtime
  }

  /// Returns whether the owner has permission for a use of the node, such as listening on a port. It waits for the
  /// gateway, since an app may start a moment before that does.
  private func allows(_ use: AppServices.NodeUse, to owner: String) async -> Bool {
    if case .listen(let port, let isUDP) = use, ReservedPorts.reason(against: port, isUDP: isUDP) != nil {
      return false
    }
    if owner.isExactly(Access.ownAccount) { return true }
    await gateway.wait(atMost: .seconds(30)) { $0 != nil }
    guard let gateway = gateway.value else { return false }
    let caller = gateway.access.caller(owning: owner)
    guard case .listen(let port, _) = use else { return caller.isAdministrator }
    return [.port(port), .address("0.0.0.0")].allSatisfy { (try? gateway.authorize(.init("", $0), by: caller)) != nil }
  }

  /// Returns whether the owner's apps may start and stop the app with this name. If that app needs approval, they ask
  /// for it as a user would.
  private func mayControl(_ name: String, of owner: String) async -> Bool {
    await gateway.wait(atMost: .seconds(5)) { $0 != nil }
    var apps = Caller(user: owner, expiresAt: .now())
    apps.account = "apps:" + owner
    let key = ResourceKey(owner: owner, kind: V1.App.kind, name: name)
    return (try? await gateway.value?.requireApproval(toAccess: key, by: apps)) != nil
  }
}

extension ConfinedApps: NodeAppRunner {}
