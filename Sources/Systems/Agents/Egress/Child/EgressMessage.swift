import Confinement

/// From the daemon to the child that reads what an owner's agents send.
enum EgressMessage: Codable, Sendable {
  /// Answered when the connection has ended.
  ///
  /// - Parameter intercepts: whether the daemon has certificates for it.
  case serve(connection: Int, Descriptor, [EgressRule], intercepts: Bool)
  case end(connection: Int)
  /// The certificate authorities of servers, in PEM.
  case trust([UInt8])
}

/// From the child. The daemon checks each destination against the rules again.
struct EgressQuestion: Codable, Sendable {
  enum Subject: Codable {
    case leaf(destination: String)
    case credential(destination: String)
    case dial(destination: String, isTLS: Bool)
    /// Waits until the node takes a request of this size, before that is read.
    case turn(bytes: UInt32)
    case node(method: String, path: String, content: [UInt8])
    /// The client has left before the node has answered.
    case abandon
    case note(String, isRefused: Bool)
  }

  var connection: Int
  var subject: Subject
}

/// A certificate for one host, and its key, in PEM.
struct Leaf: Codable, Hashable, Sendable {
  var certificate: [UInt8]
  var key: [UInt8]
}

struct NodeAnswer: Codable, Sendable {
  var status: Int
  var content: [UInt8]
}
