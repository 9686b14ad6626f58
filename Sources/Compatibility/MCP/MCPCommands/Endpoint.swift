import Bytes
import Client
import HTTPClient
import JSON
import JSONRPC
import Model

/// The daemon's `/mcp`. Its errors are messages of the protocol, which ``APIClient`` would not pass on.
struct Endpoint: Sendable {
  /// How long a request waits for a daemon that restarts.
  private static let patience = Duration.seconds(10)

  private let client: APIClient
  private let http: HTTPClient
  private let url: String

  init(_ client: APIClient, isReadOnly: Bool) throws {
    let context = client.context
    self.client = client
    http = try client.http()
    url = context.baseURL + (isReadOnly ? "/mcp?readOnly=true" : "/mcp")
  }

  /// Sends a message, and passes on those of the response as they arrive.
  ///
  /// - Parameter revision: what `initialize` has agreed on.
  func post(_ message: JSON, revision: String?, _ take: (JSON) async -> Void) async throws {
    let response = try await send(message, revision: revision)
    guard response.headers["content-type"]?.hasPrefix("text/event-stream") == true else {
      let content = try await response.body.collect(sizeMax: 256 << 20)
      if response.status == 202 { return }
      guard let answer = try? JSON.parse(content, limits: JSONLimits(depthMax: 128, sizeMax: 256 << 20)),
        answer["jsonrpc"] != .none || answer.arrayValue != nil
      else {
        throw APIError(.unimplemented, "\(url) responded with status \(response.status), and not as an MCP server")
      }
      return await take(answer)
    }
    var lines = LineSplitter(bytesMax: 16 << 20)
    for try await piece in response.body {
      for line in lines.add(piece) where line.starts(with: "data:".utf8) {
        await take(try JSON.parse(Array(line.dropFirst(5))))
      }
    }
  }

  private func send(_ message: JSON, revision: String?) async throws -> HTTPClient.Response {
    var headers: HTTPClient.Headers = [
      "content-type": "application/json", "accept": "application/json, text/event-stream",
    ]
    let parameters = message["params"]
    let values = [
      "mcp-protocol-version": parameters?["_meta"]?["io.modelcontextprotocol/protocolVersion"]?.stringValue ?? revision,
      "mcp-method": message["method"]?.stringValue,
      "mcp-name": parameters?[message["method"] == "resources/read" ? "uri" : "name"]?.stringValue,
    ]
    for case (let name, let value?) in values {
      let isPlain = !value.isEmpty && value.utf8.allSatisfy { (0x21...0x7E).contains($0) } && !value.hasPrefix("=?")
      headers.add(name, isPlain ? value : "=?base64?\(Base64.encode(Array(value.utf8)))?=")
    }
    if let token = try await client.validToken() { headers.add("authorization", "Bearer \(token)") }
    if let owner = client.owner { headers.add("aether-owner", owner) }
    let request = HTTPClient.Request("POST", url, headers: headers, body: .bytes(message.bytes()))
    let deadline = ContinuousClock.now + Endpoint.patience
    while true {
      // Only what the daemon has not begun to carry out is sent again.
      do {
        let response = try await http.send(request)
        if response.status != 503 || .now > deadline { return response }
      } catch  where error.kind == .connectionLost {
        throw error
      } catch {
        if ![.connectionRefused, .connectionFailed].contains(error.kind) || .now > deadline {
          // A plain request reports what is wrong, and what helps.
          _ = try await client.call("GET", "/v1/version")
          throw error
        }
      }
      try await Task.sleep(for: .milliseconds(200))
    }
  }
}
