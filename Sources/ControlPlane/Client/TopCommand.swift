import Arguments
import CommonSchema
import Glibc
import JSON
import Model

/// Implements `aether top`.
public enum TopCommand {
  public static let top = Command(
    "top", "Show the CPU and memory usage of workloads, live",
    discussion: "With -o json it prints the counters of every cell and process once. For rows as JSON, use aether ps.",
    options: options + [PSCommand.allOption], operands: [PSCommand.filterOperand]
  ) { arguments in
    try await run(arguments, only: arguments.allOperands("NAME"))
  }

  public static let options: [Option] = [
    .value("interval", nil, "TIME", "Refresh interval", default: "2s"),
    .flag("once", nil, "Print once and exit; the default when the output is not a terminal"),
    .value("output", "o", "FORMAT", "Output format", default: "table", choices: ["table", "json"]), OwnerScope.option,
  ]

  /// Prints the usage of workloads. On a terminal it redraws the table until it is interrupted, unless the options ask
  /// for JSON or `--once`.
  ///
  /// - Parameter words: the kinds and names of the workloads to show. An empty list selects all.
  public static func run(_ arguments: ParsedArguments, only words: [String]) async throws -> Int32 {
    let scope = try OwnerScope(arguments)
    let client = scope.reader
    let isWanted = try await PSCommand.filter(words, scope)
    func rows(withParts: Bool = arguments.flag("all")) async throws -> [V1.WorkloadRow] {
      try await client.workloads(withParts: withParts).filter { $0.memoryBytes != nil && isWanted($0) }
    }
    guard let interval = Quantity.parse(arguments.value("interval") ?? "", .duration), interval >= 200 else {
      throw UsageError(
        "--interval is \"\(arguments.value("interval") ?? "")\"; accepted: a time from 200ms", path: arguments.path)
    }
    if arguments.value("output") == "json" {
      var stats = V1.StatsList(try await client.call("GET", "/v1/stats"))
      if !words.isEmpty {
        let wanted = Set(try await rows(withParts: true).map { [$0.kind, $0.name] })
        stats.items = stats.items.filter { wanted.contains([$0.kind, $0.name]) }
      }
      try Output.write(stats.json.text(.pretty) + "\n")
      return 0
    }
    guard !arguments.flag("once"), isatty(STDOUT_FILENO) == 1 else {
      try Output.write(table(try await rows(), scope))
      try await PSCommand.noteOtherOwners(words, scope)
      return 0
    }
    try Output.write(Array("\u{1B}[2J".utf8))
    while true {
      let text = table(try await rows(), scope)
      // Moves to the top left, overwrites each line and clears its rest, then clears everything below.
      let lines = Readable.plain(text).split(separator: "\n").map { $0 + "\u{1B}[K\r\n" }
      try Output.write(Array("\u{1B}[H\(lines.joined())\u{1B}[J".utf8))
      try await PSCommand.noteOtherOwners(words, scope)
      try await Task.sleep(for: .milliseconds(interval))
    }
  }

  private static func table(_ rows: [V1.WorkloadRow], _ scope: OwnerScope) -> String {
    var table = Table(scope.cells(owner: "OWNER", ["KIND", "NAME", "CPU", "MEMORY", "LIMIT", "PROCESSES"]))
    for item in rows {
      let cells = [
        item.kind, item.name, item.cpuMillicores.map(Readable.cpu) ?? "-", item.memoryBytes.map(Readable.bytes) ?? "-",
        item.memoryLimitBytes.map(Readable.bytes) ?? "-", item.processes.map { String($0) } ?? "-",
      ]
      table.add(scope.cells(owner: item.owner, cells))
    }
    return table.text
  }
}
