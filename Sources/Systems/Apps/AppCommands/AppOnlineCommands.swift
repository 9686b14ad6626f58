import AppFormat
import AppProjects
import AppsSchema
import Arguments
import Client
import CommonSchema
import Glibc
import JSON
import Model

/// Commands about apps on a node.
enum AppOnlineCommands {
  static let all =
    [
      install, start, stop, restart, rollback, KindCommands.list("apps"),
      KindCommands.delete("apps", aliases: ["uninstall"]), info, logs, stats, grant, revoke, send, crashes, audit,
      events, screen, press,
    ]

  static let nameOperand = Operand("NAME", "name of the app", completion: .dynamic("kind:apps"))
  static let deviceOption = Option.value(
    "device", nil, "DEVICE", "Device to use, if it runs on several", completion: .dynamic("kind:devices"))
  private static let timeoutOption = Option.value("timeout", nil, "TIME", "How long to wait", default: "60s")

  static func path(_ arguments: ParsedArguments, _ rest: String = "") -> String {
    "/v1/apps/\(APIClient.segment(arguments.operand("NAME") ?? ""))" + (rest.isEmpty ? "" : "/\(rest)")
      + (arguments.value("device").map { "?device=" + APIClient.segment($0) } ?? "")
  }

  // MARK: Installing

  static let install = Command(
    "install", "Upload and install an app, replacing one of the same name",
    discussion: """
      FILE is a module (.wasm) or a package (.akpkg). An interrupted upload resumes. A running app is
      updated in place; if the new version does not start, the previous one is restored.
      examples:
        aether app install hello.akpkg
        aether app install counter.wasm --name counter
      """,
    options: [
      .value("name", nil, "NAME", "Name of the app, instead of the one in its manifest"),
      .value("node", nil, "NODE", "Node to run it on", default: "local", choices: ["local"]),
      .flag("no-wait", nil, "Return without waiting for the installation"), timeoutOption, .json,
    ],
    operands: [Operand("FILE", "module or package", completion: .files)]
  ) { arguments in
    let deadline = try Waiting.deadline(arguments)
    let file = arguments.operand("FILE") ?? ""
    let client = try APIClient(arguments)
    let bytes = try AppUpload.read(file)
    let called = arguments.value("name") ?? nameOf(file, bytes)
    let upload = try await AppUpload.send(bytes, of: file, client)
    let answer = try await client.call(
      "POST", "/v1/app-uploads/\(upload)/commit?install=\(APIClient.segment(called))")
    let declared = Fetched<V1.App>(answer: V1.ApplyResults.Result(answer).resource)
    let name = declared.metadata.name
    let resource =
      arguments.flag("no-wait")
      ? declared : try await steady(name, generation: declared.metadata.generation, client, deadline)
    try Output.write(
      resource.untyped.json, arguments, or: "app \(name) \(describe(resource))\n" + withheld(resource, from: name))
    return arguments.flag("no-wait") ? 0 : exitStatus(of: resource)
  }

  /// Exit status: 1 if the app does not run although it should, 3 if the node refuses it.
  private static func exitStatus(of app: Fetched<V1.App>) -> Int32 {
    let reason = app.status.reason
    if reason == "InvalidApp" || reason == "Untrusted" { return 3 }
    let hasFailed = ["Failed", "BackOff"].contains(app.status.phase)
    return hasFailed || reason == "RolledBack" ? 1 : 0
  }

  /// The app's state after it has run for a moment, since many failures happen immediately.
  private static func steady(
    _ name: String, generation: Int64, _ client: APIClient, _ deadline: ContinuousClock.Instant
  ) async throws -> Fetched<V1.App> {
    var app = try await settled(name, generation: generation, client, deadline)
    for _ in 0..<steadyLooks where app.status.phase == "Running" {
      try await Task.sleep(for: steadyPause)
      app = try await settled(name, generation: generation, client, deadline)
    }
    // The status shows a crash only after it is on disk, which may take longer than these looks.
    guard app.status.phase == "Running",
      let state = try? await client.call("GET", "/v1/apps/\(APIClient.segment(name))/state")
    else { return app }
    return try await settled(name, generation: generation, crashes: V1.AppState(state).crashes ?? 0, client, deadline)
  }

