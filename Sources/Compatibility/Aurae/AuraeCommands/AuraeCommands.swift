import Arguments
import Client

/// The `aether aurae` commands.
public enum AuraeCommands {
  public static let all = CommandSet([Command("aurae", "Use Aurae's API", subcommands: [script])])

  private static let script = Command(
    "script", "Run an AuraeScript program",
    discussion: """
      The script runs on Deno, without access to files, the network or the environment. It connects as
      ~/.aurae/config says, not through a context. The exit status is the script's.
      Called through a link named auraescript, `aether` runs this command.
      example:
        aether pki issue nova --aurae --to ~/.aurae
        aether aurae script cells.ts
      """,
    operands: [Operand("FILE", "TypeScript or JavaScript; the words after it are its Deno.args", completion: .files)],
    runsCommand: true
  ) { arguments in
    for name in ["context", "server", "ca", "owner"] where arguments.isGiven(name) {
      throw UsageError(
        "--\(name) does not apply to scripts; they use ~/.aurae/config, or the options of createClient",
        path: arguments.path)
    }
    return try await Deno.run(arguments.operand("FILE") ?? "", arguments: arguments.rest)
  }
}
