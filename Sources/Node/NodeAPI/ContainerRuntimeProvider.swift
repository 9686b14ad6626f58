import GRPC

/// The service that has the container runtime interface of Kubernetes, for others that serve it on their listeners.
public protocol ContainerRuntimeProvider: Sendable {
  /// Whoever may call them is root on the node.
  var runtimeServices: [any GRPCService] { get }
}
