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

  /// The parameters that say where the log begins.
  @discardableResult
  public static func check(_ arguments: ParsedArguments) throws -> [String] {
    var query: [String] = []
    if let tail = arguments.value("tail") { query.append("tail=" + APIClient.segment(tail)) }
    if let since = arguments.value("since") {
      guard let moment = Moment.parse(since) else {
        throw UsageError("--since is \"\(since)\"; accepted: \(Moment.accepted)", path: arguments.path)
      }
      query.append("since=" + APIClient.segment(moment.description))
    }
    return query
  }

  /// - Parameters:
  ///   - source: what each line names, where it is one log among several.
  ///   - isWhole: from its beginning, whatever the options say.
  ///   - follows: `nil`: as the options say.
  ///   - since: from then on, whatever the options say.
  ///   - route: its path, up to where a parameter can follow.
  public static func run(
    _ arguments: ParsedArguments, of source: String? = nil, isWhole: Bool = false, follows: Bool? = nil,
    since: Timestamp? = nil,
    route: (APIClient) async throws -> String
  ) async throws -> Int32 {
    let isJSON = arguments.value("output") == "json"
    let hasTimes = arguments.flag("timestamps")
    let stream = arguments.value("stream").flatMap { $0 == "all" ? nil : "stream=\($0)&" } ?? ""
    let follows = follows ?? arguments.flag("follow")
    var query = try since.map { ["since=" + APIClient.segment($0.description)] } ?? (isWhole ? [] : check(arguments))
    let client = try APIClient(arguments)
    let path = try await route(client) + stream
    // Programs colour their lines. Colours are the only escape sequences that reach a terminal.
    let filter = isatty(STDOUT_FILENO) == 1 ? PlainStream(keepsColours: true) : nil
    guard follows || source != nil else {
      query.append("timestamps=\(hasTimes)")
      let response = try await client.open(
        "GET", path + query.joined(separator: "&"),
        headers: ["accept": isJSON ? "application/x-ndjson" : "text/plain"])
      try await Output.write(response.body, filter)
      return 0
    }
    var position = LogPosition(isJSON: isJSON, hasTimes: hasTimes)
    position.source = source
    var log = FollowedLog(
      client: client, path: path, follows: follows, position: position, filter: filter)
    try await log.run(from: query)
    return 0
  }
}
