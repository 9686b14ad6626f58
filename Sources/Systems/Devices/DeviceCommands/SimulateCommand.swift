import Arguments
import Client
import DeviceAgent
import DevicesSchema
import JSON
import Model

enum SimulateCommand {
  private static let transports = ["udp", "websocket", "mqtt", "serial"]

  static let command = Command(
    "simulate", "Simulate many devices in this process until interrupted",
    discussion: """
      They run the same code as real devices, with in-memory flash. They get the label simulated=true, and
      Byzantine ones also byzantine=KIND. Their keys are lost when this process exits, so delete them
      afterwards: aether delete devices -l simulated=true

      examples:
        aether device simulate --count 100 --label site=a
        aether device simulate --count 10000 --transport udp,websocket,mqtt --byzantine 1% --trust firmware.pub
      """,
    options: [
      .value("count", "n", "COUNT", "Number of devices", default: "10"),
      .value(
        "transport", nil, "LIST", "Transports, assigned round-robin: udp, websocket, mqtt, serial", default: "udp"),
      .value("prefix", nil, "TEXT", "Name the devices TEXT-0, TEXT-1, …", default: "sim"),
      .value("label", "l", "NAME=VALUE", "Label for the devices", isRepeatable: true),
      .value(
        "byzantine", nil, "SHARE", "Number of misbehaving devices: a count, or a percentage such as 1%", default: "0"),
      .value(
        "token", nil, "TOKEN", "Enrol with this token instead of creating tokens; labels then come from the token"),
      RunCommands.setOption, RunCommands.trustOption,
    ]
  ) { arguments in
    let plan = try Plan(arguments)
    let keys = try RunCommands.firmwareKeys(arguments)
    let client = try APIClient(arguments)
    let servers = try await RunCommands.servers(client)
    for transport in plan.transports where servers[transport] == nil {
      throw APIError(
        .failedPrecondition,
        "the daemon accepts no devices over \(transport); see devices.\(transport) in its configuration")
    }
    var tokens: [Misbehaviour?: String] = [:]
    for (misbehaviour, group) in Dictionary(grouping: 0..<plan.count, by: plan.misbehaviour) {
      var labels = plan.labels.merging(["simulated": "true"]) { given, _ in given }
      labels["byzantine"] = misbehaviour?.rawValue ?? labels["byzantine"]
      let request: JSON = [
        "uses": .integer(Int64(group.count)), "labels": .object(JSONObject(labels.map { ($0, .string($1)) })),
      ]
      tokens[misbehaviour] =
        if let token = plan.token { token } else {
          V1.IssuedDeviceToken(try await client.call("POST", "/v1/device-tokens", body: request)).token
        }
    }
    let members = (0..<plan.count).map { number in
      let (transport, misbehaviour) = (plan.transports[number % plan.transports.count], plan.misbehaviour(of: number))
      var settings = plan.settings
      settings["server"] = transport == "serial" ? "serial" : servers[transport] ?? ""
      (settings["name"], settings["token"]) = ("\(plan.prefix)-\(number)", tokens[misbehaviour])
      return SimulatedFleet.Member(settings: settings, misbehaviour: misbehaviour)
    }
    let serialPath = servers["serial"].map { String($0.trimmingPrefix("unix:")) }
    return try await RunCommands.untilSignal {
      let fleet = try SimulatedFleet(members, serialPath: serialPath, firmwareKeys: keys)
      do {
        try await fleet.start(patience: .seconds(60))
        try Output.write("\(members.count) of \(members.count) devices are online\n")
        while true { try await Task.sleep(for: .seconds(3600)) }
      } catch {
        await fleet.stop()
        throw error
      }
    }
  }

  private struct Plan {
    let count: Int
    let byzantine: Int
    let transports: [String]
    let prefix: String
    let labels: [String: String]
    let settings: [String: String]
    let token: String?

    init(_ arguments: ParsedArguments) throws {
      func invalid(_ name: String, _ accepted: String) -> UsageError {
        UsageError("--\(name) is \"\(arguments.value(name) ?? "")\"; accepted: \(accepted)", path: arguments.path)
      }
      guard let count = Int(arguments.value("count") ?? ""), (1...100_000).contains(count) else {
        throw invalid("count", "1 to 100000")
      }
      self.count = count
      let share = arguments.value("byzantine") ?? ""
      let wanted = share.hasSuffix("%") ? Double(share.dropLast()).map { $0 * Double(count) / 100 } : Double(share)
      guard let wanted, (0...Double(count)).contains(wanted) else {
        throw invalid("byzantine", "0 to \(count), or 0% to 100%")
      }
      byzantine = Int(wanted.rounded(.up))
      transports = (arguments.value("transport") ?? "").split(separator: ",").map(String.init)
      guard !transports.isEmpty, transports.allSatisfy(SimulateCommand.transports.contains) else {
        throw invalid("transport", "some of \(SimulateCommand.transports.joined(separator: ","))")
      }
      prefix = arguments.value("prefix") ?? ""
      guard prefix.wholeMatch(of: /[A-Za-z0-9][A-Za-z0-9_-]{0,39}/) != nil else {
        throw invalid("prefix", "1 to 40 of a-z, A-Z, 0-9, _ and -")
      }
      (labels, settings) = (try RunCommands.pairs("label", arguments), try RunCommands.pairs("set", arguments))
      token = try RunCommands.token(arguments)
      guard token == nil || labels.isEmpty else {
        throw UsageError("--token and --label cannot be combined", path: arguments.path)
      }
    }

    /// The Byzantine ones are the last, so that they too take the transports in turn.
    func misbehaviour(of number: Int) -> Misbehaviour? {
      let place = number - (count - byzantine)
      return place < 0 ? nil : Misbehaviour.allCases[place % Misbehaviour.allCases.count]
    }
  }
}
