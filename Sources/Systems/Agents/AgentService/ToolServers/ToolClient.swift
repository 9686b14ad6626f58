import Bytes
import HTTP
import JSON
import JSONRPC
import Model
import Version

/// The client's side of MCP, as far as it is about tools.
actor ToolClient {
  /// Those that begin with `initialize`, newest first.
  private static let sessionVersions = ["2025-11-25", "2025-06-18", "2025-03-26", "2024-11-05"]
  /// Each of its requests says who asks.
  private static let statelessVersion = "2026-07-28"
  private static let identity: JSON = ["name": "aether", "version": .string(Version.current)]
  private static let pagesMax = 100

  nonisolated let transport: any ToolTransport
  nonisolated let log: ToolServerLog
  private var version: String?
  private var lastID: Int64 = 0

  init(_ transport: any ToolTransport, log: ToolServerLog) { (self.transport, self.log) = (transport, log) }

  /// The handshake comes first, since older servers end at a method that they do not know.
  func open() async throws {
    try await transport.open()
    let result: JSON
    do {
      result = try await request(
        "initialize",
        ["protocolVersion": .string(Self.sessionVersions[0]), "capabilities": [:], "clientInfo": Self.identity])
    } catch let refusal as RPCError {
      version = Self.statelessVersion
      guard
        (try? await request("server/discover", [:]))?["supportedVersions"].words.contains(Self.statelessVersion) == true
      else { throw APIError(.unavailable, "it refused to initialize: \(refusal)") }
      return
    }
    let offered = result["protocolVersion"].text
    guard Self.sessionVersions.contains(offered) else {
      throw APIError(
        .unavailable,
        "it speaks the revision \"\(offered.printable(20))\" of MCP; accepted: "
          + ([Self.statelessVersion] + Self.sessionVersions).joined(separator: ", "))
    }
    version = offered
    try await transport.notify("notifications/initialized", [:], headers: ["mcp-protocol-version": offered])
  }

  func tools(of spec: ToolServerSpec) async throws -> ToolList {
    var (list, cursors, share) = (ToolList(version: version ?? ""), [String](), WorkShare())
    var firstName: JSON?
    for _ in 0..<Self.pagesMax {
      // An empty cursor is valid, but some servers mark their last page with it. They refuse it, or begin again.
      let mayBePastEnd = cursors.last == ""
      let page: JSON
      do {
        page = try await request("tools/list", JSON.object([:]).with(["cursor": cursors.last.map(JSON.string)]))
      } catch is RPCError where mayBePastEnd { break }
      let name = page["tools"].items.first?["name"]
      if mayBePastEnd, name == firstName { break }
      firstName = firstName ?? name
      for tool in page["tools"].items {
        let begin = ContinuousClock.now
        list.add(tool, of: spec, hiding: log.hide)
        try await share.pause(since: begin)
      }
      guard let next = page["nextCursor"]?.stringValue, next.utf8.count <= 16 << 10, !cursors.contains(next) else {
        break
      }
      cursors.append(next)
    }
    list.noteMissing(of: spec)
    return list
  }

  /// - Returns: the result, as the server has sent it.
  func call(_ tool: ServedTool, _ arguments: JSON) async throws -> JSON {
    var (parameters, headers) = (["name": .string(tool.ownName), "arguments": arguments] as JSON, HTTPHeaders())
    if version == Self.statelessVersion {
      headers.add("mcp-name", Self.headerValue(tool.ownName))
      Self.mirror(arguments, tool.schema, into: &headers)
    }
    // The caller's timeout bounds this.
    while true {
      let result = try await request("tools/call", parameters, headers)
      guard result["resultType"] == "input_required" else { return result }
      guard result["inputRequests"]?.objectValue?.isEmpty != false else {
        throw APIError(.unavailable, "the tool asks for input from a user or a model, which agents do not support")
      }
      parameters = parameters.with(["requestState": result["requestState"]])
      try await Task.sleep(for: .milliseconds(100))
    }
  }

  private func request(_ method: String, _ parameters: JSON, _ headers: HTTPHeaders = [:]) async throws -> JSON {
    lastID += 1
    var (id, parameters, common) = (lastID, parameters, HTTPHeaders())
    if let version { common.add("mcp-protocol-version", version) }
    var headers = HTTPHeaders(headers.map { ($0.name, $0.value) } + common.map { ($0.name, $0.value) })
    if version == Self.statelessVersion {
      headers.add("mcp-method", method)
      parameters = parameters.with([
        "_meta": [
          "io.modelcontextprotocol/protocolVersion": .string(Self.statelessVersion),
          "io.modelcontextprotocol/clientInfo": Self.identity, "io.modelcontextprotocol/clientCapabilities": [:],
        ]
      ])
    }
    do { return try await transport.request(id, method, parameters, headers: headers) } catch  where Task.isCancelled {
      // Without a session, the end of an HTTP request says it.
      if method == "tools/call", version != Self.statelessVersion || transport is StdioTransport {
        Task { [transport, id, common] in
          try await within(.seconds(10)) {
            try await transport.notify("notifications/cancelled", ["requestId": .integer(id)], headers: common)
          }
        }
      }
      throw CancellationError()
    }
  }

  /// A schema may want arguments repeated as headers, for routing.
  private static func mirror(_ arguments: JSON, _ schema: JSON, into headers: inout HTTPHeaders) {
    for property in schema["properties"]?.objectValue?.members ?? [] {
      guard let value = arguments[property.name], !value.isNull else { continue }
      if value.objectValue != nil {
        mirror(value, property.value, into: &headers)
      } else if let name = property.value["x-mcp-header"]?.stringValue {
        headers.add("mcp-param-" + name.lowercased(), headerValue(value.stringValue ?? value.text()))
      }
    }
  }

  private static func headerValue(_ text: String) -> String {
    text.utf8.allSatisfy { (33..<127).contains($0) } && !text.hasPrefix("=?")
      ? text : "=?base64?\(Base64.encode(Array(text.utf8)))?="
  }
}
