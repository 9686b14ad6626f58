import Arguments
import Client
import DevicesSchema
import Glibc
import JSON
import Model

/// Tokens, settings and commands of devices.
enum RegistryCommands {
  static let all = [token, discover, set, shell, reboot, rotateKey, commands, screenshot]

  private static let name = Operand("NAME", "name of the device", completion: .dynamic("kind:devices"))
  private static let queueing: [Option] = [
    .flag("queue", "q", "Queue the command until the device is online"),
    .value("ttl", nil, "TIME", "With --queue: how long the command may stay queued [default: 7d]").aliased("for"),
    .value("key", nil, "TEXT", "With --queue: idempotency key; a second command with the same key is not queued"),
    .json,
  ]

  private static func path(_ arguments: ParsedArguments, _ rest: String = "") -> String {
    "/v1/devices/\(APIClient.segment(arguments.operand("NAME") ?? ""))\(rest)"
  }

  // MARK: Enrolment

  private static let token = Command(
    "token", "Create, list or revoke device enrolment tokens",
    discussion: """
      Prints the token, and on standard error the command to run on the device.

      examples:
        aether device token --name greenhouse-7 --label site=a
        aether device token --prefix meter- --uses 500 --ttl 7d
        aether device token --list
      """,
    options: [
      .value("name", nil, "NAME", "Limit the token to this device; if it is already enrolled, its key is replaced"),
      .value("prefix", nil, "TEXT", "Name prefix of the devices that enrol with the token"),
      .value("label", "l", "NAME=VALUE", "Label for the devices that enrol with the token", isRepeatable: true),
      .value("ttl", nil, "TIME", "How long the token is valid [default: 1h]").aliased("for"),
      .value("uses", nil, "COUNT", "Number of devices that may enrol with the token [default: 1]"),
      .flag("list", nil, "List the tokens that can still be used"),
      .value("revoke", nil, "ID", "Revoke a token"),
      .json,
    ]
  ) { arguments in
    let others = ["list", "revoke"].filter(arguments.isGiven)
    let given = others + ["name", "prefix", "label", "ttl", "uses"].filter(arguments.isGiven)
    guard others.isEmpty || given.count == 1 else {
      throw UsageError("--\(given[0]) and --\(given[1]) cannot be combined", path: arguments.path)
    }
    let client = try APIClient(arguments)
    if let id = arguments.value("revoke") {
      let answer = try await client.call("DELETE", "/v1/device-tokens/\(APIClient.segment(id))")
      return try show(answer, arguments) { "token \(id) revoked\n" }
    }
    if arguments.flag("list") {
      let answer = try await client.call("GET", "/v1/device-tokens")
      return try show(answer, arguments) {
        table(V1.DeviceTokenList(answer).items, ["ID", "NAME", "USED", "EXPIRES"]) { token in
          [token.id, token.name ?? (token.prefix ?? "") + "*", "\(token.used)/\(token.uses)", "\(token.expiresAt)"]
        }
      }
    }
    let answer = try await client.call("POST", "/v1/device-tokens", body: try tokenRequest(arguments))
    return try show(answer, arguments) {
      let issued = V1.IssuedDeviceToken(answer)
      let (token, server) = (issued.token, issued.servers["udp"] ?? "")
      try? Output.write(
        """
        Valid until \(issued.expiresAt). On a computer, run:
          aether device enrol --server \(server) --token \(token)
        In the shell of a board:
          settings set server \(server)
          settings set token \(token)

        """, to: STDERR_FILENO)
      return token + "\n"
    }
  }

  private static func tokenRequest(_ arguments: ParsedArguments) throws(UsageError) -> JSON {
    var request: JSONObject = [:]
    for name in ["name", "prefix"] { request[name] = arguments.value(name).map(JSON.string) }
    request["for"] = arguments.value("ttl").map(JSON.string)
    if let text = arguments.value("uses") {
      guard let uses = Int64(text) else { throw UsageError("--uses is not a number", path: arguments.path) }
      request["uses"] = .integer(uses)
    }
    var labels: JSONObject = [:]
    for word in arguments.all("label") {
      let (name, value) = try assignment(word, arguments)
      labels[name] = .string(value)
    }
    request["labels"] = .object(labels)
    return .object(request)
  }

