import Arguments
import Client
import CommonSchema
import DevicesSchema
import Glibc
import JSON
import Model

/// `aether device update` and `ddi-token`, and the part of `aether rollout` that is about firmware.
enum UpdateCommands {
  static let all = [update, token]
  static let rollout = Command(
    "rollout", "Roll out firmware to devices in stages",
    subcommands: [
      start, status, control("pause", "Pause a firmware rollout, so that no more devices start updating"),
      control("resume", "Resume a paused firmware rollout"),
      control("abort", "Abort a firmware rollout, and roll back the devices that it updated"),
    ])

  private static let file = Operand(
    "FILE", "an MCUboot image, an .akfw bundle, any file for DDI targets, or firmware/NAME", completion: .files)
  private static let timeout = Option.value("timeout", nil, "TIME", "How long to wait", default: "24h")
  private static let commonOptions: [Option] = [
    .value("deadline", nil, "TIME", "Time for a device to receive, start and confirm the firmware [default: 15m]"),
    .value("version", nil, "TEXT", "Version, for a file that is not an image"),
    .value("approval", nil, "swarm/NAME", "Swarm that must approve the rollout"), timeout,
  ]

  private static let start = Command(
    "start", "Upload firmware and roll it out",
    discussion: "example:  aether rollout start firmware-1.3.akfw --stages 1%,10%,100% --label site=a --wait",
    options: [
      .value(
        "stages", nil, "LIST", "Cumulative number of devices per stage, as percentages or counts", default: "100%"),
      .value("label", "l", "SELECTOR", "Only devices with these labels", isRepeatable: true),
      .value("name", nil, "NAME", "Name of the rollout [default: derived from the file name]"),
      .value("soak", nil, "TIME", "How long a device must stay healthy after the update [default: 1m]"),
      .value("max-failures", nil, "AMOUNT", "Number of failures to tolerate, such as 3 or 1% [default: 5%]"),
      .value("concurrency", nil, "N", "Number of devices to update at a time [default: 100]"),
      .flag("no-later-devices", nil, "Leave out devices that are enrolled or labeled after the start"),
      .flag("wait", nil, "Follow the rollout; fail if it is withdrawn"), .json,
    ] + commonOptions, operands: [file]
  ) { arguments in
    let (client, deadline) = (try APIClient(arguments), try Waiting.deadline(arguments))
    let labels = arguments.all("label").joined(separator: ",")
    let stages = (arguments.value("stages") ?? "").filter { !$0.isWhitespace }.split(separator: ",")
    let spec = JSON.object(["stages": .array(stages.map { .string(String($0)) })]).with([
      "device": arguments.isGiven("label") ? ["label": .string(labels)] : .none,
      "laterDevices": arguments.flag("no-later-devices") ? false : .none,
      "maxFailures": arguments.value("max-failures").map(JSON.string),
      "concurrency": arguments.value("concurrency").map { text in Int64(text).map(JSON.integer) ?? .string(text) },
    ])
    if !arguments.isGiven("label") {
      let devices = try await client.list(try await client.kind("devices"), selector: nil).items
      let boards = Set(devices.compactMap { Fetched<V1.Device>(answer: $0).status.board }).sorted()
      if boards.count > 1 {
        Output.error(
          "without --label it is for all devices, of these boards: "
            + Readable.whole(boards.prefix(8).joined(separator: ", ")))
      }
    }
    if let last = stages.last, last != "100%" {
      Output.error("devices beyond the last stage, \(last), will be skipped")
    }
    let progress = RolloutProgress(try await declare(spec, named: arguments.value("name"), arguments, client), client)
    if !arguments.wantsJSON { try Output.write("rollout \(progress.name) created\n") }
    let rollout = try await progress.follow(until: deadline, toEnd: arguments.flag("wait"))
    if arguments.flag("wait"), !arguments.wantsJSON { try Output.write(RolloutProgress.stages(rollout)) }
    return try RolloutProgress.conclude(rollout, arguments)
  }

  private static let update = Command(
    "update", "Update the firmware of one device",
    discussion:
      """
      Creates a rollout for the device. The rollout continues if this command exits, and waits while the
      device is offline.
      """,
    options: [
      .value("soak", nil, "TIME", "How long the device must stay healthy after the update", default: "0s"),
      .flag("no-wait", nil, "Do not wait for the update"),
    ] + commonOptions, operands: [Operand("NAME", "name of the device", completion: .dynamic("kind:devices")), file]
  ) { arguments in
    let (client, deadline) = (try APIClient(arguments), try Waiting.deadline(arguments))
    let device = arguments.operand("NAME") ?? ""
    _ = try await client.call("GET", "/v1/devices/\(APIClient.segment(device))")
    let name = try await declare(["device": ["name": .string(device)]], named: nil, for: device, arguments, client)
    let progress = RolloutProgress(name, client, isOfOneDevice: true)
    let rollout = try await progress.follow(until: deadline, toEnd: !arguments.flag("no-wait"))
    guard rollout.status.phase == "Completed", let member = try await progress.devices().first else {
      return try RolloutProgress.conclude(rollout, arguments)
    }
    guard member.state != "Skipped" else {
      throw APIError(.failedPrecondition, "device \(device) is skipped: \(Readable.whole(member.message))")
    }
    let verb = member.state == "Current" ? "already runs" : "runs"
    try Output.write("device \(device) \(verb) \(rollout.status.version ?? "")\n")
    return 0
  }

