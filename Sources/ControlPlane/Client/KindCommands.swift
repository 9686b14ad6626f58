import Arguments

/// Builds `aether KIND list` and `aether KIND delete`, which run `aether get` and `aether delete` for one kind.
public enum KindCommands {
  /// The options of `aether delete` that apply only to manifest files.
  private static let fileOptions = ["file", "var", "env-file", "with-data"]

  /// Returns the commands `list` and `delete` for the kind with this plural.
  public static func all(_ plural: String) -> [Command] { [list(plural), delete(plural)] }

  public static func list(_ plural: String) -> Command {
    let general = GetCommand.command
    return Command(
      "list", "List \(plural)", aliases: ["ls"], options: general.options, operands: [namesOperand(plural)]
    ) {
      try await run(general, plural, $0)
    }
  }

  public static func delete(_ plural: String, aliases: [String] = []) -> Command {
    let general = ResourceCommands.delete([], keepsUsed: true)
    return Command(
      "delete", "Delete \(plural)", aliases: aliases + ["rm"],
      options: general.options.filter { !fileOptions.contains($0.name) }, operands: [namesOperand(plural)]
    ) { arguments in
      guard arguments.operand("NAME") != nil || arguments.flag("all") || arguments.isGiven("selector") else {
        throw UsageError("nothing to delete: give NAME, --selector or --all", path: arguments.path)
      }
      return try await run(general, plural, arguments)
    }
  }

  /// Returns the command `inspect`, which runs `aether describe` for the kind with this plural.
  public static func inspect(_ plural: String) -> Command {
    let general = ResourceCommands.describe
    let name = Operand("NAME", "name of one of the \(plural)", completion: .dynamic("kind:" + plural))
    return Command("inspect", "Show one of the \(plural) in detail", options: general.options, operands: [name]) {
      try await run(general, plural, $0)
    }
  }

  private static func namesOperand(_ plural: String) -> Operand {
    Operand("NAME", "names of \(plural)", .any, completion: .dynamic("kind:" + plural))
  }

  /// Runs the general command with the kind inserted as its first operand.
  private static func run(_ general: Command, _ plural: String, _ arguments: ParsedArguments) async throws -> Int32 {
    try await general.run?(arguments.replacingOperands([plural] + arguments.allOperands("NAME"), for: general)) ?? 0
  }
}
