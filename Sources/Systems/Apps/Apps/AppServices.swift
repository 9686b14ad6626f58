import System
import Model
import AppDevices
import AppManager
import Synchronization

/// State shared by the apps of one owner on this node.
public final class AppServices: Sendable {
  /// How long `app_switch` waits, so that a later call can replace the request.
  static let switchDelay = Duration.milliseconds(200)

  /// Folder for the apps' settings.
  public let dataFolder: String
  public let messages = MessageBus()
  public let network = NetworkHost()
  public let mqtt = MQTTHub()
  private let commands: CommandBridge
  private let controls = Mutex<(any AppControl)?>(nil)
  private let updates = Mutex<(any HostUpdater)?>(nil)
  private let switching = Mutex<Task<Void, Never>?>(nil)

  /// Screen, buttons, pins, ports and sensors: the apps' side and the host's side.
  public let devices: Devices

  public init(dataFolder: String, devices: Devices = Devices()) {
    self.dataFolder = dataFolder
    self.devices = devices
    commands = CommandBridge(messages)
  }

  /// Requests of apps about other apps. Strong reference. Without it such calls return −ENODEV.
  public var control: (any AppControl)? {
    get { controls.withLock { $0 } }
    set { controls.withLock { $0 = newValue } }
  }

  /// What apps do to the node, and may do only while their owner may.
  public enum NodeUse: Codable, Sendable { case update, listen(UInt16, isUDP: Bool) }
  public let ownerRights = Mutex<@Sendable (NodeUse) -> Bool>({ _ in true })
  func ownerMay(_ use: NodeUse) -> Bool { ownerRights.withLock { $0 }(use) }

  /// Updates the host; without it apps can neither check for updates nor start one.
  public var updater: (any HostUpdater)? {
    get { updates.withLock { $0 } }
    set { updates.withLock { $0 = newValue } }
  }

  /// Sends an app a command and waits for its answer.
  func command(_ app: String, _ bytes: [UInt8], timeout: Duration) async -> CommandReply {
    await commands.send(app, bytes, timeout: timeout)
  }

  /// Publishes a state change to apps that subscribed to `akira.lifecycle`.
  public func lifecycle(_ event: AppLifecycleEvent) { messages.publish(AppLifecycleEvent.topic, event.payload) }

  /// Stops one app and starts another after a short delay; the last request wins.
  func switchSoon(from: String, to name: String) {
    guard let control else { return }
    let task = Task {
      // Cancelled by a later request.
      guard (try? await Task.sleep(for: Self.switchDelay)) != nil, !Task.isCancelled else { return }
      // No caller waits for the result; the app's state shows it.
      try? await control.switchApp(from: from, to: name)
    }
    switching.withLock { current in
      current?.cancel()
      current = task
    }
  }

  /// Path of an app's settings, in a separate folder so that app names cannot collide with other files.
  func settingsPath(of app: String) throws(SystemError) -> String {
    let folder = "\(dataFolder)/settings/\(app)"
    try Files.makeDirectories(folder, mode: 0o700)
    return folder + "/values"
  }

  /// Deletes what is kept for an app across runs; called when it is uninstalled. If the deletion fails, the next app
  /// with that name finds the data.
  func forget(_ app: String) {
    try? Files.removeTree("\(dataFolder)/settings/\(app)")
    devices.screen.forget(app)
  }
}
