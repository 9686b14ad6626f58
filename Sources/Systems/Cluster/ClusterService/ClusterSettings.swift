import Arguments
import Control
import Dialer
import Gateway
import JSON
import Model
import Net
import Node

/// The section `cluster` of the configuration, and what the daemon's state says about its place in a cluster.
public struct ClusterSettings: ServiceSettings {
  enum Role: Sendable { case single, controlPlane, worker }

  public static let section = "cluster"
  public static let options: [Option] = [
    .value("cluster-listen", nil, "ADDRESS:PORT", "Run as a control plane, and listen for nodes at this address"),
    .value("node-name", nil, "NAME", "Name of this node in a cluster [default: the host name]"),
    .value("join-token-file", nil, "FILE", "Join a cluster with the token in this file", completion: .files),
  ]

  private var isGiven = false
  private(set) var name: String?
  private(set) var listen: String?
  private(set) var advertise: [String] = []
  /// The file with a join token.
  private(set) var join: String?
  private(set) var labels: [String: String] = [:]
  /// Those that may be placed on this node; `nil`: all.
  private(set) var kinds: [String]?
  /// After this much silence a session ends.
  private(set) var timeout = Duration.seconds(10)
  private(set) var certificateLifetime = Duration.seconds(365 * 86_400)
  /// Only the leader's counts.
  private(set) var pool = IPNetwork([10, 160, 0, 0], length: 11)
  /// 0: no tunnel.
  private(set) var tunnelPort: UInt16 = 7444
  /// With `nil`, the leader's value applies, or else the MTU follows from the default route.
  private(set) var tunnelMTU: UInt32?
  private(set) var planes = PlaneSettings()

  // Known after `enter`.
  private(set) var role = Role.single
  private(set) var saved: SavedNode?
  public private(set) var membership: Membership?
  /// Why the daemon must not start.
  private(set) var failure: APIError?

  public init() {}

  public var listeners: [ServiceListener] {
    [ServiceListener("cluster.listen", listen.flatMap { try? SocketAddress(parsing: $0) })].compactMap { $0 }
  }

  public func diagnoses(of folders: ServiceFolders) -> [Diagnosis] { TunnelCheck.diagnoses(state: folders.state) }

  public mutating func read(_ section: JSON) throws(APIError) {
    var reader = try FieldReader(section, path: Self.section)
    func duration(_ field: String, _ range: ClosedRange<Int64>, _ accepted: String) throws(APIError) -> Duration? {
      guard let value = reader.optional(field) else { return nil }
      guard let milliseconds = Quantity.parse(value, .duration), range.contains(milliseconds / 1000) else {
        throw .invalid(reader.path(field), "is \(value.text().prefix(80))", accepted: accepted)
      }
      return .milliseconds(milliseconds)
    }
    isGiven = true
    (name, listen) = (try reader.optionalString("name"), try reader.optionalString("listen"))
    (advertise, labels) = (try reader.stringArray("advertise"), try reader.stringMap("labels"))
    join = try reader.optionalString("join")
    if reader.optional("kinds") != nil { kinds = try reader.stringArray("kinds") }
    timeout = try duration("timeout", 1...600, "1s to 10m") ?? timeout
    certificateLifetime = try duration("certificateLifetime", 3...31_536_000, "3s to 365d") ?? certificateLifetime
    if let text = try reader.optionalString("pool") {
      guard let given = IPNetwork(text), !given.isIPv6, Overlay.poolLengths.contains(given.length), !given.isGuarded
      else {
        throw .invalid(reader.path("pool"), "is \"\(text.prefix(80))\"", accepted: "a private IPv4 network, /11 to /14")
      }
      pool = given
    }
    if let number = try reader.optionalInteger("tunnelPort") {
      guard let port = UInt16(exactly: number) else {
        throw .invalid(reader.path("tunnelPort"), "is \(number)", accepted: "1 to 65535, or 0 for no tunnel")
      }
      tunnelPort = port
    }
    if let number = try reader.optionalInteger("tunnelMTU") {
      guard let mtu = UInt32(exactly: number), Overlay.tunnelMTUs.contains(mtu) else {
        throw .invalid(reader.path("tunnelMTU"), "is \(number)", accepted: "576 to 9000")
      }
      tunnelMTU = mtu
    }
    try planes.read(&reader)
    try reader.refuseUnknown()
    if join?.hasPrefix("/") == false {
      throw .invalid("cluster.join", "is not an absolute path", accepted: "the path of a file with the token")
    }
    try check()
  }

