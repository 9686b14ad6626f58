import Model
import Net

/// The service that serves the SPIFFE Workload API.
///
/// Each workload gets a socket of its own, and whoever reaches that socket has the workload's identity. A *holder* is
/// the id of the cell, machine or sandbox that gets the socket. Sockets stay open across restarts of the daemon.
public protocol WorkloadSocketProvider: Sendable {
  /// Serves the identity of a resource to a holder, unless it does so already.
  ///
  /// - Returns: The directory of the node that has the socket.
  @discardableResult
  func openSocket(for holder: String, as resource: ResourceKey, uid: String) throws -> String
  /// Returns the directory with a holder's socket, or `nil` if the holder has none.
  func socketDirectory(of holder: String) -> String?
  /// Connects to a holder's socket on behalf of a holder that cannot mount it, such as a machine.
  func connect(toSocketOf holder: String, on loop: EventLoop) async throws -> ByteStream
  /// Removes a holder's socket and ends its connections. It does nothing if the holder has none.
  func closeSocket(of holder: String)
}
