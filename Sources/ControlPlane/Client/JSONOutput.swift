import Arguments
import JSON
import YAML

extension Option {
  /// The option `-o json`, which every command that prints information has.
  public static let json = Option.value(
    "output", "o", "FORMAT", "Output format; text and table are the same", default: "text",
    choices: ["text", "table", "json"])

  /// The option `-o json` for commands that always print JSON, so that scripts can pass it to any command.
  public static let alwaysJSON = Option.value("output", "o", "FORMAT", "Output format", choices: ["json"])
}

extension ParsedArguments {
  public var wantsJSON: Bool { value("output") == "json" }
}

extension Output {
  /// Prints `json` if `--output` asks for JSON or YAML, and `text` otherwise.
  public static func write(
    _ json: JSON, _ arguments: ParsedArguments, or text: @autoclosure () throws -> String
  ) throws {
    switch arguments.value("output") {
    case "json": try write(json.text(.pretty) + "\n")
    case "yaml": try write(YAML.text(json))
    default: try write(try text())
    }
  }
}
