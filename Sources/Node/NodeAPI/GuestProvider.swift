import GRPC
import Gateway
import HTTPServer

/// The service that has the machines, for those that talk to their guests. Machines are named by uid.
public protocol GuestProvider: Sendable {
  /// The id of the cell in which its hypervisor runs.
  func jail(ofMachine uid: String) -> String?
  /// The private channel to Aether's guest, whose daemon takes the caller for its administrator.
  func client(ofMachine uid: String) async throws -> GRPCClient
  var sandboxes: any MachineSandboxHost { get }
}

/// A service whose gRPC calls a guest accepts on that channel.
public protocol GuestCallProvider: Sendable {
  /// - Parameter admit: Identifies a client, or returns `nil` to leave that to the gateway.
  func callsOfNode(_ gateway: Gateway, admit: @escaping @Sendable (HTTPPeer) -> Admission?) -> GRPCRouter
}
