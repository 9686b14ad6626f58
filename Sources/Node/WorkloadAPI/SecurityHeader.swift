import GRPC

extension SPIFFE {
  /// The metadata that every call of the Workload API must have, with the value `true`. A program that is tricked into
  /// forwarding a request does not add it (SPIFFE Workload Endpoint, section 3).
  public static let securityHeader = "workload.spiffe.io"

  /// The options with which a client calls the Workload API.
  public static var callOptions: GRPCCallOptions {
    var options = GRPCCallOptions()
    _ = options.metadata.add(securityHeader, "true")
    return options
  }
}
