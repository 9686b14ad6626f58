import AppFormat
import AppManager
import Mosquitto

/// From the daemon to the child that runs the apps of one owner. A run is one start of an app.
enum AppMessage: Codable, Sendable {
  struct Setup: Codable {
    var owner: String
    var folder: String
    var deniedNetworks: [String]
    var hasUpdater: Bool
    var broker: Topics?
  }

  /// Those of ``MQTTOptions``.
  struct Topics: Codable {
    var node: String
    var usual: [String]
    var ofApps: [String: [String]]
  }

  case begin(Setup)
  /// Answered with an error, or none.
  case start(run: Int, Launch)
  case stop(run: Int)
  case grant(run: Int, mask: UInt64)
  case command(run: Int, [UInt8], timeout: Duration)
  case forget(app: String)
  /// Answered after a ``AppQuestion/report(_:_:_:)``.
  case report
  /// Answered with the number of recipients.
  case publish(topic: String, [UInt8], app: String?)
  case subscribe(Int, topic: String, sender: String)
  case unsubscribe(Int)
  case picture(app: String)
  case frame(app: String, since: UInt64?)
  case buttons(app: String, held: [UInt32], released: [UInt32])
  case broker(MosquittoClient.Event)
}

/// From the child.
enum AppQuestion: Codable, Sendable {
  struct Event: Codable {
    var event: AuditLog.Event
    var app: String
    var detail: String
    var count: UInt64
  }

  enum Control: Codable {
    case start(String)
    case stop(String)
    case switchApp(from: String, to: String)
  }

  enum Update: Codable {
    case state, confirm, rollback
    case check(String)
    case apply(String)
  }

  enum Broker: Codable {
    case publish(MosquittoClient.Message, quality: UInt8)
    case subscribe(String)
    case unsubscribe(String)
    case take(String, BrokerNames.Kind)
  }

  case exited(run: Int, AppExit)
  case log(app: String, AppLog.Level, String)
  /// The statistics by run.
  case report([Int: AppStatistics], [Event], CodeFigures)
  case message(subscription: Int, [UInt8])
  case resolve(host: String, port: UInt16)
  case may(AppServices.NodeUse)
  case list
  case control(Control)
  case update(Update)
  case broker(Broker)
}

/// What an app has drawn since an earlier frame.
public struct AppFrame: Codable, Sendable {
  public var version: UInt64?
  /// The sizes of the screen and the area in six numbers of 2 bytes, then its pixels; empty if nothing has changed.
  public var message: [UInt8] = []
}

/// What running an app needs of its ``AppLaunch``. The module is read from its file.
struct Launch: Codable, Sendable {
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

  func with(_ module: [UInt8]) throws(AppError) -> AppLaunch {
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
