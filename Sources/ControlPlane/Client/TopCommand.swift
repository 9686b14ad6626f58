import Arguments
import CommonSchema
import Glibc
import JSON
import Model

/// `aether top`
public enum TopCommand {
  public static let top = Command(
    "top", "Show CPU and memory by workload, live",
    options: [
      .value("interval", nil, "TIME", "Refresh interval", default: "2s"),
      .flag("once", nil, "Print once and exit; the default when the output is not a terminal"),
      .value("output", "o", "FORMAT", "Output format", default: "table", choices: ["table", "json"]),
    ]
  ) { arguments in
    try await run(arguments) { _ in true }
  }

  /// - Parameter isShown: asked for each item of `/v1/stats`.
  public static func run(_ arguments: ParsedArguments, isShown: (V1.StatsList.Item) -> Bool) async throws -> Int32 {
    let client = try APIClient(arguments)
    func stats() async throws -> JSON {
      var stats = V1.StatsList(try await client.call("GET", "/v1/stats"))
      stats.items = stats.items.filter(isShown)
      return stats.json
    }
    guard let interval = Quantity.parse(arguments.value("interval") ?? "", .duration), interval >= 200 else {
      throw UsageError(
        "--interval is \"\(arguments.value("interval") ?? "")\"; accepted: a time from 200ms", path: arguments.path)
    }
    if arguments.value("output") == "json" {
      try Output.write(try await stats().text(.pretty) + "\n")
      return 0
    }
    guard !arguments.flag("once"), isatty(STDOUT_FILENO) == 1 else {
      try Output.write(table(try await stats()))
      return 0
    }
    try Output.write(Array("\u{1B}[2J".utf8))
    while true {
      let text = table(try await stats())
      // Moves to the top left, overwrites each line and clears its rest, then clears everything below.
      let lines = Readable.plain(text).split(separator: "\n").map { $0 + "\u{1B}[K\r\n" }
      try Output.write(Array("\u{1B}[H\(lines.joined())\u{1B}[J".utf8))
      try await Task.sleep(for: .milliseconds(interval))
    }
  }

  private static func table(_ stats: JSON) -> String {
    var table = Table(["KIND", "NAME", "CPU", "MEMORY", "LIMIT", "PROCESSES"])
    for item in V1.StatsList(stats).items {
      table.add([
        item.kind, item.name, item.cpuMillicores.map(Readable.cpu) ?? "-", item.memoryBytes.map(Readable.bytes) ?? "-",
        item.memoryLimitBytes.map(Readable.bytes) ?? "-", item.processes.map { String($0) } ?? "-",
      ])
    }
    return table.text
  }
}
