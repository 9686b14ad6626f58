import BenchReport
import Glibc
import HTTPClient
import HTTPServer
import JSON
import JSONRPC
import Net
import System
import WebSocket

/// What other systems' protocols add to the daemon's own. Agents are in cells, whose times are not those of an emulator,
/// and connections stay open.
extension AgentBench {
  private typealias Way = (name: String, run: () async throws -> [Double])

  /// They take turns. The first one is the peer of the others.
  private mutating func compare(_ subject: String, rounds: Int, _ ways: [Way]) async throws {
    var times = ways.map { _ in [Double]() }
    for way in ways { _ = try await way.run() }
    for _ in 0..<rounds { for (index, way) in ways.enumerated() { times[index] += try await way.run() } }
    for (way, ours) in zip(ways, times).dropFirst() {
      guard !ours.isEmpty else { throw Command.Failure(description: "\(way.name) has given no \(subject)") }
      report.add(
        "\(subject): \(way.name)", unit: "ms", ours: Samples(ours), peer: Samples(times[0]), peerName: ways[0].name)
    }
  }

  /// - Parameter body: gives the answer, which must have what the command prints, as text or in Base64.
  private func timed(_ name: String, _ body: @escaping () async throws -> String) -> Way {
    (
      name,
      {
        let watch = Stopwatch()
        let (answer, milliseconds) = (try await body(), watch.seconds * 1000)
        guard answer.contains("424242") || answer.contains("NDI0MjQy") else {
          throw Command.Failure(description: answer)
        }
        return [milliseconds]
      }
    )
  }

