import AppFormat
import AppManager
import Mosquitto

/// A message from the daemon to the child process that runs the apps of one owner. A run is one start of an app.
enum AppMessage: Codable, Sendable {
  /// What the child needs before it can run apps.
  struct Setup: Codable {
    var owner: String
    var folder: String
    var deniedNetworks: [String]
    var hasUpdater: Bool
    var broker: Topics?
  }

  /// The topic settings of ``MQTTOptions``.
  struct Topics: Codable {
    var node: String
    /// The topics of apps that have no entry in `topicsOfApps`.
    var topics: [String]
    var topicsOfApps: [String: [String]]
  }

  /// The first message to a new child.
  case begin(Setup)
  /// Starts an app. The reply is an ``AppStartError``, or `nil` on success.
  case start(run: Int, LaunchParameters)
  case stop(run: Int)
  /// Replaces the capabilities of a running app.
  case grant(run: Int, mask: UInt64)
  case command(run: Int, [UInt8], timeout: Duration)
  /// Makes the screen forget an uninstalled app, since another app may get the same name.
  case forget(app: String)
  /// Asks for the current statistics. The child replies after it has sent any ``AppRequest/report(_:_:_:)``.
  case report
  /// Publishes on the apps' message bus. The reply is the number of recipients.
  case publish(topic: String, [UInt8], app: String?)
  /// Subscribes to a topic on the message bus. The number identifies the subscription.
  case subscribe(Int, topic: String, sender: String)
  case unsubscribe(Int)
  /// Asks for a PNG of the screen.
  case picture(app: String)
  /// Asks for an ``AppFrame``.
  case frame(app: String, since: UInt64?)
  case buttons(app: String, held: [UInt32], released: [UInt32])
  /// Passes on an event of the daemon's connection to the MQTT broker.
  case broker(MosquittoClient.Event)
}

/// A report or a request from the child process to the daemon.
enum AppRequest: Codable, Sendable {
  /// An audit event, and how often it has occurred since the last report.
  struct Event: Codable {
    var event: AuditLog.Event
    var app: String
    var detail: String
    var count: UInt64
  }

  /// A request of one app to start or stop another.
  enum Control: Codable {
    case start(String)
    case stop(String)
    case switchApp(from: String, to: String)
  }

  /// A request of an app that updates the host.
  enum Update: Codable {
    case state, confirm, rollback
    case check(String)
    case apply(String)
  }

  /// A request for the daemon's connection to the MQTT broker.
  enum Broker: Codable {
    case publish(MosquittoClient.Message, quality: UInt8)
    case subscribe(String)
    case unsubscribe(String)
    /// Asks whether a name on the broker belongs to this owner. A free name is assigned to the owner.
    case take(String, BrokerNames.Kind)
  }

  case exited(run: Int, AppExit)
  case log(app: String, AppLog.Level, String)
  /// Reports the changed statistics by run, the audit events, and the metrics of compiled code.
  case report([Int: AppStatistics], [Event], CodeFigures)
  /// Delivers a message of the bus to one of the daemon's subscriptions.
  case message(subscription: Int, [UInt8])
  case resolve(host: String, port: UInt16)
  /// Asks whether the owner has permission for this use of the node.
  case checkPermission(AppServices.NodeUse)
  case list
  case control(Control)
  case update(Update)
  case broker(Broker)
}

/// What an app has drawn since an earlier frame.
public struct AppFrame: Codable, Sendable {
  public var version: UInt64?
  /// Six little-endian 16-bit numbers (the screen's width and height, then the changed area's left, top, width and
  /// height), followed by the area's pixels. It is empty if nothing has changed.
  public var message: [UInt8] = []
}

/// The parts of an ``AppLaunch`` that are sent to the child. The child reads the module from its file.
struct LaunchParameters: Codable, Sendable {
  private let name, version, dataDirectory: String
  let modulePath: String
  private let sha256: [UInt8]
  private let memoryQuota: UInt32
  private let network: NetworkPolicy
  private let abi: ABIVersion?
  private let isAttested, allowsLocalAddresses: Bool
  private let capabilities: UInt64
  private let quotas: AppQuotas
  private let arguments: [String]
  private let environment: [String: String]
  private let startTimeout: Duration

  init(_ launch: AppLaunch) {
    name = launch.name.text
    version = launch.version
    dataDirectory = launch.dataDirectory
    modulePath = launch.modulePath
    sha256 = launch.sha256
    memoryQuota = launch.manifest.memoryQuota
    network = launch.manifest.network
    abi = launch.manifest.abi
    isAttested = launch.isAttested
    allowsLocalAddresses = launch.allowsLocalAddresses
    capabilities = launch.capabilities.mask
    quotas = launch.quotas
    arguments = launch.arguments
    environment = launch.environment
    startTimeout = launch.startTimeout
  }

  /// Rebuilds the ``AppLaunch`` with the bytes of its module.
  func appLaunch(module: [UInt8]) throws(AppError) -> AppLaunch {
    guard let name = AppName(name) else { throw .invalidName(name) }
    var manifest = AppManifest()
    manifest.memoryQuota = memoryQuota
    manifest.network = network
    manifest.abi = abi
    return AppLaunch(
      name: name, version: version, module: module, modulePath: modulePath, sha256: sha256, manifest: manifest,
      isAttested: isAttested, capabilities: CapabilitySet(mask: capabilities), quotas: quotas,
      dataDirectory: dataDirectory, arguments: arguments, environment: environment, startTimeout: startTimeout,
      allowsLocalAddresses: allowsLocalAddresses)
  }
}
