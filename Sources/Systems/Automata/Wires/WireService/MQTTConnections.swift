import Control
import JSON
import Model
import Mosquitto
import Synchronization
import WireFormats

/// The wires of an owner share connections to a broker, unless they need a will of their own.
final class MQTTConnections: Sendable {
  /// One wire's use of a connection.
  final class Lease: Sendable {
    let connection: MQTTConnection
    fileprivate let key: Key
    /// `nil` for a wire that publishes.
    fileprivate let filter: Filter?

    fileprivate init(_ connection: MQTTConnection, _ key: Key, _ filter: Filter?) {
      self.connection = connection
      self.key = key
      self.filter = filter
    }
  }

  fileprivate struct Filter {
    let text: String
    let pattern: MQTTFilter
    let hasWildcards: Bool

    init(_ text: String) {
      self.text = text
      pattern = MQTTConnection.pattern(text)
      hasWildcards = pattern.hasWildcards
    }
  }

  fileprivate struct Key: Hashable {
    var owner: ExactString
    var host: String
    var port: UInt16
    var isSecure: Bool
    /// User, password and CA.
    var credentials: [[UInt8]?]
    var quality: Int
    /// Some brokers disconnect a client that publishes where it may not, which must not cost the inputs their messages.
    var isInbound: Bool
    /// For a connection with a will.
    var wire: WorkloadID?
  }

  /// By connection.
  private let leases = Mutex<[Key: [[Lease]]]>([:])

  /// The connection may not be open yet.
  func lease(_ options: MosquittoClient.Options, for topic: MQTTTopic, _ attempt: Attempt) throws -> Lease {
    let isInbound = attempt.spec.isInbound
    let key = Key(
      owner: ExactString(attempt.wire.key.owner), host: options.host, port: options.port,
      isSecure: topic.broker.isSecure,
      credentials: ["username", "password", "ca"].map { attempt.secret[$0]?.exposed() },
      quality: topic.quality, isInbound: isInbound, wire: options.will == nil ? nil : attempt.wire.id)
    let filter = isInbound ? Filter(topic.topic) : nil
    // A broker may send a message once for each filter that matches it, and does not say for which.
    func collides(_ other: Lease) -> Bool {
      guard let filter, let others = other.filter, filter.hasWildcards || others.hasWildcards else { return false }
      return filter.pattern.overlaps(others.pattern) && !filter.text.isExactly(others.text)
    }
    return try leases.withLock { leases in
      if let index = leases[key]?.firstIndex(where: { !$0[0].connection.hasEnded && !$0.contains(where: collides) }),
        let connection = leases[key]?[index][0].connection
      {
        let lease = Lease(connection, key, filter)
        leases[key]?[index].append(lease)
        return lease
      }
      var options = options
      // The connection may outlive this wire, whose next one must not displace it.
      if options.will == nil {
        options.clientID = "aether" + Fingerprint(.integer(.random(in: 0...Int64.max))).text
      }
      let lease = Lease(try MQTTConnection(options, name: topic.broker.authority), key, filter)
      leases[key, default: []].append([lease])
      return lease
    }
  }

  /// Closes the connection after its last wire.
  func release(_ lease: Lease) async {
    let wasLast = leases.withLock { leases in
      guard let index = leases[lease.key]?.firstIndex(where: { $0[0].connection === lease.connection }) else {
        return false
      }
      leases[lease.key]?[index].removeAll { $0 === lease }
      guard leases[lease.key]?[index].isEmpty == true else { return false }
      leases[lease.key]?.remove(at: index)
      if leases[lease.key]?.isEmpty == true { leases[lease.key] = nil }
      return true
    }
    if wasLast { await lease.connection.close() }
  }
}