  private static let steadyLooks = 6
  private static let steadyPause = Duration.milliseconds(50)

  /// A name derived from the file name if the manifest has none; "" if the node determines it.
  private static func nameOf(_ file: String, _ bytes: [UInt8]) -> String {
    guard let inspection = try? Inspection(bytes), inspection.manifest?.name.isEmpty != false,
      let last = file.split(separator: "/").last, let stem = last.split(separator: ".").first, stem.utf8.count <= 31,
      stem.utf8.allSatisfy({
        (0x61...0x7A).contains($0) || (0x30...0x39).contains($0) || $0 == UInt8(ascii: "-") || $0 == UInt8(ascii: "_")
      })
    else { return "" }
    return String(stem)
  }

  /// The requested capabilities that were not granted, and how to grant them.
  private static func withheld(_ resource: Fetched<V1.App>, from name: String) -> String {
    guard let denied = resource.status.capabilities?.denied.nonEmpty else { return "" }
    return "withheld: \(list(denied)); \"aether app grant \(Readable.line(name)) CAPABILITY\" grants it\n"
  }

  /// Waits until the node has applied a specification, or has reported why not.
  static func settled(
    _ name: String, generation: Int64, crashes: Int64 = 0, _ client: APIClient, _ deadline: ContinuousClock.Instant
  ) async throws -> Fetched<V1.App> {
    var resource = Fetched<V1.App>(answer: V1.Resource.empty)
    try await Waiting.poll(deadline) {
      resource = try await client.resource(V1.App.self, at: "/v1/apps/\(APIClient.segment(name))")
      let status = resource.status
      let phase = status.phase ?? "Pending"
      let isSeen = status.observedGeneration ?? 0 >= generation && status.crashes >= crashes
      let isUnderWay = ["Pending", "Starting"].contains(phase) || status.reason == "Installing"
      return (isSeen && !isUnderWay, "app \(name) is \(phase)")
    }
    return resource
  }

  /// `1.0 Running`, with the reason if there is one.
  private static func describe(_ resource: Fetched<V1.App>) -> String {
    let status = resource.status
    let words = [status.version, status.phase ?? "Pending"].compactMap { $0 }
    let message = status.message ?? ""
    return Readable.line(words.joined(separator: " ") + (message.isEmpty ? "" : ": \(message)"))
  }

  // MARK: Running

  private static func control(_ action: String, _ summary: String, _ discussion: String = "") -> Command {
    Command(action, summary, discussion: discussion, options: [deviceOption, .json], operands: [nameOperand]) {
      arguments in
      let client = try APIClient(arguments)
      var state = V1.AppState(
        try await client.call("POST", path(arguments, "control"), body: ["action": .string(action)]))
      for _ in 0..<steadyLooks where state.state == "running" {
        try await Task.sleep(for: steadyPause)
        state = V1.AppState(try await client.call("GET", path(arguments, "state")))
      }
      let words = ["app", arguments.operand("NAME") ?? "", state.version ?? "", state.state].filter { !$0.isEmpty }
      try Output.write(state.json, arguments, or: Readable.line(words.joined(separator: " ")) + "\n")
      let hasFailed = ["error", "failed"].contains(state.state)
      let hint = "\"aether app crashes \(arguments.operand("NAME") ?? "")\" shows why"
      if hasFailed { Output.error(state.message.map(Readable.line) ?? hint) }
      return hasFailed ? 1 : 0
    }
  }

  static let start = control("start", "Start an app and wait until it runs")
  static let stop = control("stop", "Stop an app", "It stays stopped even if the daemon restarts.")
  static let restart = control("restart", "Restart an app, or start it if it is stopped")
  static let rollback = control(
    "rollback", "Return to the previous version",
    "A second rollback undoes the first. The declared spec stays; changing it installs the app again.")