  private static let discover = Command(
    "discover", "List devices that searched for this node or were refused by it, and the node's serial ports",
    options: [.json]
  ) { arguments in
    let answer = try await APIClient(arguments).call("GET", "/v1/device-discoveries")
    return try show(answer, arguments) {
      let found = V1.DeviceDiscoveries(answer)
      let strangers = table(found.items, ["TRANSPORT", "ADDRESS", "NAME", "TIMES", "SEEN", "REASON"]) {
        [$0.transport, $0.address, $0.name, "\($0.count)", age($0.lastSeen), $0.reason]
      }
      guard !found.ports.isEmpty else { return strangers }
      return strangers + "\n" + table(found.ports, ["PORT", "STATE"]) { [$0.path, $0.state] }
    }
  }

  // MARK: Settings

  private static let set = Command(
    "set", "Change a device's spec.settings, which it receives when it is online",
    operands: [name, Operand("KEY=VALUE", "a setting, or KEY- to remove it", .atLeastOne)]
  ) { arguments in
    let client = try APIClient(arguments)
    var attempts = 0
    while true {
      var device = try await client.resource(V1.Device.self, at: path(arguments))
      var settings = device.spec.settings
      for word in arguments.allOperands("KEY=VALUE") {
        if word.hasSuffix("-"), !word.contains("=") {
          settings[String(word.dropLast())] = nil
        } else {
          let (name, value) = try assignment(word, arguments)
          // Devices without Aether's runtime give their settings meanings of their own. A device that has never
          // connected may be of either sort, and a password would be readable long before that is known.
          let hasRuntime = device.status.protocol == 2
          if hasRuntime || device.status.protocol == nil { try refuseWiFiPassword(name, arguments) }
          if hasRuntime { try checkRuntimeSetting(name, value, arguments) }
          settings[name] = value
        }
      }
      device.spec.settings = settings
      do {
        _ = try await client.call(
          "PUT", path(arguments), body: device.untyped.json, headers: ["if-match": "\"\(device.metadata.revision)\""])
        try Output.write("device \(arguments.operand("NAME") ?? "") configured\n")
        return 0
      } catch let error as APIError where error.code == .conflict && attempts < 10 {
        attempts += 1
      }
    }
  }

  /// Throws for a setting that would show a Wi-Fi password to every reader.
  private static func refuseWiFiPassword(_ name: String, _ arguments: ParsedArguments) throws(UsageError) {
    guard ["wifi.password", "wifi.pass", "wifi.psk", "wifi.key"].contains(name.lowercased()) else { return }
    throw UsageError(
      "\(name) is not a setting, and would not be secret; use `wifi join` in aether device shell",
      path: arguments.path)
  }

  /// Throws for a setting that Aether's runtime would refuse.
  private static func checkRuntimeSetting(_ name: String, _ value: String, _ arguments: ParsedArguments)
    throws(UsageError)
  {
    // The daemon has its own reasons to refuse these.
    guard !["key", "token"].contains(name), !name.hasPrefix("secret."), !name.hasPrefix("sys.") else { return }
    if let refusal = SettingCheck.refusal(name: name, value: value) { throw UsageError(refusal, path: arguments.path) }
  }

  // MARK: Commands

  private static let shell = Command(
    "shell", "Run a command in a device's shell, or commands from standard input",
    discussion: "The exit status is that of the last command. `help` lists the device's commands.",
    options: queueing + [.flag("disruptive", nil, "With --queue: wait for a maintenance window")],
    operands: [name], runsCommand: true
  ) { arguments in
    let line = arguments.rest.joined(separator: " ")
    if try isQueued(arguments) {
      guard !line.isEmpty else { throw UsageError("--queue needs a line", path: arguments.path) }
      return try await queue(
        ["action": "shell", "line": .string(line), "disruptive": .bool(arguments.flag("disruptive"))], arguments)
    }
    let client = try APIClient(arguments)
    func run(_ line: String) async throws -> Int32 {
      let result = V1.DeviceShellResult(
        try await client.call("POST", path(arguments, "/shell"), body: ["line": .string(line)]))
      let output = result.output
      let text = output.isEmpty || output.utf8.last == 0x0A ? output : output + "\n"
      // One line for each command.
      try Output.write(arguments.wantsJSON ? result.json.text() + "\n" : text)
      return (0...255).contains(result.status) ? Int32(result.status) : 1
    }
    guard line.isEmpty else { return try await run(line) }
    _ = try await client.call("GET", path(arguments, "/state"))
    let isInteractive = isatty(STDIN_FILENO) == 1
    var status: Int32 = 0
    while true {
      if isInteractive { try Output.write("\(arguments.operand("NAME") ?? "")> ") }
      // A script that was saved on Windows may begin with a byte order mark.
      guard let line = readLine().map({ String($0.trimmingPrefix("\u{FEFF}")) }), line != "exit" else { return status }
      guard !line.isEmpty else { continue }
      do { status = try await run(line) } catch let error as APIError where isInteractive {
        Output.error(error.message)
        status = error.code.exitStatus
      }
    }
  }

