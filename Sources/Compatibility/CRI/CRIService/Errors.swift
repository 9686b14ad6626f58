import GRPC
import Images
import Node

extension GRPCError {
  static func invalid(_ field: String, _ message: String) -> GRPCError {
    GRPCError(.invalidArgument, "\(field): \(message)")
  }

  /// The caller is the node's root, and may know every reason.
  init(_ error: any Error) {
    switch error {
    case let error as GRPCError: self = error
    case let error as NodeError:
      switch error {
      case .invalid: self.init(.invalidArgument, error.description)
      case .failed, .supervisor: self.init(.unknown, error.description)
      default: self.init(.failedPrecondition, error.description)
      }
    case let error as ImageError:
      // Not UNAVAILABLE: a kubelet would take that for a fault of the runtime.
      let codes: [(ImageError.Kind, GRPCStatusCode)] = [
        (.invalidName, .invalidArgument), (.notFound, .notFound), (.unauthorized, .unauthenticated),
        (.cancelled, .cancelled),
      ]
      self.init(codes.first { $0.0 == error.kind }?.1 ?? .unknown, error.message)
    default: self.init(.unknown, "\(error)")
    }
  }
}
