import AetherCommands
import Arguments
import Testing

/// What all commands have in common.
@Suite struct ConsistencyTests {
  /// Commands of these names only confirm what they have done, write a file, or pass on a program's input and output.
  private static let withoutJSON: Set<String> = [
    "acp", "add", "api", "assemble", "compile", "completion", "cordon", "cp", "create", "decompile", "delete",
    "delta", "demo", "disconnect", "down", "drain", "emulate", "enrol", "exec", "export", "flash", "graph",
    "hibernate", "init", "join", "keygen", "label", "leave", "login", "mcp", "new", "pack", "pause", "port-forward",
    "press", "purge", "rejoin", "remove", "resize", "restart", "restore", "resume", "revoke", "role",
    "rollback", "rotate", "run", "screen", "screenshot", "send", "set", "sign", "snapshot", "spawn", "ssh",
    "start", "stop", "suspect", "taint", "template", "uncordon", "undo", "up", "update", "use", "wait", "wake",
    // Where others of the same name print information.
    "backup verify", "compose build", "compose pull", "device simulate", "machine console",
    "compose kill", "compose rm", "compose scale", "compose watch", "volume backup", "agent e2b-build",
    "device image", "aurae script", "volume prune", "network prune",
  ]

  private static func commands(of parent: Command, _ path: [String] = []) -> [(path: String, command: Command)] {
    parent.subcommands.filter { !$0.isHidden }.flatMap { command in
      let path = path + [command.name]
      return (command.run == nil ? [] : [(path.joined(separator: " "), command)]) + commands(of: command, path)
    }
  }

  private let all = commands(of: Program.root)

  @Test func informationIsAvailableAsJSON() {
    let lacking = all.filter { path, command in
      let hasJSON = command.options.contains {
        $0.short == "o" && ($0.choices.contains("json") || $0.summary.contains("json"))
      }
      return !hasJSON && Self.withoutJSON.isDisjoint(with: [path, command.name])
    }
    #expect(lacking.map(\.path) == [], "add Option.json, or an exemption")
  }

  @Test func helpListsEveryCommandInAGroup() {
    #expect(Program.root.subcommands.filter { !$0.isHidden && $0.group.isEmpty }.map(\.name) == [])
  }

  @Test func aPartOfTheProgramHasTheSameCommands() throws {
    for name in Program.root.subcommands.map(\.name) {
      guard case .help(let whole) = try Program.root.parse([name, "--help"]),
        case .help(let part) = try Program.root(for: name).parse([name, "--help"])
      else { throw UsageError("no help", path: [name]) }
      #expect(part == whole)
    }
  }

  @Test func flagsHaveOneSpelling() {
    for (path, command) in all {
      for option in command.options {
        #expect(option.name != "cpus", "\(path)")
        if option.name == "cpu" { #expect(option.aliases == ["cpus"], "\(path)") }
        if option.name == "ttl" { #expect(option.aliases == ["for"], "\(path)") }
      }
    }
  }
}
