import AppsSchema
import Arguments
import Client
import JSON
import Model
import NodeClient
import WebSocket

extension AppOnlineCommands {

  static let info = Command(
    "info", "Print the details of an installed app", options: [deviceOption, .json], operands: [nameOperand]
  ) { arguments in
    let state = try await APIClient(arguments).call("GET", path(arguments, "state"))
    try Output.write(state, arguments, or: text(of: state))
    return 0
  }

  /// Returns the text that `aether app info` prints for an app's state.
  private static func text(of json: JSON) -> String {
    let state = V1.AppState(json)
    func display(_ value: JSON?) -> String {
      guard let value, !value.isNull else { return "-" }
      return Readable.line(value.stringValue ?? value.text())
    }
    var restart = display(state.restart?[.policy])
    // `maxRetries` counts failures, and no restart follows the last one.
    if restart == "onFailure", let failures = state.restart?.maxRetries { restart += ", up to \(failures - 1) times" }
    var lines: [(String, String)] = [
      ("Name", display(state[.name])), ("Version", display(state[.version])), ("State", display(state[.state])),
      ("Signed", state.signed == true ? "yes" : "no"), ("SHA-256", display(state[.sha256])),
      ("Size", state.size.map(Readable.bytes) ?? "-"), ("Starts", display(state[.starts])),
      ("Crashes", display(state[.crashes])), ("Granted", list(state.capabilities.granted)),
      ("Denied", list(state.capabilities.denied)), ("Restart", restart),
      ("Autostart", state.autostart == true ? "yes" : "no"),
    ]
    if let device = state[.device] { lines.append(("Device", display(device))) }
    if let message = state[.message] { lines.append(("Message", display(message))) }
    if let previous = state[.previousVersion] { lines.append(("Previous", display(previous))) }
    for command in state.commands { lines.append(("Command", display(command))) }
    return lines.map { "\($0.0):" + String(repeating: " ", count: 11 - $0.0.count) + "\($0.1)\n" }.joined()
  }

  static let logs = Command(
    "logs", "Print the log of an app",
    discussion: """
      examples:
        aether app logs counter -n 20
        aether app logs -f counter
      """,
    options: LogOutput.workloadOptions + [
      .value("from", nil, "NUMBER", "Start at this line number; -o json shows the numbers")
    ],
    operands: [nameOperand]
  ) { arguments in
    let start = arguments.value("from").map { ["from=" + APIClient.segment($0)] } ?? []
    // Log lines are text; -o json preserves their exact bytes.
    return try await LogOutput.run(arguments, start: start, isPlain: true) { _ in path(arguments, "logs?") }
  }

  static let stats = Command(
    "stats", "Print the resource usage of a running app", options: [.json], operands: [nameOperand]
  ) { arguments in
    let stats = try await APIClient(arguments).call("GET", path(arguments, "stats"))
    let all = V1.AppStatistics(stats)
    var table = Table(["WHAT", "AMOUNT"])
    table.add(["processor", "\(all.executionMicroseconds / 1000) ms"])
    table.add(["load", "\(all.loadMicroseconds) us"])
    table.add(["calls", "\(all.calls)"])
    table.add(["memory", Readable.bytes(all.memoryBytes)])
    table.add(["memory peak", Readable.bytes(all.memoryPeakBytes)])
    table.add(["storage", Readable.bytes(all.storageBytes)])
    table.add(["handles", "\(all.handles)"])
    table.add(["denied", "\(all.denied)"])
    table.add(["rate limited", "\(all.rateLimited)"])
    table.add(["log lines", "\(all.logLines), \(all.droppedLogLines) dropped"])
    table.add(["messages dropped", "\(all.droppedMessages)"])
    if let fuel = all.fuelUsed { table.add(["fuel", "\(fuel) used"]) }
    try Output.write(stats, arguments, or: table.text)
    return 0
  }

  static let crashes = Command(
    "crashes", "Print an app's recent crashes with their backtraces", options: [.json],
    operands: [nameOperand]
  ) { arguments in
    let answer = try await APIClient(arguments).call("GET", path(arguments, "crashes"))
    var text = ""
    for crash in V1.AppCrashList(answer).items {
      let seconds = Double(crash.uptimeMilliseconds) / 1000
      let version = crash.version.isEmpty ? "" : "version \(Readable.line(crash.version)), "
      text +=
        "\(crash.at)  \(Readable.line(crash.kind)): \(Readable.line(crash.reason)) (\(version)after \(seconds) s)\n"
      for frame in crash.backTrace { text += "    \(Readable.line(frame))\n" }
    }
    try Output.write(answer, arguments, or: text)
    return 0
  }

  static let audit = Command(
    "audit", "Print the security events of an app", options: [.json], operands: [nameOperand]
  ) { arguments in
    let answer = try await APIClient(arguments).call("GET", path(arguments, "audit"))
    var table = Table(["TIME", "EVENT", "COUNT", "DETAIL"])
    for entry in answer["items"]?.arrayValue ?? [] {
      table.add([
        entry["time"]?.stringValue ?? "", entry["event"]?.stringValue ?? "",
        "\(entry["count"]?.integerValue ?? 1)", Readable.line(entry["detail"]?.stringValue ?? ""),
      ])
    }
    try Output.write(answer, arguments, or: table.text)
    return 0
  }

  static let screen = Command(
    "screen", "Save the screen of an app as a PNG file",
    operands: [nameOperand, Operand("FILE", "such as snake.png, or - for standard output", completion: .files)]
  ) { arguments in
    let response = try await APIClient(arguments).open(
      "GET", path(arguments, "screen"), headers: ["accept": "image/png"])
    let picture = try await response.body.collect(sizeMax: 64 << 20)
    let file = arguments.operand("FILE") ?? ""
    if file == "-" {
      try Output.write(picture)
    } else {
      try File.write(picture, to: file)
    }
    return 0
  }

  static let events = Command(
    "events", "Print state changes of all apps as they happen, one JSON object per line", options: [.alwaysJSON]
  ) { arguments in
    try await SocketClient(APIClient(arguments)).follow("/v1/app-events") { try Output.write($0 + "\n") }
    return 0
  }
}