  private static let status = Command(
    "status", "Follow or list firmware rollouts",
    discussion: "If a deployment or pod has the same name as a firmware rollout, write rollout/NAME for the latter.",
    options: [
      .flag("no-wait", nil, "Firmware only: show the current status without waiting"),
      .flag("devices", nil, "Firmware only: list all devices of the rollout"),
      timeout, .json,
    ],
    operands: [
      Operand("NAME", "a deployment, pod or firmware rollout", .optional, completion: .dynamic("workloads:scale"))
    ]
  ) { arguments in
    let client = try APIClient(arguments)
    guard arguments.operand("NAME") != nil else {
      let kind = try await client.kind("rollouts")
      let items = try await client.list(kind, selector: nil).items
      var table = Table(["NAME", "PHASE", "VERSION", "UPDATED", "MESSAGE"])
      for item in items.sorted(by: { $0.metadata.createdAt < $1.metadata.createdAt }) {
        let status = Fetched<V1.Rollout>(answer: item).status
        table.add(
          [item.metadata.name, status.phase, status.version, status.progress, status.message].map {
            Readable.whole($0 ?? "")
          })
      }
      try Output.write(["items": items.json], arguments, or: table.text)
      return 0
    }
    let progress = RolloutProgress(name(arguments), client)
    let waits = !arguments.flag("no-wait") && !arguments.flag("devices")
    // The default is that for deployments, which take much less time.
    let deadline = arguments.isGiven("timeout") ? try Waiting.deadline(arguments) : .now + .seconds(86_400)
    let rollout = try await progress.follow(until: deadline, toEnd: waits)
    let devices = try await progress.devices(onlyTroubled: !arguments.flag("devices"))
    if !arguments.wantsJSON { try Output.write(RolloutProgress.stages(rollout) + RolloutProgress.table(devices)) }
    return try RolloutProgress.conclude(rollout, devices: devices, mayBeWithdrawn: !waits, arguments)
  }

  private static func name(_ arguments: ParsedArguments) -> String {
    String((arguments.operand("NAME") ?? "").trimmingPrefix("rollout/"))
  }

  private static func control(_ action: String, _ summary: String) -> Command {
    Command(
      action, summary,
      options: action == "pause"
        ? [.json] : [.flag("wait", nil, "Follow the rollout until it finishes"), timeout, .json],
      operands: [Operand("NAME", "a firmware rollout", completion: .dynamic("kind:rollouts"))]
    ) { arguments in
      let client = try APIClient(arguments)
      let progress = RolloutProgress(name(arguments), client)
      let deadline = action == "pause" ? .now + .seconds(60) : try Waiting.deadline(arguments)
      _ = try await client.call("POST", progress.path + "/control", body: ["action": .string(action)])
      let rollout = try await progress.follow(until: deadline, toEnd: arguments.flag("wait"))
      return try RolloutProgress.conclude(rollout, mayBeWithdrawn: action == "abort", arguments)
    }
  }

  // MARK: Declaring

