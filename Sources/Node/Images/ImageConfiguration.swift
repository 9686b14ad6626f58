import JSON

/// How the makers of an image want it to be started
/// (https://github.com/opencontainers/image-spec/blob/main/config.md).
public struct ImageConfiguration: Sendable, Equatable {
  public struct Port: Sendable, Hashable {
    public enum Transport: String, Sendable { case tcp, udp }

    public var number: UInt16
    public var transport: Transport

    public init(_ number: UInt16, _ transport: Transport = .tcp) {
      self.number = number
      self.transport = transport
    }
  }

  /// `HEALTHCHECK`. Zero stands for Docker's default.
  public struct HealthCheck: Sendable, Equatable {
    /// `NONE`, `CMD` and a program with its arguments, or `CMD-SHELL` and a command.
    public var test: [String]
    public var interval, timeout, startPeriod, startInterval: Duration
    public var retries: Int64

    fileprivate init?(_ json: JSON?) {
      guard let json, !json["Test"].words.isEmpty else { return nil }
      func duration(_ name: String) -> Duration { .nanoseconds(max(0, json[name].whole)) }
      (test, retries) = (json["Test"].words, max(0, json["Retries"].whole))
      (interval, timeout) = (duration("Interval"), duration("Timeout"))
      (startPeriod, startInterval) = (duration("StartPeriod"), duration("StartInterval"))
    }
  }

  /// What is started, with ``command`` as its arguments; empty: the command alone.
  public var entrypoint: [String] = []
  public var command: [String] = []
  /// `NAME=value`
  public var environment: [String] = []
  /// `USER`, `USER:GROUP`, each a name or a number; empty: root.
  public var user = ""
  /// The working directory; empty: `/`.
  public var directory = ""
  /// Ports on which the program listens.
  public var ports: [Port] = []
  /// Folders that should outlive the container.
  public var volumes: [String] = []
  /// A name such as `SIGQUIT`, or a number; `nil`: SIGTERM.
  public var stopSignal: String?
  public var healthCheck: HealthCheck?
  public var labels: [String: String] = [:]
  /// In the words of Go, such as `amd64`; empty if the image does not say.
  public var architecture = ""
  public var os = ""

  public init() {}

  /// Reads the configuration of an image. Missing members and `null` are what tools write for nothing.
  init(image: JSON) throws(ImageError) {
    let config = image["config"] ?? .null
    entrypoint = try Self.texts(config, "Entrypoint")
    command = try Self.texts(config, "Cmd")
    environment = try Self.texts(config, "Env").filter { $0.utf8.dropFirst().contains(UInt8(ascii: "=")) }
    user = try Self.text(config, "User")
    directory = try Self.text(config, "WorkingDir")
    ports = try Self.members(config, "ExposedPorts").compactMap { Self.port($0.name) }
    volumes = try Self.members(config, "Volumes").map(\.name)
    stopSignal = try Self.text(config, "StopSignal")
    if stopSignal?.isEmpty == true { stopSignal = nil }
    for label in try Self.members(config, "Labels") { labels[label.name] = label.value.stringValue ?? "" }
    healthCheck = HealthCheck(config["Healthcheck"])
    architecture = try Self.text(image, "architecture")
    os = try Self.text(image, "os")
  }

  private static func fault(_ name: String, _ wanted: String, _ value: JSON) -> ImageError {
    ImageError(.refused, "configuration: \(name) must be \(wanted), not \(value.typeName)")
  }

  private static func text(_ object: JSON, _ name: String) throws(ImageError) -> String {
    guard let value = object[name], !value.isNull else { return "" }
    guard let text = value.stringValue, !text.utf8.contains(0) else { throw fault(name, "a string", value) }
    return text
  }

  /// Also a single string, which early versions of Docker wrote.
  private static func texts(_ object: JSON, _ name: String) throws(ImageError) -> [String] {
    guard let value = object[name], !value.isNull else { return [] }
    if value.stringValue != nil { return [try text(object, name)] }
    let texts = value.arrayValue?.compactMap(\.stringValue)
    guard let texts, texts.count == value.arrayValue?.count, !texts.contains(where: { $0.utf8.contains(0) }) else {
      throw fault(name, "an array of strings", value)
    }
    return texts
  }

  private static func members(_ object: JSON, _ name: String) throws(ImageError) -> [JSONObject.Member] {
    guard let value = object[name], !value.isNull else { return [] }
    guard let members = value.objectValue else { throw fault(name, "an object", value) }
    return members.members.sorted { $0.name < $1.name }
  }

  /// `80` or `53/udp`. Other transports, such as SCTP, are left out.
  private static func port(_ text: String) -> Port? {
    let parts = text.split(separator: "/", maxSplits: 1)
    guard let number = parts.first.flatMap({ UInt16($0) }), number > 0,
      let transport = Port.Transport(rawValue: parts.count > 1 ? parts[1].lowercased() : "tcp")
    else { return nil }
    return Port(number, transport)
  }
}
