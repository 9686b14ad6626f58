import Bytes
import Gateway
import HTTP
import HTTPServer
import JSON
import JSONRPC
import Model

/// The transport "streamable HTTP". It keeps nothing between requests: a session id only scopes cancellation, so none
/// ever expires, or is lost in a restart.
struct Endpoint: Sendable {
  static let path = "/mcp"
  private static let batchCountMax = 16

  let service: MCPService
  let gateway: Gateway

  /// `GET` is answered with 405, which tells clients that there is no stream besides those of their requests.
  var routes: [Route] { [Route(.post, Endpoint.path, post), Route(.delete, Endpoint.path, endSession)] }

  @Sendable private func post(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let (sender, headers) = (try sender(request, context), request.headers)
    try request.requireAccept("application/json")
    guard headers["content-type"]?.lowercased().hasPrefix("application/json") == true else {
      throw APIError(.unsupportedMediaType, "Content-Type must be application/json", field: "Content-Type")
    }
    guard let router = service.router.withLock({ $0 }) else {
      throw APIError(.unavailable, "the daemon is starting or stopping", retryAfterSeconds: 1)
    }
    let isReadOnly = try request.queryFlag("readOnly")
    let server = Server(
      api: API(router, gateway, as: request, context), tools: service.tools.withLock { $0 }, isReadOnly: isReadOnly)
    let document: JSON
    do { document = try await request.document() } catch let error as APIError where error.code == .invalid {
      return refusal(RPCError(.parse, error.message), id: .null)
    }
    let exchange = Exchange(server: server, running: service.running, sender: sender, headers: headers)
    do throws(RPCError) {
      if let batch = document.arrayValue { return try await response(toBatch: batch, exchange) }
      guard let call = try exchange.take(document) else { return HTTPResponse(status: .accepted) }
      return await response(to: call, exchange, mayStream: request.accepts("text/event-stream"))
    } catch { return refusal(error, id: RPCMessage.id(of: document)) }
  }

  private func response(to call: Call, _ exchange: Exchange, mayStream: Bool) async -> HTTPResponse {
    if mayStream, ["tools/call", "subscriptions/listen"].contains(call.method) {
      return ServerEvents.response { events in
        let answer = await exchange.answer(call) { try await events.send($0.json, as: "message") }
        try await events.send(answer.json, as: "message")
      }
    }
    let answer = await exchange.answer(call, notify: nil)
    var response = HTTPResponse.json(answer.json)
    if case .failure(_, let error) = answer {
      if error.code == .unknownMethod, !call.revision.hasHandshake { response.status = .notFound }
    } else if call.method == "initialize" {
      response.headers.set("mcp-session-id", randomName(byteCount: 16))
    }
    return response
  }

  private func response(toBatch batch: [JSON], _ exchange: Exchange) async throws(RPCError) -> HTTPResponse {
    guard try Revision(exchange.headers).hasBatches, (1...Endpoint.batchCountMax).contains(batch.count) else {
      throw RPCError(
        .invalidRequest,
        "a batch has 1 to \(Endpoint.batchCountMax) messages, and revision \(Revision.march2025.rawValue) or older"
      )
    }
    var answers: [JSON] = []
    for message in batch where !Task.isCancelled {
      do {
        if let call = try exchange.take(message) { answers.append(await exchange.answer(call, notify: nil).json) }
      } catch { answers.append(RPCMessage.failure(id: RPCMessage.id(of: message), error).json) }
    }
    return answers.isEmpty ? HTTPResponse(status: .accepted) : .json(JSON.array(answers))
  }

  private func refusal(_ error: RPCError, id: JSON) -> HTTPResponse {
    .json(RPCMessage.failure(id: id, error).json, status: .badRequest)
  }

  @Sendable private func endSession(_ request: HTTPRequest, _ context: HTTPContext) throws -> HTTPResponse {
    let sender = try sender(request, context)
    guard sender.session != nil else { throw APIError.invalid("Mcp-Session-Id", "is missing") }
    service.running.cancel { $0.sender == sender }
    return HTTPResponse()
  }

  private func sender(_ request: HTTPRequest, _ context: HTTPContext) throws(APIError) -> RunningRequests.Sender {
    // A misspelt readOnly must not offer everything.
    try request.checkQuery(["readOnly"])
    if let origin = request.headers["origin"], origin.lowercased() != ProtectedResource.origin(request, context) {
      throw APIError(.forbidden, "web pages of other origins cannot use this server", field: "Origin")
    }
    return .init(account: Array(try context.caller().account.utf8), session: request.headers["mcp-session-id"])
  }
}

/// The messages of one HTTP request.
private struct Exchange: Sendable {
  let server: Server
  let running: RunningRequests
  let sender: RunningRequests.Sender
  let headers: HTTPHeaders

  /// - Returns: `nil` for a message that gets no answer.
  func take(_ json: JSON) throws(RPCError) -> Call? {
    switch try RPCMessage(json: json) {
    case .request(let id, let method, let parameters):
      let revision = try Revision(headers, method: method, parameters: parameters)
      return Call(id: id, method: method, parameters: parameters, revision: revision)
    case .notification(let method, let parameters):
      // Without a handshake a client cancels by closing the response.
      if try Revision(headers).hasHandshake, method == "notifications/cancelled" {
        running.cancel { $0.sender == sender && $0.id == parameters["requestId"] }
      }
      return nil
    case .result, .failure: return nil
    }
  }

  /// A cancelled request is answered, too: clients take a response that just ends for a broken connection.
  func answer(_ call: Call, notify: Server.Notify?) async -> RPCMessage {
    do {
      return .result(
        id: call.id, try await running.run((sender, call.id)) { try await server.result(of: call, notify) })
    } catch {
      return .failure(id: call.id, error as? RPCError ?? RPCError(.internal, APIError(wrapping: error).message))
    }
  }
}

func randomName(byteCount: Int) -> String { Hex.encode((0..<byteCount).map { _ in UInt8.random(in: 0...255) }) }
