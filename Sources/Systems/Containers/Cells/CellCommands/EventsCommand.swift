import Arguments
import Client
import CommonSchema
import ContainersSchema
import HTTPClient
import JSON
import Model

/// `aether events`
enum EventsCommand {
  static let command = Command(
    "events", "Print the recent events of a resource, or of all cells and processes",
    discussion: """
      For containers, -f prints the starts, exits, signals and out-of-memory kills of all their processes from now on.
      examples:
        aether events shop
        aether events -f machine/dev
        aether events -f --type oom
      """,
    options: [
      .flag("follow", "f", "Print events as they happen"),
      .value(
        "cell", nil, "NAME", "Only this cell, deployment or pod, and the cells in it", completion: .dynamic("cells")),
      .value(
        "type", nil, "TYPE", "With -f: only these", choices: ["fork", "start", "exit", "signal", "oom"],
        isRepeatable: true),
      .value("output", "o", "FORMAT", "Output format", default: "text", choices: ["text", "json"]),
    ], operands: ResourceTarget.operands(.optional, .optional)
  ) { arguments in
    let follows = arguments.flag("follow")
    let types = arguments.all("type")
    guard follows || types.isEmpty else { throw UsageError("--type needs -f", path: arguments.path) }
    let client = try APIClient(arguments)
    Output.endWithReader()
    var cell = arguments.value("cell")
    var process: String?
    if arguments.operand("NAME") != nil {
      guard cell == nil else { throw UsageError("use either NAME or --cell", path: arguments.path) }
      let target = try await ResourceTarget.one(arguments, client)
      let isWhole = [V1.Cell.kind, V1.Deployment.kind, V1.Pod.kind].contains(target.kind.kind)
      guard follows, isWhole || target.kind.kind == V1.Process.kind else {
        guard types.isEmpty else { throw UsageError("--type is only for containers", path: arguments.path) }
        try await print(target, withParts: isWhole, arguments, client)
        return 0
      }
      cell = isWhole ? target.name : ResourceName.parent(target.name)
      process = isWhole ? nil : target.name
    }
    let path = "/v1/events?follow=\(follows)" + (cell.map { "&cell=\(APIClient.segment($0))" } ?? "")
    var hasListened = false
    var attempts = 0
    while true {
      do {
        try await client.lines("GET", path) { json in
          let event = V1.ProcessEvent(json)
          if event.cell == nil {
            hasListened = true
            attempts = 0
            Output.error(event.message ?? event.type)
          } else if types.isEmpty || types.contains(event.type), process == nil || process == source(of: event) {
            try Output.write((arguments.value("output") == "json" ? json.text() : line(event)) + "\n")
          }
        }
        if !follows { return 0 }
      } catch
        where hasListened && attempts < 600 && (error is HTTPClientError || (error as? APIError)?.code == .unavailable)
      {}
      if attempts == 0 { Output.error("the connection was lost; events are missing until the daemon is back") }
      attempts += 1
      try await Task.sleep(for: .milliseconds(500))
    }
  }

  /// Prints the events that the daemon keeps for a resource. With `--follow`, it then polls for new ones.
  ///
  /// - Parameter withParts: Whether the events of the cells and processes inside it are included.
  private static func print(
    _ target: ResourceTarget, withParts: Bool, _ arguments: ParsedArguments, _ client: APIClient
  ) async throws {
    let isJSON = arguments.wantsJSON
    var printed: Set<String> = []
    while true {
      var lines = V1.EventList(try await client.call("GET", target.path + "/events")).items.map { event in
        let text = Readable.whole("\(event.time) \(target.name) \(event.message)")
        return (time: event.time, text: isJSON ? event.json.text() : text)
      }
      if withParts {
        try await client.lines("GET", "/v1/events?cell=" + APIClient.segment(target.name)) { json in
          let event = V1.ProcessEvent(json)
          if source(of: event) != target.name { lines.append((event.time, isJSON ? json.text() : line(event))) }
        }
      }
      let new = lines.filter { !printed.contains($0.text) }.sorted { $0.time < $1.time }
      try Output.write(new.map { $0.text + "\n" }.joined())
      guard arguments.flag("follow") else {
        if lines.isEmpty, !isJSON { Output.error("\(target) has no recent events") }
        return
      }
      printed = Set(lines.map(\.text))
      try await Task.sleep(for: .seconds(1))
    }
  }

  private static func source(of event: V1.ProcessEvent) -> String {
    [event.cell, event.process].compactMap { $0 }.joined(separator: "/")
  }

  private static func line(_ event: V1.ProcessEvent) -> String {
    let numbers = event.only(.exitCode, .pid, .cellPid, .parent, .sender).object.members.map {
      "\($0.name)=\($0.value.text())"
    }
    let words =
      ["\(event.time)", source(of: event), event.message ?? event.type, event.program, event.signal] + numbers
    return Readable.whole(words.compactMap { $0 }.joined(separator: " "))
  }
}