  static let send = Command(
    "send", "Send a command to a running app and print its answer",
    discussion: """
      The app receives COMMAND and, after a space, ARGUMENTS. "aether app info" lists the commands it accepts.
      examples:
        aether app send counter add 5
        aether app send thermostat set '{"target": 21}'
      """,
    options: [
      .value("timeout", nil, "SECONDS", "How long to wait for the answer, 1 to 60", default: "5"), deviceOption, .json,
    ],
    operands: [nameOperand, Operand("COMMAND", "such as set"), Operand("ARGUMENTS", "text or JSON", .optional)]
  ) { arguments in
    guard let seconds = Int64(arguments.value("timeout") ?? "") else {
      throw UsageError("--timeout is \"\(arguments.value("timeout") ?? "")\"; accepted: 1 to 60", path: arguments.path)
    }
    let body = V1.AppCommand(
      command: arguments.operand("COMMAND") ?? "", arguments: arguments.operand("ARGUMENTS")?.json,
      timeoutSeconds: seconds)
    let reply = V1.AppAnswer(try await APIClient(arguments).call("POST", path(arguments, "commands"), body: body.json))
    let answer = reply.answer ?? reply[.answerBase64] ?? .null
    try Output.write(reply.json, arguments, or: Readable.whole(answer.stringValue ?? answer.text()) + "\n")
    return 0
  }

  static let press = Command(
    "press", "Press buttons of the app that is on the screen, in order",
    operands: [nameOperand, Operand("BUTTON", "up, down, left, right, a, b, x, y or home", .atLeastOne)]
  ) { arguments in
    let (client, route) = (try APIClient(arguments), path(arguments, "buttons"))
    for button in arguments.allOperands("BUTTON") {
      for held in [[JSON.string(button)], []] {
        _ = try await client.call("POST", route, body: ["held": .array(held)])
        // Long enough for an app that looks at the buttons once a frame.
        try await Task.sleep(for: .milliseconds(100))
      }
    }
    return 0
  }

  // MARK: Capabilities

  private static func rights(_ word: String, _ summary: String, _ discussion: String) -> Command {
    Command(
      word, summary, discussion: discussion, options: [timeoutOption, .json],
      operands: [nameOperand, Operand("CAPABILITY", "such as network.use, storage.* or *", .atLeastOne)]
    ) { arguments in
      let deadline = try Waiting.deadline(arguments)
      let client = try APIClient(arguments)
      let names = arguments.allOperands("CAPABILITY").map { JSON.string($0) }
      let declared = try await client.call(
        "POST", path(arguments, "capabilities"), body: .object(JSONObject([(word, .array(names))])))
      let resource = try await settled(
        arguments.operand("NAME") ?? "", generation: V1.Resource(declared).metadata.generation, client, deadline)
      let capabilities = resource.status.capabilities ?? .empty
      try Output.write(
        capabilities.json, arguments,
        or: "granted: \(list(capabilities.granted))\ndenied:  \(list(capabilities.denied))\n")
      if word == "grant" { noteUnasked(arguments, capabilities.granted) }
      return 0
    }
  }

  /// Names the capabilities that had no effect.
  private static func noteUnasked(_ arguments: ParsedArguments, _ granted: [String]) {
    let registry = CapabilityRegistry()
    let has = registry.capabilities(named: granted)
    let rest = arguments.allOperands("CAPABILITY").filter { !registry.capabilities(named: [$0]).containsAny(of: has) }
    guard !rest.isEmpty else { return }
    Output.error(
      "its manifest does not ask for \(rest.joined(separator: ", ")); they take effect if a later version does")
  }

  static let grant = rights(
    "grant", "Grant an app capabilities that its manifest requests", "Takes effect immediately, also for a running app."
  )
  static let revoke = rights(
    "revoke", "Revoke capabilities of an app", "Takes effect immediately, also for a running app.")

  static func list(_ names: [String]) -> String {
    names.isEmpty ? "-" : Readable.whole(names.joined(separator: " "))
  }
}
