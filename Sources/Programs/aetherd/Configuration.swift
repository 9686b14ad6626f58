import System
import Arguments
import AuraeAPI
import BackupFormat
import ClusterService
import EtcdStore
import Gateway
import Glibc
import Identity
import JSON
import Logging
import Model
import Net
import YAML

/// The configuration of the daemon: defaults, overridden by the configuration file, then by the command line.
struct Configuration: Sendable {
  /// What happens to running workloads when the daemon ends.
  enum OnExit: String, Sendable, CaseIterable { case keep, stop }

  var paths: Paths
  /// The address on which the gateway listens, `ADDRESS:PORT`.
  var listen = "127.0.0.1:7443"
  var onExit = OnExit.keep
  var usesDevelopmentIssuer = false
  var trustDomain = "aether.local"
  /// Additional names and addresses under which clients reach the daemon.
  var serverNames: [String] = []
  var tokens = Access.Settings()
  /// Further authorities whose client certificates are accepted.
  var authorities: [AuthoritySettings] = []
  var identity: GivenIdentity?
  var rate = Rate()
  var log = Log()
  var services = systems
  var quotas = Quotas()
  var outbound = OutboundSettings()
  /// The rights of users who are not administrators, to resources and to the node.
  var policy = NodePolicy()
  var declaredPolicy: JSON = [:]
  /// Number of changes kept, so that watchers can resume.
  var changesKept = 100_000
  /// Where the resources are, if not in the state directory.
  var etcd: EtcdSettings?
  /// Whether ``etcd`` is the member that this daemon runs itself.
  private(set) var runsEtcd = false
  /// Whether the state folder is a copy that `aetherd restore --rehearse` has made.
  private(set) var isRehearsal = false
  /// What the settings were read from.
  private(set) var arguments: ParsedArguments
  private(set) var file: JSON = [:]

  struct Rate: Sendable {
    var requestsPerSecond = 200.0
    var burst = 400
  }

  struct Log: Sendable {
    var level = "info"
    var format = "text"

    func parsed() throws(APIError) -> (levels: LogLevels, format: LogFormat) {
      let levels: LogLevels
      do { levels = try LogLevels(parsing: level) } catch { throw .invalid("log.level", error.description) }
      guard let format: LogFormat = ["text": .text, "json": .json][format] else {
        throw .invalid("log.format", "is \"\(format.prefix(80))\"", accepted: "text, json")
      }
      return (levels, format)
    }
  }

  /// The directories of the daemon. All are relative to `--root`, so that several daemons can run on one machine.
  struct Paths: Sendable {
    var state: String
    var runtime: String
    var configuration: String

    static func standard(root: String?) -> Paths {
      if let root { return Paths(state: root, runtime: root + "/run", configuration: root + "/aetherd.yaml") }
      guard geteuid() != 0 else {
        return Paths(state: "/var/lib/aether", runtime: "/run/aether", configuration: "/etc/aether/aetherd.yaml")
      }
      let home = getenv("HOME").map { String(cString: $0) } ?? "/tmp"
      let state = home + "/.local/share/aether"
      return Paths(state: state, runtime: state + "/run", configuration: home + "/.config/aether/aetherd.yaml")
    }

    var pki: String { state + "/pki" }
    var issuer: String { state + "/issuer" }
    var audit: String { state + "/audit" }
    var services: ServiceFolders { ServiceFolders(state: state, runtime: runtime) }
  }
}

extension Configuration {
  static let options: [Option] =
    [
      .value("root", nil, "DIR", "Directory for state, runtime files and configuration", completion: .directories),
      .value("config", "c", "FILE", "Configuration file (see docs/reference/settings.md)", completion: .files),
    ] + AuraedOptions.folderOptions

  static let runOptions: [Option] =
    [
      .value("listen", "l", "ADDRESS:PORT", "Address of the API [default: 127.0.0.1:7443]"),
      .value(
        "on-exit", nil, "WHAT", "What happens to workloads when the daemon exits [default: keep]",
        choices: OnExit.allCases.map(\.rawValue)),
      .value(
        "identity", nil, "DIR", "Serve with svid.pem and bundle.pem from this directory, which are renewed externally",
        completion: .directories),
      .flag(
        "dev-issuer", nil, "Issue tokens to every client on loopback. For development only; prints a warning"),
      .flag("new-store", nil, "Create an empty store even though this node has data; the data is kept"),
    ] + systems.flatMap(\.options) + [
      .value(
        "log-level", nil, "LEVEL",
        "Minimum log level; for per-subsystem levels, use the log.level setting instead",
        choices: LogLevel.allCases.map(\.description)),
      .value("log-format", nil, "FORMAT", "Log format", choices: ["text", "json"]),
    ]

