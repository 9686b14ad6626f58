import Bytes
import HTTP
import JSON

/// The tools of MCP servers, whose client is the node. They are named `SERVER__TOOL`.
extension Tool {
  private static let route = "/internal/tools"
  private static let answerBytesMax = 4 << 20
  /// The node has the timeouts; this is for a node that has gone.
  private static let patience = Duration.seconds(1800)

  /// All that the model can call now. A server that has failed is represented by a tool that says why.
  static func offered(to agent: Agent) throws -> [Tool] {
    let (own, servers) = (enabled(by: agent.configuration), agent.configuration.tools["servers"].words)
    guard !servers.isEmpty else { return own }
    let list: JSON
    do { list = try ask(.none, for: agent) } catch  where error as? Failure != .cancelled {
      return own + servers.map { unavailable($0, "the node does not answer: \(error)") }
    }
    return own
      + list["items"].items.map { served($0["name"].text, $0["description"].text, schema: $0["inputSchema"] ?? [:]) }
      + list["servers"].items.compactMap { server in
        server["error"]?.stringValue.map { unavailable(server["name"].text, $0) }
      }
  }

  /// Whether there is such a tool, only the node knows.
  static func served(named name: String, by configuration: Configuration) -> Tool? {
    configuration.tools["servers"].words.contains { name.hasPrefix($0 + "__") } ? served(name, "", schema: [:]) : nil
  }

  private static func unavailable(_ server: String, _ reason: String) -> Tool {
    served(
      server + "__unavailable", "The tools of the MCP server \(server) cannot be used now: \(reason.prefix(900))",
      schema: ["type": "object", "properties": [:]])
  }

  private static func served(_ name: String, _ summary: String, schema: JSON) -> Tool {
    Tool(name, summary, schema: schema) { call in
      let result = try askNode(about: name, call)
      var text = result["text"].text
      for image in call.agent.configuration.usesProvider ? result["images"].items : [] {
        // Of one in another format, the note says that it is not shown.
        guard (try? call.show(Base64.decode(image["data"].text))) != nil else { continue }
        text.replace(image["note"].text, with: "[image]", maxReplacements: 1)
      }
      return text
    }
  }

  /// Returns when a swarm has approved the call, if one has to. The node carries out those of served tools.
  @discardableResult
  static func askNode(about name: String, _ call: Call) throws -> JSON {
    var told: String?
    while true {
      let result: JSON
      do {
        result = try ask(["name": .string(name), "arguments": call.arguments], for: call.agent)
      } catch  where !(error is Failure) { throw Failure("the node has stopped answering during this call") }
      if result["isError"] == true { throw Failure(result["text"].text) }
      if result["pending"] != true { return result }
      if let notice = result["notice"]?.stringValue, notice != told {
        told = notice
        try call.agent.add(["type": "notice", "text": .string(notice)])
      }
    }
  }

  /// A cancellation closes the connection, which the node passes on to the server.
  private static func ask(_ call: JSON?, for agent: Agent) throws -> JSON {
    let response = try Incoming(
      call == nil ? .get : .post, route, body: call?.bytes() ?? [], to: agent.configuration.proxy, patience: patience,
      cancel: agent.cancel)
    guard response.status.isSuccess else { throw Failure(response.reason()) }
    return try JSON.parse(response.collect(upTo: answerBytesMax))
  }
}
