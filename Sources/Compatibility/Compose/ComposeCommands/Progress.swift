import Arguments
import Client
import Glibc
import JSON
import Synchronization

/// Prints the progress of the commands on standard error. Write errors are ignored, so a command continues if nobody
/// reads its output.
enum Progress {
  private enum Style: String { case tty, plain, json, quiet }

  static let options: [Option] = [
    Option.value(
      "progress", nil, "STYLE", "How to print progress", choices: ["auto", "tty", "plain", "json", "quiet"]),
    .value("ansi", nil, "WHEN", "never: progress has no escape sequences", choices: ["auto", "always", "never"]),
    .flag("no-ansi", nil, "The same as --ansi never"),
  ].map(\.beforeOperands)

  private static let style = Mutex(Style.tty)

  /// Returns a copy of the command that sets the progress style from its arguments before it runs.
  static func configuring(_ command: Command) -> Command {
    guard let run = command.run else { return command }
    var configured = command
    configured.run = { [name = command.name] arguments in
      var chosen = arguments.value("progress").flatMap(Style.init) ?? .tty
      if chosen == .tty, arguments.flag("no-ansi") || arguments.value("ansi") == "never" { chosen = .plain }
      if name == "run", arguments.flag("quiet") { chosen = .quiet }
      style.withLock { [chosen] in $0 = chosen }
      return try await run(arguments)
    }
    return configured
  }

  /// Whether a line of a terminal may be overwritten.
  static var mayRedraw: Bool { style.withLock { $0 == .tty } }
  /// Whether progress is printed as text, so that the output of builds can be mixed with it.
  static var isText: Bool { style.withLock { $0 == .tty || $0 == .plain } }

  static func print(_ line: String) {
    if style.withLock({ $0 != .quiet }) { write(line, level: "info") }
  }

  static func warn(_ line: String) { write(line, level: "warning") }

  private static func write(_ line: String, level: String) {
    let text: String
    if style.withLock({ $0 == .json }) {
      let json: JSON = ["level": .string(level), "text": .string(line)]
      text = json.text()
    } else {
      text = level == "info" ? line : "\(level): \(line)"
    }
    try? Output.write(text + "\n", to: STDERR_FILENO)
  }
}
