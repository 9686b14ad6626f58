import Bytes
import HTTP
import HTTPServer
import Model

/// Browsers cannot set headers of a WebSocket, so clients offer them as subprotocols, together with `aether.v1`.
enum Subprotocols {
  private static let header = "sec-websocket-protocol"
  private static let marker = "aether.v1"

  /// Turns those subprotocols into headers, which removes them from what routes see and pass on.
  @Sendable static func adapt(
    _ request: HTTPRequest, _ context: HTTPContext, _ next: HTTPHandler
  ) async throws -> HTTPResponse {
    guard request.headers.contains(header, token: marker) else { return try await next(request, context) }
    var (request, others) = (request, [Substring]())
    for offer in request.headers.values(of: header).flatMap({ $0.split { $0 == "," || $0 == " " || $0 == "\t" } }) {
      func value(_ name: String) -> String? {
        offer.hasPrefix("aether.\(name).") ? String(offer.dropFirst(name.count + 8)) : nil
      }
      if let token = value("bearer") {
        request.head.headers.set("authorization", "Bearer " + token)
      } else if let proof = value("proof") {
        request.head.headers.set("aether-proof", proof)
      } else if let encoded = value("owner") {
        guard let owner = (try? Base64.decode(encoded, .url)).flatMap({ String(validating: $0, as: UTF8.self) }) else {
          let error = APIError.invalid("aether.owner", "is not valid", accepted: "UTF-8 in Base64url without padding")
          return Failures.response(for: error, requestID: RequestID.make())
        }
        request.head.headers.set("aether-owner", owner == "*" ? owner : PercentCoding.encode(owner))
      } else {
        others.append(offer)
      }
    }
    request.head.headers.set(header, others.joined(separator: ", "))
    var response = try await next(request, context)
    // Browsers close a connection for which none of their offers was chosen.
    if response.status == .switchingProtocols, !response.headers.contains(header) {
      response.headers.set(header, marker)
    }
    return response
  }
}