  /// - Throws: ``UsageError`` for an invalid option, ``APIError`` for an invalid configuration file.
  init(_ arguments: ParsedArguments) throws {
    self.arguments = arguments
    try AuraedOptions.validate(arguments)
    let auraed = AuraedOptions(arguments)
    let root = AuraedOptions.root(arguments, defaultRoot: Paths.standard(root: nil).state)
    paths = Paths.standard(root: try (arguments.value("root") ?? root).map(Configuration.absolute))
    paths.runtime = AuraedOptions.runtime(arguments) ?? paths.runtime
    let file = arguments.value("config")
    if let file { paths.configuration = file }
    var joined = self
    if let text = try Configuration.read(paths.configuration, mustExist: file != nil) {
      try apply(fileText: text, file: paths.configuration)
    }
    let merged = ClusterSettings.configuration(self.file, state: paths.state)
    do {
      if merged != self.file {
        try joined.apply(merged)
        self = joined
      }
    } catch {
      // The leader may be newer. A node that did not start could not be updated; and the leader checks every request.
      report("using its own configuration, since that of the cluster is not understood: \(error.message)")
    }
    isRehearsal = StateRestore.isRehearsal(in: paths.state)
    // A rehearsal keeps to the store that was restored with it, and leaves the original's etcd alone.
    if isRehearsal {
      etcd = nil
    } else if let managed = try ManagedEtcd.settings(state: paths.state) {
      guard etcd == nil else {
        throw APIError.invalid(
          "store.etcd", "is set, but this control plane runs its own etcd",
          accepted: "none, until after `aetherd migrate --to rocksdb`")
      }
      etcd = managed
      runsEtcd = true
    }
    if auraed?.isVerbose == true { log.level = "trace" }
    if auraed?.isNested == true {
      // The outer daemon may have the port, and nothing adopts the workloads of a nested one.
      listen = "unix:" + paths.runtime + "/gateway.sock"
      onExit = .stop
    }
    if let listen = arguments.value("listen") { self.listen = listen }
    if let onExit = arguments.value("on-exit").flatMap(OnExit.init(rawValue:)) { self.onExit = onExit }
    identity = arguments.value("identity").map(GivenIdentity.init)
    if arguments.flag("dev-issuer") { usesDevelopmentIssuer = true }
    for index in services.indices { services[index].take(arguments) }
    if let level = arguments.value("log-level") { log.level = level }
    if let format = arguments.value("log-format") { log.format = format }
  }

  var store: StoreLocation { StoreLocation(state: paths.state, etcd: etcd) }

  func listenAddress() throws(APIError) -> SocketAddress {
    do { return try SocketAddress(parsing: listen) } catch {
      throw .invalid(
        "listen", "is \"\(listen.prefix(80))\"", accepted: "ADDRESS:PORT such as 127.0.0.1:7443 or [::1]:7443")
    }
  }

  static func absolute(_ path: String) throws -> String {
    if path.hasPrefix("/") { return path }
    guard let directory = getcwd(nil, 0) else {
      throw UsageError("\(path) is relative, but the working directory no longer exists")
    }
    defer { free(directory) }
    return String(cString: directory) + "/" + path
  }

  private static func read(_ path: String, mustExist: Bool) throws -> [UInt8]? {
    let bytesMax = 1 << 20
    let bytes: [UInt8]
    do { bytes = try Files.read(path, limit: bytesMax + 1) } catch {
      if error.errno == ENOENT, !mustExist { return nil }
      throw APIError(.invalid, "configuration file \(path): \(String(cString: strerror(error.errno)))")
    }
    guard bytes.count <= bytesMax else {
      throw APIError(.invalid, "configuration file \(path): larger than \(bytesMax) bytes")
    }
    return bytes
  }

