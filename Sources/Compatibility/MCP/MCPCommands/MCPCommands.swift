import Arguments
import Client

/// `aether mcp`
public enum MCPCommands {
  public static let all = CommandSet([
    Command(
      "mcp", "Serve the Model Context Protocol on standard input and output, for AI assistants",
      discussion: """
        The assistant runs this command and gets your permissions on the daemon of your context. In the
        assistant's configuration:
          {"mcpServers": {"aether": {"command": "aether", "args": ["mcp"]}}}
        """,
      options: [.flag("read-only", nil, "Expose only read-only tools")]
    ) { arguments in
      let endpoint = try Endpoint(APIClient(arguments), isReadOnly: arguments.flag("read-only"))
      try await Bridge(endpoint).run()
      return 0
    }
  ])
}
