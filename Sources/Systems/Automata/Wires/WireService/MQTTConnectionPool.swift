import Control
import JSON
import Model
import Mosquitto
import Synchronization
import WireFormats

/// Lets the wires of an owner share connections to a broker. A wire with a will, which is the message that the broker
/// publishes when the connection is lost, gets a connection of its own.
final class MQTTConnectionPool: Sendable {
  /// One wire's use of a connection.
  final class Lease: Sendable {
    let connection: MQTTConnection
    fileprivate let key: Key
    /// The filter that the wire subscribes to, or `nil` if the wire publishes.
    fileprivate let filter: Filter?

    fileprivate init(_ connection: MQTTConnection, _ key: Key, _ filter: Filter?) {
      self.connection = connection
      self.key = key
      self.filter = filter
    }
  }

  /// A topic filter as a wire has written it, and the topics that it may receive.
  fileprivate struct Filter {
    private let text: String
    private let topics: MQTTFilter
    private let hasWildcards: Bool

    init(_ text: String) {
      self.text = text
      topics = MQTTConnection.receivedTopics(of: text)
      hasWildcards = topics.hasWildcards
    }

    /// Returns whether two filters need separate connections. A broker may send a message once for each filter that
    /// matches it, and does not say for which.
    func conflicts(with other: Filter) -> Bool {
      guard hasWildcards || other.hasWildcards else { return false }
      return topics.overlaps(other.topics) && !text.isExactly(other.text)
    }
  }

  /// Everything that must be equal for wires to share a connection.
  fileprivate struct Key: Hashable {
    var owner: ExactString
    var host: String
    var port: UInt16
    var isSecure: Bool
    /// The user name, the password and the CA certificate.
    var credentials: [[UInt8]?]
    var quality: Int
    /// Whether the wires subscribe. Some brokers disconnect a client that publishes where it may not, which must not cost
    /// the subscribers their messages.
    var isInbound: Bool
    /// The wire whose will the connection carries, or `nil` if the connection has no will.
    var willOwner: WorkloadID?
  }

  /// A connection, with the wires that use it.
  private struct Entry {
    let connection: MQTTConnection
    var leases: [Lease]

    /// Returns whether a wire that subscribes to `filter`, or that publishes if it is `nil`, can use the connection too.
    func accepts(_ filter: Filter?) -> Bool {
      guard !connection.hasEnded else { return false }
      guard let filter else { return true }
      return !leases.contains { $0.filter?.conflicts(with: filter) == true }
    }
  }

  private let entries = Mutex<[Key: [Entry]]>([:])

  /// Returns a lease on an existing connection that the wire can share, or else on a new one. The connection may still
  /// be connecting.
  func lease(_ options: MosquittoClient.Options, for topic: MQTTTopic, _ attempt: Attempt) throws -> Lease {
    let isInbound = attempt.spec.isInbound
    let key = Key(
      owner: ExactString(attempt.wire.key.owner), host: options.host, port: options.port,
      isSecure: topic.broker.isSecure,
      credentials: ["username", "password", "ca"].map { attempt.secret[$0]?.exposed() },
      quality: topic.quality, isInbound: isInbound, willOwner: options.will == nil ? nil : attempt.wire.id)
    let filter = isInbound ? Filter(topic.topic) : nil
    return try entries.withLock { entries in
      if let index = entries[key]?.firstIndex(where: { $0.accepts(filter) }),
        let connection = entries[key]?[index].connection
      {
        let lease = Lease(connection, key, filter)
        entries[key]?[index].leases.append(lease)
        return lease
      }
      var options = options
      // A shared connection may outlive this wire. It gets a random client id, because the broker would close it when
      // the wire connects again with its own id.
      if options.will == nil {
        options.clientID = "aether" + Fingerprint(.integer(.random(in: 0...Int64.max))).text
      }
      let connection = try MQTTConnection(options, name: topic.broker.authority)
      let lease = Lease(connection, key, filter)
      entries[key, default: []].append(Entry(connection: connection, leases: [lease]))
      return lease
    }
  }

  /// Ends a lease, and closes the connection if no other wire uses it.
  func release(_ lease: Lease) async {
    let key = lease.key
    let wasLast = entries.withLock { entries in
      guard let index = entries[key]?.firstIndex(where: { $0.connection === lease.connection }) else { return false }
      entries[key]?[index].leases.removeAll { $0 === lease }
      guard entries[key]?[index].leases.isEmpty == true else { return false }
      entries[key]?.remove(at: index)
      if entries[key]?.isEmpty == true { entries[key] = nil }
      return true
    }
    if wasLast { await lease.connection.close() }
  }
}
