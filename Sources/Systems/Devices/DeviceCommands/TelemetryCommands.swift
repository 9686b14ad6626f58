import Arguments
import Client
import DevicesSchema
import JSON
import Model

enum TelemetryCommands {
  static let all = [logs, metrics]

  private static let name = Operand("NAME", "name of the device", completion: .dynamic("kind:devices"))
  private static let since = Option.value(
    "since", nil, "TIME", "Only entries newer than a duration such as 10m, or since a time")
  private static let output = Option.value("output", "o", "FORM", "Print JSON instead", choices: ["json"])

  private static let logs = Command(
    "logs", "Print the logs of a device, including its automata and apps",
    options: [
      .flag("follow", "f", "Keep printing new lines"), .value("tail", "n", "LINES", "Print only the last LINES lines"),
      since, .flag("timestamps", "t", "Print a timestamp before each line"), output,
    ], operands: [name]
  ) { arguments in
    if arguments.flag("follow") { Output.endWithReader() }
    let query =
      ["follow", "timestamps"].filter(arguments.flag).map { "\($0)=true" }
      + [arguments.value("tail")].compactMap { $0.map { "tail=" + APIClient.segment($0) } }
    let form = arguments.value("output") == nil ? "text/plain" : "application/x-ndjson"
    let response = try await APIClient(arguments).open(
      "GET", try path(arguments, "logs", query), headers: ["accept": form])
    try await Output.write(response.body, PlainStream())
    return 0
  }

  private static let metrics = Command(
    "metrics", "Print the metrics of a device and the outputs of its automata",
    discussion: "MIN and MAX cover the last 1000 reports; -o json prints every data point.",
    options: [since, output], operands: [name]
  ) { arguments in
    let answer = try await APIClient(arguments).call("GET", try path(arguments, "metrics", []))
    if arguments.value("output") != nil {
      try Output.write(answer.text(.pretty) + "\n")
    } else if V1.DeviceSeriesList(answer).items.isEmpty {
      Output.error(
        "\(arguments.operand("NAME") ?? "") has reported nothing \(arguments.isGiven("since") ? "since then" : "yet")")
    } else {
      try Output.write(
        V1.DeviceSeriesList(answer).items.reduce(into: Table(["NAME", "VALUE", "MIN", "MAX", "AGE"])) {
          $0.add(row($1))
        }.text)
    }
    return 0
  }

  private static func row(_ series: V1.DeviceSeriesList.Item) -> [String] {
    let points = series.points
    let values = points.compactMap(\.last)
    let name = [series.automaton, series.name].compactMap(\.self).joined(separator: "/")
    let age = Timestamp.now() - Timestamp(milliseconds: points.last?.first.flatMap { Int64(exactly: $0) } ?? 0)
    return [Readable.whole(name)] + [values.last, values.min(), values.max()].map { $0.map(text) ?? "" } + [
      Readable.age(age)
    ]
  }

  private static func path(_ arguments: ParsedArguments, _ route: String, _ query: [String]) throws -> String {
    var query = query
    if let text = arguments.value("since") {
      guard let time = Moment.parse(text) else {
        throw UsageError("--since is \"\(text)\"; accepted: \(Moment.accepted)")
      }
      query.append("since=" + APIClient.segment(time.description))
    }
    return "/v1/devices/\(APIClient.segment(arguments.operand("NAME") ?? ""))/\(route)"
      + (query.isEmpty ? "" : "?" + query.joined(separator: "&"))
  }

  private static func text(_ value: Double) -> String { Int64(exactly: value).map(String.init) ?? "\(Float(value))" }
}
