import HTTP
import Protobuf

/// The status of a call (github.com/grpc/grpc, doc/statuscodes.md).
public enum GRPCStatusCode: Int32, Sendable, CaseIterable {
  case ok = 0
  case cancelled, unknown, invalidArgument, deadlineExceeded, notFound, alreadyExists, permissionDenied
  case resourceExhausted, failedPrecondition, aborted, outOfRange, unimplemented, `internal`, unavailable, dataLoss
  case unauthenticated
}

/// The error of a failed call. Handlers throw it, clients catch it.
public struct GRPCError: Error, Sendable, Equatable {
  public var code: GRPCStatusCode
  /// For people; sent to the client.
  public var message: String
  /// Machine-readable details, sent as `google.rpc.Status` in `grpc-status-details-bin`.
  public var details: [WellKnown.AnyMessage]
  /// Trailing metadata sent with the status.
  public var metadata: GRPCMetadata

  public init(
    _ code: GRPCStatusCode, _ message: String = "", details: [WellKnown.AnyMessage] = [],
    metadata: GRPCMetadata = GRPCMetadata()
  ) {
    self.code = code
    self.message = message
    self.details = details
    self.metadata = metadata
  }

  /// The error sent to the client for an error thrown by a handler: the text of unknown errors is not disclosed.
  init(thrown error: any Error) {
    switch error {
    case let error as GRPCError: self = error.code == .ok ? GRPCError(.unknown) : error
    case is CancellationError: self.init(.cancelled)
    default: self.init(.unknown, "the handler failed")
    }
  }
}

extension GRPCError: CustomStringConvertible {
  public var description: String { message.isEmpty ? "\(code)" : "\(code): \(message)" }
}

/// The percent-encoding of `grpc-message` (doc/PROTOCOL-HTTP2.md): printable ASCII is unchanged, except `%`.
enum StatusMessage {
  static func encode(_ message: String) -> String {
    guard message.utf8.contains(where: { !isPlain($0) }) else { return message }
    return PercentCoding.encode(message, keeping: isPlain)
  }

  /// Invalid percent-encoding is left unchanged.
  static func decode(_ text: String) -> String { PercentCoding.decodeLeniently(text) }

  private static func isPlain(_ byte: UInt8) -> Bool { byte >= 0x20 && byte <= 0x7E && byte != UInt8(ascii: "%") }
}
