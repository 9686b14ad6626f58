import Arguments
import Client
import ContainersSchema
import HTTPClient
import JSON
import Model

/// `aether events`
enum EventsCommand {
  static let command = Command(
    "events", "Print what happens to processes: signals, starts, exits, out of memory",
    discussion: """
      With -f, events of all processes in cells from now on, also of those that other processes start. Without it, the
      recent changes of the phases of cells and declared processes.
      """,
    options: [
      .flag("follow", "f", "Print events as they happen"),
      .value("cell", nil, "NAME", "Only this cell and the cells in it", completion: .dynamic("cells")),
      .value(
        "type", nil, "TYPE", "With -f: only these", choices: ["fork", "start", "exit", "signal", "oom"],
        isRepeatable: true),
      .value("output", "o", "FORMAT", "Output format", default: "text", choices: ["text", "json"]),
    ]
  ) { arguments in
    let (follows, types) = (arguments.flag("follow"), arguments.all("type"))
    guard follows || types.isEmpty else { throw UsageError("--type needs -f", path: arguments.path) }
    let path = "/v1/events?follow=\(follows)" + arguments.all("cell").map { "&cell=\(APIClient.segment($0))" }.joined()
    let client = try APIClient(arguments)
    Output.endWithReader()
    var hasListened = false
    var attempts = 0
    while true {
      do {
        try await client.lines("GET", path) { json in
          let event = V1.ProcessEvent(json)
          if event.cell == nil {
            (hasListened, attempts) = (true, 0)
            Output.error(event.message ?? event.type)
          } else if types.isEmpty || types.contains(event.type) {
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

  private static func line(_ event: V1.ProcessEvent) -> String {
    let source = [event.cell, event.process].compactMap { $0 }.joined(separator: "/")
    let numbers = event.only(.exitCode, .pid, .cellPid, .parent, .sender).object.members.map {
      "\($0.name)=\($0.value.text())"
    }
    let words = ["\(event.time)", source, event.message ?? event.type, event.program, event.signal] + numbers
    return Readable.whole(words.compactMap { $0 }.joined(separator: " "))
  }
}
