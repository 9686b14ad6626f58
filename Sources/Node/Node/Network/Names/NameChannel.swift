import Confinement
import Dialer

/// A message from the daemon to `aether-names`.
///
/// A daemon of a later version sends `hello` and `share` to the child of this one, so their form must not change.
enum NameUpdate: Codable, Sendable {
  /// The first message. `daemons` is the socket at which the next daemon finds the child.
  case begin(daemons: Descriptor?, tunnel: String, servers: [NameServer])
  /// Adds or replaces a cell of this node.
  case cell(id: String, member: NamedMember, client: NameClient)
  /// Starts answering the queries of a cell. `supervisor` is a pidfd that tells when the cell ends.
  case listen(id: String, sockets: ResolverSockets, supervisor: Descriptor?)
  case remove(id: String)
  /// Replaces the members on another node.
  case node(name: String, members: [NamedMember], range: IPNetwork?)
  case unreachable(nodes: Set<String>)
  case projectNames(pod: String, names: Set<ProjectName>)
  /// It is answered with `true` once all earlier messages have taken effect.
  case sync
  /// It is answered with a ``NameGreeting``.
  case hello
  /// It is answered with the cell's ``ResolverSockets``.
  case share(id: String)
}

/// What a child tells the daemon that takes over from it.
struct NameGreeting: Codable, Sendable {
  /// The cells whose sockets it has.
  var cells: [String]
  /// The replicas that were ready when it last heard of them.
  var serving: [String]
}

/// A request from `aether-names` to the daemon, which checks it again.
enum NameRequest: Codable, Sendable {
  /// Asks for the node's current name servers.
  case servers
  /// Asks for a new socket in the network of a cell that has chosen its own name servers.
  case socket(cell: String, kind: QuerySocketKind)
  /// Asks whether a cell may get these addresses of an outside name. It is answered with an ``AddressVerdict``.
  case admit(cell: String, name: String, addresses: [ResolvedAddress])
}

/// An address in the answer of a name server.
struct ResolvedAddress: Codable, Sendable {
  var address: IPNetwork
  var ttlSeconds: Int
}

enum AddressVerdict: Codable, Sendable {
  /// The firewall is open for those addresses that the cell's egress list allows.
  case admitted
  /// One of the addresses is the node's own.
  case refused(address: IPNetwork)
}
