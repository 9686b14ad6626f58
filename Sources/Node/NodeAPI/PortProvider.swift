import Net

/// A service whose workloads accept the clients of routes even while nothing of them runs on the node, since a
/// connection wakes them. The service reports to `NodeRuntime.clients` which of them can serve, by UID.
public protocol PortProvider: Sendable {
  /// Opens a connection to a port of a workload without waiting for it to wake. The connection ends without data if the
  /// workload does not wake, or if nothing listens on the port.
  ///
  /// - Returns: A socket that the caller must close, or `nil` if the UID is not one of the service's workloads on this
  ///   node.
  func connect(toPort port: UInt16, of uid: String, on loop: EventLoop) async throws -> Int32?
}
