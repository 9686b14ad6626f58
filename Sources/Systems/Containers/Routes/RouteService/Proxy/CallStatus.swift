import GRPC
import HTTP
import HTTPServer

extension HTTPRequestHead {
  /// Whether this is a gRPC call. gRPC-Web does not count, because it is ordinary HTTP.
  var isGRPC: Bool {
    guard version == .http2, let type = headers["content-type"] else { return false }
    return type.prefix { $0 != "+" && $0 != ";" } == "application/grpc"
  }
}

extension HTTPFailure {
  /// Translates an auth service's refusal for a gRPC client, which can neither follow a redirect nor show a login page.
  init(refusingCallFor answer: HTTPStatus) {
    let status: HTTPStatus
    if answer.code >= 500 {
      status = .badGateway
    } else if answer == .forbidden {
      status = .forbidden
    } else {
      status = .unauthorized
    }
    self.init(status, "the auth service answered \(answer.code)")
  }

  /// The trailers that end a gRPC call with this failure. A gRPC client would drop the message of an HTTP error.
  var callStatus: HTTPHeaders {
    let code: GRPCStatusCode =
      switch status {
      case .badRequest: .internal
      case .unauthorized: .unauthenticated
      case .forbidden: .permissionDenied
      case .notFound: .unimplemented
      case .tooManyRequests, .badGateway, .serviceUnavailable: .unavailable
      case .requestTimeout, .gatewayTimeout: .deadlineExceeded
      default: .unknown
      }
    return ["grpc-status": String(code.rawValue), "grpc-message": PercentCoding.encode(message)]
  }
}

extension HTTPServerConfiguration {
  /// Makes the server report failures of gRPC calls as a gRPC status instead of an HTTP error.
  mutating func answerFailedCallsWithStatus() {
    renderFailure = { [plain = renderFailure] failure, request in
      guard request?.isGRPC == true else { return plain(failure, request) }
      var headers = failure.callStatus
      headers.add("content-type", "application/grpc")
      return HTTPResponse(status: .ok, headers: headers)
    }
  }
}
