import Signing
import Packages
import System
import AppFormat
import AppManager
import AppSigning
import Apps
import Arguments
import Gateway
import JSON
import Model
import Mosquitto

/// The section `apps` of the daemon's configuration.
public struct AppServiceSettings: ServiceSettings {
  public static let section = "apps"
  public static let options: [Option] = [
    .flag("apps-allow-unsigned", nil, "Accept unsigned apps. For development only; prints a warning")
  ]

  /// Accept unsigned apps.
  var allowsUnsigned = false
  /// Folder of public keys, `*.pem`; by default a folder in the state folder.
  private var keys: String?
  /// Running apps for one owner.
  private var runningMax = 2048
  /// Size limit of a module.
  private var moduleBytesMax: Int?
  /// The MQTT broker for apps; `nil`: none.
  private(set) var mqtt: MQTTOptions?

  public init() {}

  public mutating func take(_ arguments: ParsedArguments) {
    if arguments.flag("apps-allow-unsigned") { allowsUnsigned = true }
  }

  public mutating func read(_ section: JSON) throws(APIError) {
    var reader = try FieldReader(section, path: Self.section)
    if let flag = try reader.optionalBool("allowUnsigned") { allowsUnsigned = flag }
    keys = try reader.optionalString("keys")
    if let folder = keys, !folder.hasPrefix("/") {
      throw .invalid("apps.keys", "is \"\(folder)\"", accepted: "an absolute path")
    }
    if let count = try reader.optionalInteger("runningMax") {
      guard (1...65_536).contains(count) else {
        throw .invalid("apps.runningMax", "is \(count)", accepted: "1 to 65536")
      }
      runningMax = Int(count)
    }
    if let size = reader.optional("moduleSize") {
      guard let bytes = Quantity.parse(size, .bytes), (64 << 10...64 << 20).contains(bytes) else {
        throw .invalid("apps.moduleSize", "is \(size.text())", accepted: "64Ki to 64Mi")
      }
      moduleBytesMax = Int(bytes)
    }
    if let value = try reader.optionalObject("mqtt") { mqtt = try Self.broker(value) }
    try reader.refuseUnknown()
  }

  private static func broker(_ value: JSON) throws(APIError) -> MQTTOptions {
    var reader = try FieldReader(value, path: "apps.mqtt")
    guard let host = try reader.optionalString("host"), !host.isEmpty else {
      throw .invalid("apps.mqtt.host", "is missing", accepted: "the broker's name or address")
    }
    let isSecure = try reader.optionalBool("tls") ?? true
    var client = MosquittoClient.Options(host: host, port: isSecure ? 8883 : 1883, security: isSecure ? .tls : .plain)
    if let port = try reader.optionalInteger("port") {
      guard let number = UInt16(exactly: port), number > 0 else {
        throw .invalid("apps.mqtt.port", "is \(port)", accepted: "1 to 65535")
      }
      client.port = number
    }
    if let file = try reader.optionalString("ca") {
      guard isSecure, file.hasPrefix("/") else {
        throw .invalid("apps.mqtt.ca", "is \"\(file)\"", accepted: "an absolute path, and only with tls")
      }
      client.security = .tlsTrusting(file: file)
    }
    client.user = try reader.optionalString("user")
    var options = MQTTOptions(client: client, passwordFile: try reader.optionalString("passwordFile"))
    if let node = try reader.optionalString("node") { options.node = node }
    let topics = try reader.stringArray("topics")
    if !topics.isEmpty { options.topics = topics }
    try reader.refuseUnknown()
    return options
  }

  /// The host version for apps that require a minimum: the version of AkiraOS whose interface this host offers.
  static let hostVersion = HostVersion(1, 7, 0)

  /// - Parameter folder: of all apps.
  /// - Throws: ``APIError`` for a key that cannot be used, naming it.
  func managerOptions(_ folder: String) throws -> AppManagerOptions {
    var options = AppManagerOptions(rules: AppInstallRules(trust: try trust(folder), hostVersion: Self.hostVersion))
    options.runningMax = runningMax
    if let moduleBytesMax { options.rules.moduleBytesMax = moduleBytesMax }
    return options
  }

  private func trust(_ root: String) throws -> TrustedKeys {
    let folder = keys ?? root + "/keys"
    if keys == nil {
      try Files.makeDirectories(folder, mode: 0o700)
    } else if !Files.isDirectory(folder) {
      throw APIError(.invalid, "apps.keys: there is no folder \(folder)", field: "apps.keys")
    }
    do throws(SigningError) {
      return try TrustedKeys(folder: folder, requiresSignature: !allowsUnsigned)
    } catch {
      throw APIError(.invalid, "\(folder): \(error)", field: "apps.keys")
    }
  }
}
