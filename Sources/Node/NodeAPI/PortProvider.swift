import Net

/// A service whose workloads take the clients of routes even while they have nothing on the node, since a connection
/// wakes them. It tells `NodeRuntime.clients` which of them serve, by uid.
public protocol PortProvider: Sendable {
  /// Returns at once. The connection ends without data if the workload does not wake, or nothing listens on the port.
  ///
  /// - Returns: a socket, which the caller closes; `nil` if the uid is not one of its workloads on this node.
  func connect(toPort port: UInt16, of uid: String, on loop: EventLoop) async throws -> Int32?
}
