import Arguments
import Client

/// `aether mcp`
public enum MCPCommands {
  public static let all = CommandSet([
    Command(
      "mcp", "Serve the Model Context Protocol on standard input and output, for assistants",
      discussion: """
        An assistant starts this command, and then has your rights on the daemon of your context. In its configuration:
          {"mcpServers": {"aether": {"command": "aether", "args": ["mcp"]}}}
        """,
      options: [.flag("read-only", nil, "Offer only the tools that change nothing")]
    ) { arguments in
      let endpoint = try Endpoint(APIClient(arguments), isReadOnly: arguments.flag("read-only"))
      try await Bridge(endpoint).run()
      return 0
    }
  ])
}