  public mutating func take(_ arguments: ParsedArguments) {
    listen = arguments.value("cluster-listen") ?? listen
    name = arguments.value("node-name") ?? name
    join = arguments.value("join-token-file") ?? join
    isGiven = isGiven || listen != nil || name != nil
  }

  private func check() throws(APIError) {
    if let name { try NodeNames.check(name, field: "cluster.name") }
    try NodeNames.check(labels: labels, field: "cluster.labels")
    _ = try listenAddress()
    try NodeNames.check(addresses: advertise, field: "cluster.advertise")
  }

  func listenAddress() throws(APIError) -> SocketAddress { try Self.listenAddress(listen, field: "cluster.listen") }

  static func listenAddress(_ listen: String?, field: String) throws(APIError) -> SocketAddress {
    guard let listen else { return .anyIPv4(port: 7444) }
    guard let address = try? SocketAddress(parsing: listen), !address.isUnix, address.port != 0 else {
      throw .invalid(field, "is \"\(listen.prefix(80))\"", accepted: "ADDRESS:PORT such as 0.0.0.0:7444")
    }
    return address
  }

  /// A configuration file with what this node has got from the leader: on a worker that replaces `policy`, `quotas` and
  /// `rate`, and on a control plane that has joined it fills in the sections that the file lacks.
  public static func configuration(_ file: JSON, state: String) -> JSON {
    // `enter` reports a file that cannot be read.
    guard let saved = try? SavedNode.read(in: state), var merged = file.objectValue else { return file }
    for section in saved.worker == nil ? [] : SavedNode.sharedSections {
      merged[section] = saved.configuration[section]
    }
    for section in saved.worker == nil ? saved.configuration.objectValue?.members ?? [] : [] {
      guard let own = merged[section.name] else {
        merged[section.name] = section.value
        continue
      }
      guard section.name == Self.section, var fields = own.objectValue else { continue }
      for field in section.value.objectValue?.members ?? [] { fields[field.name] = fields[field.name] ?? field.value }
      merged[section.name] = .object(fields)
    }
    return .object(merged)
  }

  public mutating func enter(
    _ arguments: [String], _ folders: ServiceFolders, _ say: @escaping @Sendable (String) -> Void
  ) async {
    do { try settle(in: folders) } catch { failure = error }
  }

  /// The node that a daemon with this state has been; `nil`: it is in no cluster.
  public static func savedNode(state: String) throws(APIError) -> (name: String, isWorker: Bool)? {
    try SavedNode.read(in: state).map { ($0.name, $0.worker != nil) }
  }

  private mutating func settle(in folders: ServiceFolders) throws(APIError) {
    try check()
    saved = try SavedNode.read(in: folders.state)
    if saved?.worker != nil {
      guard listen == nil else {
        throw .invalid(
          "cluster.listen", "is for control planes, and this host is a worker",
          accepted: "none, until after `aether node leave`")
      }
      role = .worker
    } else if isGiven, join == nil || saved != nil {
      role = .controlPlane
    } else {
      return
    }
    if let name, let saved, name != saved.name {
      throw .invalid("cluster.name", "is \"\(name)\", but a node cannot be renamed", accepted: saved.name)
    }
    let nodeName = saved?.name ?? name ?? NodeNames.ofMachine()
    membership = Membership(node: nodeName, isLeader: false, isWorker: role == .worker)
    if let saved, saved.isRemoved { throw Removal.refusal(of: saved.name) }
  }
}
