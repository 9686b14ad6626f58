import Arguments
import Client
import Glibc
import HTTPClient
import Model

/// Prints a log.
public enum LogOutput {
  public static let options: [Option] = [
    .flag("follow", "f", "Keep printing new lines"),
    .value("tail", "n", "LINES", "Only the last LINES lines of the history"),
    .value("since", nil, "TIME", "Only lines newer than a duration such as 10m, or since a time"),
    .value("stream", nil, "STREAM", "Which output stream", default: "all", choices: ["stdout", "stderr", "all"]),
    .flag("timestamps", "t", "Print a timestamp before each line"),
    .value("output", "o", "FORMAT", "Output format", default: "text", choices: ["text", "json"]),
  ]
  public static let previousOption = Option.flag(
    "previous", "p", "Print the log of the last run that ended; not for apps, agents and devices")
  /// The options of `aether logs` and of each kind's `logs` command.
  public static let workloadOptions = options + [previousOption]

  public static func check(_ arguments: ParsedArguments) throws { _ = try LogOptions(arguments) }

  /// Prints a log as the options ask, and returns the command's exit status.
  ///
  /// - Parameters:
  ///   - source: The name to put on each line, if this is one log among several.
  ///   - follows: Overrides `--follow`, unless it is `nil`.
  ///   - since: The time to begin at, which overrides the options.
  ///   - start: Further query parameters that say where the log begins.
  ///   - isPlain: Whether all escape sequences are removed, even when printing to a file.
  ///   - drains: Whether what the log already has is still printed after the task is cancelled.
  ///   - route: Returns the path of the log, ending where a query parameter can be appended.
  public static func run(
    _ arguments: ParsedArguments, of source: String? = nil, follows: Bool? = nil, since: Timestamp? = nil,
    start: [String] = [], isPlain: Bool = false, drains: Bool = false, route: (APIClient) async throws -> String
  ) async throws -> Int32 {
    var options = try LogOptions(arguments)
    options.follows = follows ?? options.follows
    options.start = since.map { ["since=" + APIClient.segment($0.description)] } ?? options.start + start
    if isPlain { options.filter = PlainStream() }
    let client = try APIClient(arguments)
    let path = try await route(client)
    guard options.follows || source != nil else {
      let response = try await options.open(path, options.start + ["timestamps=\(options.hasTimes)"], client)
      try await Output.write(response.body, options.filter)
      return 0
    }
    var log = FollowedLog(client: client, path: path, options: options, cursor: options.cursor(for: source))
    do { try await log.run() } catch  where drains && Task.isCancelled {}
    guard drains, Task.isCancelled else { return 0 }
    log.options.follows = false
    try await Task { [log] in
      var rest = log
      try await rest.run()
    }.value
    return 0
  }
}

/// The parsed options of a command that prints logs.
struct LogOptions: Sendable {
  let isJSON: Bool
  let hasTimes: Bool
  let isPrevious: Bool
  private let hasPrefix: Bool
  var follows: Bool
  /// The parameters that say where the log begins.
  var start: [String] = []
  /// The filter that removes escape sequences, or `nil` if lines are printed unchanged.
  var filter: PlainStream?
  /// The parameters of every request.
  private var selection: [String] = []

  init(_ arguments: ParsedArguments) throws {
    isJSON = arguments.value("output") == "json"
    hasTimes = arguments.flag("timestamps")
    isPrevious = arguments.flag("previous")
    hasPrefix = isJSON || !arguments.flag("no-log-prefix")
    follows = arguments.flag("follow") && !arguments.flag("previous")
    if let tail = arguments.value("tail"), tail != "all" { start.append("tail=" + APIClient.segment(tail)) }
    if let since = arguments.value("since") {
      guard let moment = Moment.parse(since) else {
        throw UsageError("--since is \"\(since)\"; accepted: \(Moment.accepted)", path: arguments.path)
      }
      start.append("since=" + APIClient.segment(moment.description))
    }
    if let stream = arguments.value("stream"), stream != "all" { selection.append("stream=" + stream) }
    if isPrevious { selection.append("previous=true") }
    // Programs colour their lines. Colours are the only escape sequences that reach a terminal.
    if isatty(STDOUT_FILENO) == 1 { filter = PlainStream(keepsColours: true) }
  }

  func cursor(for source: String?) -> LogCursor {
    let isTail = start.contains { $0.hasPrefix("tail=") && $0 != "tail=0" }
    return LogCursor(isJSON: isJSON, hasTimes: hasTimes, source: hasPrefix ? source : nil, isTail: isTail)
  }

  /// Requests a log from the daemon.
  ///
  /// - Parameter path: The path of the log, ending where a query parameter can be appended.
  func open(_ path: String, _ query: [String], _ client: APIClient) async throws -> HTTPClient.Response {
    try await client.open(
      "GET", path + (selection + query).joined(separator: "&"),
      headers: ["accept": isJSON ? "application/x-ndjson" : "text/plain"])
  }
}