  /// Declares the rollout together with its firmware, so that one approval covers both.
  ///
  /// - Returns: its name.
  private static func declare(
    _ spec: JSON, named given: String?, for device: String? = nil, _ arguments: ParsedArguments, _ client: APIClient
  ) async throws -> String {
    func find(_ plural: String, _ name: String) async throws -> JSON? {
      do { return try await client.call("GET", "/v1/\(plural)/\(APIClient.segment(name))") } catch let error as APIError
        where error.code == .notFound
      {
        return .none
      }
    }
    /// The first of `stem`, `stem-2`, … that is free or fits.
    func choose(_ plural: String, _ stem: String, fits: (JSON) -> Bool = { _ in false }) async throws -> (String, JSON?)
    {
      for number in 1...1000 {
        let name = number == 1 ? stem : "\(stem)-\(number)"
        let found = try await find(plural, name)
        if found.map(fits) ?? true { return (name, found) }
      }
      throw APIError(.alreadyExists, "\(plural) \(stem) to \(stem)-1000 exist; delete some")
    }
    let path = arguments.operand("FILE") ?? ""
    var documents: [JSON] = []
    let (firmware, artifact): (String, String)
    if path.hasPrefix("firmware/"), access(path, F_OK) != 0 {
      firmware = String(path.dropFirst("firmware/".count))
      guard let found = try await find("firmwares", firmware) else {
        throw APIError(.notFound, "\(path) is neither a file nor the name of a firmware")
      }
      artifact = Fetched<V1.Firmware>(answer: found).spec.source.artifact ?? ""
    } else {
      let upload = try FirmwareUpload(path)
      artifact = try await upload.send(client)
      let wanted = JSON.object(["source": ["artifact": .string(artifact)], "fileName": .string(upload.fileName)])
        .with(["version": arguments.value("version").map(JSON.string)])
      let stem = upload.fileName.replacing(/\.[A-Za-z]+$/, with: "")
      let (name, found) = try await choose("firmwares", resourceName(stem)) {
        V1.Resource($0).spec == wanted && V1.Resource($0).metadata.deletedAt == nil
      }
      firmware = name
      if found == nil {
        documents.append(["kind": .string(V1.Firmware.kind), "metadata": ["name": .string(name)], "spec": wanted])
      }
    }
    if let given, try await find("rollouts", given) != nil {
      throw APIError(.alreadyExists, "rollout \(given) already exists")
    }
    let stem = resourceName((device.map { "\($0)-" } ?? "") + firmware)
    let name = if let given { given } else { try await choose("rollouts", stem).0 }
    documents.append([
      "kind": .string(V1.Rollout.kind),
      "metadata": JSON.object(["name": .string(name)]).with(["approval": arguments.value("approval").map(JSON.string)]),
      "spec": spec.with([
        "firmware": .string(firmware), "artifact": .string(artifact), "soak": arguments.value("soak").map(JSON.string),
        "deadline": arguments.value("deadline").map(JSON.string),
      ]),
    ])
    _ = try await client.call("POST", "/v1/apply", body: .array(documents))
    return name
  }

  /// Leaves room for a number.
  private static func resourceName(_ text: String) -> String {
    let words = text.lowercased().prefix(56).split { !($0.isASCII && ($0.isLetter || $0.isNumber)) }
    return words.isEmpty ? "firmware" : words.joined(separator: "-")
  }

  // MARK: DDI

  private static let token = Command(
    "ddi-token", "Create, list or revoke tokens for hawkBit clients, such as SWUpdate",
    discussion: """
      With NAME, it creates the device if needed and prints a target token, which replaces the previous
      one. Without arguments, it lists the tokens.
      example:  swupdate -k cert.pem -u "-u https://node:7443/ddi -t default -i pump-1 -k $(aether device ddi-token pump-1)"
      """,
    options: [
      .flag("gateway", nil, "Create a gateway token, valid for any target; a target is created at its first poll"),
      .value("label", "l", "NAME=VALUE", "Label for the device, or for the gateway's devices", isRepeatable: true),
      .value("revoke", nil, "ID", "Revoke this token"), .json,
    ], operands: [Operand("NAME", "name of the device", .optional, completion: .dynamic("kind:devices"))]
  ) { arguments in
    let (client, path) = (try APIClient(arguments), "/v1/firmware-tokens")
    let creates = arguments.operand("NAME") != nil || arguments.flag("gateway") || arguments.isGiven("label")
    if let id = arguments.value("revoke") {
      guard !creates else { throw UsageError("--revoke cannot be combined with other options", path: arguments.path) }
      _ = try await client.call("DELETE", "\(path)/\(APIClient.segment(id))")
      try Output.write(["id": .string(id)], arguments, or: "token \(id) revoked\n")
    } else if creates {
      var labels: JSONObject = [:]
      for label in arguments.all("label") {
        let parts = label.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
        guard parts.count == 2 else {
          throw UsageError("--label is \"\(label)\"; accepted: NAME=VALUE", path: arguments.path)
        }
        labels[parts[0]] = .string(parts[1])
      }
      let body = JSON.object(["gateway": .bool(arguments.flag("gateway")), "labels": .object(labels)])
        .with(["device": arguments.operand("NAME").map(JSON.string)])
      let answer = try await client.call("POST", path, body: body)
      try Output.write(answer, arguments, or: (V1.FirmwareToken(answer).token ?? "") + "\n")
    } else {
      var table = Table(["ID", "DEVICE", "CREATED"])
      let answer = try await client.call("GET", path)
      for item in V1.ListFirmwareTokensAnswer(answer).items {
        table.add([item.id, item.device ?? "(gateway)", item.createdAt])
      }
      try Output.write(answer, arguments, or: table.text)
    }
    return 0
  }
}