  mutating func commandsByProtocol() async throws {
    let (user, line) = (user, "echo $((424241 + 1))")
    let sandbox = try JSON.parse(await user.send("POST", "/e2b/sandboxes", #"{"templateID": "base", "timeout": 3600}"#))
    let name = sandbox["sandboxID"].text
    let start = (["process": ["cmd": "/bin/sh", "args": ["-c", .string(line)]], "stdin": false] as JSON).bytes()
    var e2b = user.request("POST", "/e2b/envd/process.Process/Start")
    e2b.headers = [
      "content-type": "application/connect+json", "e2b-sandbox-id": name,
      "x-access-token": sandbox["envdAccessToken"].text,
    ]
    e2b.body = .bytes([0, 0, 0, 0, UInt8(start.count)] + start)
    let call: JSON = ["name": "run", "arguments": ["kind": "agent", "name": .string(name), "command": .string(line)]]
    let mcp = try StandardStreams(daemon.aether + ["mcp"])
    try mcp.call(
      "initialize",
      ["protocolVersion": "2025-11-25", "capabilities": [:], "clientInfo": ["name": "a", "version": "1"]])
    let exec = "/v1/agents/\(name)/exec?command=/bin/sh&command=-c&command=echo+$((424241+%2B+1))"
    try await compare(
      "a command", rounds: 200,
      [
        timed("exec") { try await user.send("POST", exec, "") },
        timed("E2B") { [daemon] in try await daemon.client.fetch(e2b).text },
        timed("MCP over HTTP") {
          try await user.send(
            "POST", "/mcp", RPCMessage.request(id: 1, method: "tools/call", parameters: call).json.text())
        },
        timed("MCP over standard streams") { try mcp.call("tools/call", call).text() },
      ])

    try await declare("turns", ["isolation": "cell"])
    try await compare(
      "a turn that runs a command", rounds: 100,
      chats(with: "turns", "run " + line).map { way in
        timed(way.name) {
          var answer = ""
          try await way.talk { answer += $0 }
          return answer
        }
      })
    try await delete([name, "turns"])
  }

  /// The model's tokens are the times at which it has sent them.
  mutating func tokensByProtocol() async throws {
    let handler = HTTPHandler { request, _ in
      _ = try await request.body.collect(upTo: 1 << 20)
      return HTTPResponse(
        headers: ["content-type": "text/event-stream"],
        body: .stream(length: nil) { writer in
          for _ in 0..<100 {
            try await Task.sleep(for: .milliseconds(5))
            try await writer.write(#"data: {"choices":[{"delta":{"content":"<\#(SystemClock.monotonic)>"}}]}"# + "\n\n")
          }
          try await writer.write(#"data: {"choices":[{"delta":{},"finish_reason":"stop"}]}"# + "\n\ndata: [DONE]\n\n")
        })
    }
    let model = try HTTPServer.bind(
      .loopback(port: .random(in: 10_000..<20_000)), group: EventLoopGroup(count: 1), handler: handler
    ).address
    try await declare(
      "tokens",
      [
        "isolation": "cell",
        "model": ["provider": "openai", "name": "m", "url": .string("http://\(model)"), "private": true],
      ])
    try await compare(
      "a token from model to client", rounds: 5,
      chats(with: "tokens", "go").map { way in
        (
          way.name,
          {
            var delays: [Int64: Double] = [:]
            try await way.talk { text in
              let now = SystemClock.monotonic
              // The last events of a response repeat its text.
              for case let sent? in text.split(whereSeparator: { $0 == "<" || $0 == ">" }).map({ Int64($0) })
              where delays[sent] == nil {
                delays[sent] = Double(now - sent) / 1e6
              }
            }
            return Array(delays.values)
          }
        )
      })
    try await delete(["tokens"])
  }

  /// Each runs one turn, and passes on what it receives.
  private func chats(with agent: String, _ text: String) async throws
    -> [(name: String, talk: ((String) -> Void) async throws -> Void)]
  {
    let (chat, editor) = (
      try await socket("/v1/agents/\(agent)/chat"), try StandardStreams(daemon.aether + ["agent", "acp", agent])
    )
    try editor.call("initialize", ["protocolVersion": 1])
    let session = try editor.call("session/new", ["cwd": "/", "mcpServers": []])["sessionId"] ?? ""
    func stream(_ route: String, _ body: JSON) -> ((String) -> Void) async throws -> Void {
      let request = user.request(
        "POST", "/v1/agents/\(agent)/openai/\(route)", body.with(["model": "m", "stream": true]).text())
      return { [daemon] take in
        for try await piece in try await daemon.client.send(request).body {
          take(String(decoding: piece, as: UTF8.self))
        }
      }
    }
    return [
      (
        "chat",
        { take in
          try await chat.send((["type": "prompt", "request_id": "1", "prompt": .string(text)] as JSON).text())
          while case .text(let event) = try await chat.receive(), !event.contains("turn_complete") { take(event) }
        }
      ),
      (
        "OpenAI's chat completions",
        stream("chat/completions", ["messages": [["role": "user", "content": .string(text)]]])
      ),
      ("OpenAI's responses", stream("responses", ["input": .string(text)])),
      (
        "ACP",
        { take in
          try editor.call(
            "session/prompt", ["sessionId": session, "prompt": [["type": "text", "text": .string(text)]]], take)
        }
      ),
    ]
  }
}

/// A program that speaks JSON-RPC on its standard streams.
private final class StandardStreams {
  private let program: RunningCommand
  private let socket: FileDescriptor
  private var unread: [UInt8] = []

  init(_ arguments: [String]) throws {
    var ends: [Int32] = [-1, -1]
    guard socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends) == 0 else {
      throw SystemError("socketpair", errno: errno)
    }
    defer { close(ends[1]) }
    program = try Command(arguments).start(on: ends[1])
    socket = FileDescriptor(owning: ends[0])
  }

  deinit { program.stop() }

  /// - Parameter take: gets the lines before the result.
  @discardableResult
  func call(_ method: String, _ parameters: JSON, _ take: (String) -> Void = { _ in }) throws -> JSON {
    try socket.writeAll(RPCMessage.request(id: 1, method: method, parameters: parameters).line)
    var buffer = [UInt8](repeating: 0, count: 16_384)
    while true {
      while let end = unread.firstIndex(of: 10) {
        let line = Array(unread[..<end])
        unread.removeSubrange(...end)
        switch try? RPCMessage(line) {
        case .result(_, let result): return result
        case .failure(_, let error): throw error
        default: take(String(decoding: line, as: UTF8.self))
        }
      }
      let count = read(socket.raw, &buffer, buffer.count)
      guard count > 0 else { throw Command.Failure(description: "the program has ended during \(method)") }
      unread += buffer[..<count]
    }
  }
}