  private mutating func apply(fileText: [UInt8], file: String) throws {
    let documents: [YAMLDocument]
    do { documents = try YAML.parse(fileText) } catch {
      throw APIError(.invalid, "\(file):\(error)")
    }
    guard let document = documents.first, !document.value.isNull else { return }
    if documents.count > 1 {
      throw APIError(.invalid, "\(file):\(documents[1].root.position): unexpected second document (---)")
    }
    do { try apply(document.value) } catch {
      let position = error.field.map { "\(document.location(of: $0).position): " } ?? " "
      throw APIError(.invalid, "\(file):\(position)\(error.message)", field: error.field, accepted: error.accepted)
    }
  }

  private mutating func apply(_ json: JSON) throws(APIError) {
    var reader = try FieldReader(json, path: "")
    file = json
    if let listen = try reader.optionalString("listen") {
      self.listen = listen
      _ = try listenAddress()
    }
    if let text = try reader.optionalString("onExit") {
      guard let value = OnExit(rawValue: text) else {
        throw .invalid("onExit", "is \"\(text)\"", accepted: "keep, stop")
      }
      onExit = value
    }
    if let domain = try reader.optionalString("trustDomain") {
      guard (try? SPIFFEID(trustDomain: domain, path: "")) != nil else {
        throw .invalid(
          "trustDomain", "is \"\(domain.prefix(80))\"",
          accepted: "1 to 255 lower-case letters, digits, dots, dashes and underscores")
      }
      trustDomain = domain
    }
    serverNames = try reader.stringArray("serverNames")
    for (index, name) in serverNames.enumerated() where ServerNames.name(name) == nil {
      throw .invalid(
        "serverNames[\(index)]", "is \"\(name.prefix(80))\"", accepted: "a hostname or an address, without a port")
    }
    if let kept = try reader.optionalInteger("changesKept") {
      guard (1000...10_000_000).contains(kept) else {
        throw .invalid("changesKept", "is \(kept)", accepted: "1000 to 10000000")
      }
      changesKept = Int(kept)
    }
    if let value = try reader.optionalObject("store") {
      var inner = try FieldReader(value, path: "store")
      if let value = try inner.optionalObject("etcd") { etcd = try EtcdSettings(value, path: "store.etcd") }
      try inner.refuseUnknown()
    }
    if let value = try reader.optionalObject("tokens") { tokens = try Access.Settings(value, path: "tokens") }
    for (index, item) in try reader.array("authorities").enumerated() {
      authorities.append(try AuthoritySettings(item, path: "authorities[\(index)]"))
    }
    if let value = try reader.optionalObject("rate") {
      var inner = try FieldReader(value, path: "rate")
      if let number = try inner.optionalInteger("requestsPerSecond") {
        guard (1...1_000_000).contains(number) else {
          throw .invalid("rate.requestsPerSecond", "is \(number)", accepted: "1 to 1000000")
        }
        rate.requestsPerSecond = Double(number)
      }
      if let number = try inner.optionalInteger("burst") {
        guard (1...1_000_000).contains(number) else {
          throw .invalid("rate.burst", "is \(number)", accepted: "1 to 1000000")
        }
        rate.burst = Int(number)
      }
      try inner.refuseUnknown()
    }
    for index in services.indices where !services[index].section.isEmpty {
      // The reader lists every section that it was asked for as accepted.
      guard services[index].hasFields || json[services[index].section] != nil else { continue }
      if let value = try reader.optionalObject(services[index].section) { try services[index].read(value) }
    }
    if let value = try reader.optionalObject("outbound") { outbound = try OutboundSettings(value, path: "outbound") }
    if let value = try reader.optionalObject("quotas") {
      try Quotas.requireValues(in: value, path: "quotas")
      quotas = try Quotas(value, path: "quotas")
    }
    if let value = try reader.optionalObject("policy") {
      (policy, declaredPolicy) = (try NodePolicy(value, path: "policy"), value)
      let kinds = KindRegistry(services.flatMap(\.kinds).map(\.definition))
      try policy.access.resolveKinds(kinds)
      try policy.approvals.resolveKinds(kinds)
    }
    if let value = try reader.optionalObject("log") {
      var inner = try FieldReader(value, path: "log")
      if let level = try inner.optionalString("level") { log.level = level }
      if let format = try inner.optionalString("format") { log.format = format }
      _ = try log.parsed()
      try inner.refuseUnknown()
    }
    try reader.refuseUnknown()
  }
}

extension Configuration {
  /// Where the daemon listens, now or later.
  var listeners: [ServiceListener] {
    [ServiceListener("listen", try? listenAddress())].compactMap { $0 } + services.flatMap(\.listeners)
  }
}
