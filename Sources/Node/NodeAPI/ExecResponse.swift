import Bytes
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Node
import WebSocket

extension ExecConnection {
  /// Answers a request to run a command: `POST` with the output, `GET` with a WebSocket.
  ///
  /// - Parameter run: returns the content of the last message. A `GET` that is not an upgrade never gets there.
  public static func response(
    to request: HTTPRequest, _ run: @escaping @Sendable (any ExecClient) async throws -> JSON
  ) async throws -> HTTPResponse {
    guard request.method == .post else {
      return try WebSocketUpgrade.response(to: request, configuration: configuration) { socket in
        try await socket.send(.exit, try await run(socket).bytes())
      }
    }
    try request.requireAccept("text/plain", "application/x-ndjson")
    let isJSON = !request.accepts("text/plain")
    // Reading asks the client for its content, which is too late once the response has begun (RFC 9110 section 10.1.1).
    let first = request.headers.contains("expect") ? try await request.body.first { _ in true } : nil
    return HTTPResponse(
      headers: [
        "content-type": isJSON ? "application/x-ndjson" : "text/plain; charset=utf-8",
        "x-content-type-options": "nosniff",
      ],
      body: .stream(length: nil) { writer in
        let client = PostingClient(input: (first ?? [], request.body), writer: writer, isJSON: isJSON)
        defer { client.leave() }
        // In a task of its own: a cancelled one could not end the command any more.
        let work = Task { try await run(client) }
        try await client.finish(
          try await withTaskCancellationHandler {
            try await work.value
          } onCancel: {
            client.leave()
          })
      })
  }
}

/// The content of the request is the command's input, and that of the response its output.
private struct PostingClient: ExecClient {
  let input: (first: [UInt8], rest: HTTPRequestBody)
  let writer: HTTPBodyWriter
  let isJSON: Bool
  /// Has no elements, and ends when the client leaves.
  private let presence = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(0))

  init(input: ([UInt8], HTTPRequestBody), writer: HTTPBodyWriter, isJSON: Bool) {
    (self.input, self.writer, self.isJSON) = (input, writer, isJSON)
  }

  func leave() { presence.continuation.finish() }

  /// With all that it has started: SIGTERM would end only a shell, and leave what that waits for.
  func end(_ session: any CommandSession) async {
    // Fails when the cell is gone.
    try? await session.kill()
  }

  func requirePresence() throws {
    if case .terminated = presence.continuation.yield() { throw CancellationError() }
  }

  func forwardInput(to session: any CommandSession) async throws {
    var isTaken = true
    func write(_ piece: [UInt8]) async {
      // Content of a request within this process comes in one piece, which may be too long for one message.
      for start in stride(from: 0, to: piece.count, by: 64 << 10) where isTaken {
        // A command need not read its input.
        do { try await session.write(Array(piece[start...].prefix(64 << 10))) } catch { isTaken = false }
      }
    }
    await write(input.first)
    for try await piece in input.rest { await write(piece) }
    await session.closeInput()
    for await _ in presence.stream {}
  }

  func send(_ channel: ExecChannel, _ bytes: [UInt8]) async throws {
    guard channel == .stdout || channel == .stderr else { return try requirePresence() }
    guard isJSON else { return try await writer.write(bytes) }
    let line: JSON = [channel == .stdout ? "stdout" : "stderr": .string(Base64.encode(bytes))]
    try await writer.write(line.bytes() + [10])
  }

  func finish(_ exit: JSON) async throws {
    if isJSON { return try await writer.write(exit.bytes() + [10]) }
    guard exit["code"] != 0 else { return }
    let ending = exit["code"].map { "exit code \($0.text())" } ?? "signal \(exit["signal"].whole)"
    try await writer.write("aether: \(APIError(envelope: exit)?.message ?? exit["message"]?.stringValue ?? ending)\n")
  }
}