  private static let reboot = Command(
    "reboot", "Reboot a device",
    options: queueing + [.flag("force", nil, "Reboot even outside its maintenance windows")],
    operands: [name]
  ) { arguments in
    try await control(["action": "reboot", "force": .bool(arguments.flag("force"))], arguments, done: "reboots")
  }

  private static let rotateKey = Command(
    "rotate-key", "Replace a device's key, and its certificate if it uses mutual TLS", options: queueing,
    operands: [name]
  ) { arguments in try await control(["action": "rotateKey"], arguments, done: "has a new key") }

  private static let commands = Command(
    "commands", "List the queued commands of a device, and their results", options: [.json], operands: [name]
  ) { arguments in
    let answer = try await APIClient(arguments).call("GET", path(arguments, "/commands"))
    return try show(answer, arguments) {
      table(V1.DeviceCommandList(answer).items, ["ID", "COMMAND", "STATE", "AGE", "RESULT"]) {
        [
          "\($0.id)", $0.line ?? $0.action, $0.state, age($0.createdAt),
          ($0.message ?? $0.output ?? "").split(separator: "\n").joined(separator: " "),
        ]
      }
    }
  }

  private static let screenshot = Command(
    "screenshot", "Save the screen of a device as a PNG file",
    options: [
      .value("output", "o", "FILE", "Output file, or - for standard output [default: NAME.png]", completion: .files)
    ],
    operands: [name]
  ) { arguments in
    var image: [UInt8] = []
    let response = try await APIClient(arguments).open(
      "GET", path(arguments, "/screen"), headers: ["accept": "image/png"])
    for try await piece in response.body { image += piece }
    let file = arguments.value("output") ?? "\(arguments.operand("NAME") ?? "").png"
    guard file != "-" else {
      try Output.write(image)
      return 0
    }
    try File.write(image, to: file)
    try Output.write("wrote \(file)\n")
    return 0
  }

  private static func isQueued(_ arguments: ParsedArguments) throws(UsageError) -> Bool {
    if !arguments.flag("queue"), let option = ["ttl", "key", "disruptive"].first(where: arguments.isGiven) {
      throw UsageError("--\(option) is for --queue", path: arguments.path)
    }
    return arguments.flag("queue")
  }

  private static func control(_ body: JSON, _ arguments: ParsedArguments, done: String) async throws -> Int32 {
    if try isQueued(arguments) { return try await queue(body, arguments) }
    let answer = try await APIClient(arguments).call("POST", path(arguments, "/control"), body: body)
    try Output.write(answer, arguments, or: "device \(arguments.operand("NAME") ?? "") \(done)\n")
    return 0
  }

  private static func queue(_ body: JSON, _ arguments: ParsedArguments) async throws -> Int32 {
    let body = body.with([
      "for": arguments.value("ttl").map(JSON.string), "key": arguments.value("key").map(JSON.string),
    ])
    let command = V1.DeviceCommand(
      try await APIClient(arguments).call("POST", path(arguments, "/commands"), body: body))
    try Output.write(command.json, arguments, or: "command \(command.id) \(command.state.lowercased())\n")
    return 0
  }

  // MARK: Reading and printing

  private static func assignment(_ word: String, _ arguments: ParsedArguments) throws(UsageError) -> (String, String) {
    guard let sign = word.firstIndex(of: "=") else {
      throw UsageError("\"\(word)\" is not of the form NAME=VALUE", path: arguments.path)
    }
    return (String(word[..<sign]), String(word[sign...].dropFirst()))
  }

  private static func show(_ answer: JSON, _ arguments: ParsedArguments, _ text: () -> String) throws -> Int32 {
    try Output.write(answer, arguments, or: text())
    return 0
  }

  private static func table<Item>(_ items: [Item], _ titles: [String], _ cells: (Item) -> [String]) -> String {
    var table = Table(titles)
    for item in items { table.add(cells(item).map(Readable.line)) }
    return table.text
  }

  private static func age(_ time: Timestamp) -> String { Readable.age(.now() - time) }
}
