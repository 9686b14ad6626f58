import Arguments
import Client
import DevicesSchema
import JSON
import Model
import NodeClient

/// The commands that print the logs and metrics of a device.
enum TelemetryCommands {
  static let all = [logs, metrics]

  private static let name = Operand("NAME", "name of the device", completion: .dynamic("kind:devices"))
  private static let since = Option.value(
    "since", nil, "TIME", "Only entries newer than a duration such as 10m, or since a time")
  private static let output = Option.value("output", "o", "FORM", "Print JSON instead", choices: ["json"])

  private static let logs = Command(
    "logs", "Print the logs of a device, including its automata and apps",
    options: LogOutput.workloadOptions, operands: [name]
  ) { arguments in
    try await LogOutput.run(arguments, isPlain: true) { _ in path(arguments, "logs") + "?" }
  }

  private static let metrics = Command(
    "metrics", "Print the metrics of a device and the outputs of its automata",
    discussion: "MIN and MAX cover the last 1000 reports; -o json prints every data point.",
    options: [since, output], operands: [name]
  ) { arguments in
    let answer = try await APIClient(arguments).call("GET", path(arguments, "metrics") + sinceQuery(arguments))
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

  /// Returns the table row of a series: its name, its last, lowest and highest value, and the age of its last point.
  private static func row(_ series: V1.DeviceSeriesList.Item) -> [String] {
    let points = series.points
    let values = points.compactMap(\.last)
    let name = [series.automaton, series.name].compactMap(\.self).joined(separator: "/")
    let age = Timestamp.now() - Timestamp(milliseconds: points.last?.first.flatMap { Int64(exactly: $0) } ?? 0)
    return [Readable.whole(name)] + [values.last, values.min(), values.max()].map { $0.map(text) ?? "" } + [
      Readable.age(age)
    ]
  }

  private static func path(_ arguments: ParsedArguments, _ route: String) -> String {
    "/v1/devices/\(APIClient.segment(arguments.operand("NAME") ?? ""))/\(route)"
  }

  private static func sinceQuery(_ arguments: ParsedArguments) throws -> String {
    guard let text = arguments.value("since") else { return "" }
    guard let time = Moment.parse(text) else {
      throw UsageError("--since is \"\(text)\"; accepted: \(Moment.accepted)")
    }
    return "?since=" + APIClient.segment(time.description)
  }

  /// Formats a value as an integer if it is one, and otherwise with single precision.
  private static func text(_ value: Double) -> String { Int64(exactly: value).map(String.init) ?? "\(Float(value))" }
}
