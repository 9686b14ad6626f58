import AppsSchema
import AutomataSchema
import DeviceModel
import DevicesSchema
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Store
import Wiring

struct PlacementRoutes: Sendable {
  private static let timelineDevicesMax = 64

  let gateway: Gateway
  let placers: Placers

  var all: [Route] {
    [
      Route(.get, "/v1/automata/{name}/devices") { [self] in try await devices(of: V1.Automaton.kind, $0, $1) }.with(
        .needsOnlyStore),
      Route(.get, "/v1/apps/{name}/devices") { [self] in try await devices(of: V1.App.kind, $0, $1) }.with(
        .needsOnlyStore),
      Route(.get, "/v1/devices/{name}/placements", placements),
      Route(.post, "/v1/devices/{name}/rewind", rewindDevice),
      Route(.post, "/v1/device-rewinds", rewindDevices),
      Route(.get, "/v1/device-connections", connections),
      Route(.get, "/v1/device-timeline", timeline),
    ]
  }

  private func check(_ request: HTTPRequest, query: Set<String> = []) throws(APIError) {
    try request.checkQuery(query)
    try request.requireAccept("application/json")
  }

  private func devices(of kind: String, _ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try check(request)
    let work = try await gateway.store.get(try gateway.key(kind: kind, context))
    return .json(["items": .array(await placers.existing(work.metadata.owner)?.devices(of: work) ?? [])])
  }

  @Sendable private func placements(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try check(request)
    let (key, caller) = (
      try await gateway.store.get(try gateway.key(kind: V1.Device.kind, context)).key, try context.caller()
    )
    let items = await placers[key.owner].placements(on: key.name)
    return .json([
      "items": .array(
        items.filter {
          gateway.allows(.get, kind: V1.Placement($0).kind ?? "", name: V1.Placement($0).name ?? "", by: caller)
        })
    ])
  }

  @Sendable private func connections(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try check(request)
    let caller = try context.caller()
    let items = await placers.existing(caller.user)?.connections().filter { item in
      [V1.DeviceConnection(item).from, V1.DeviceConnection(item).to].allSatisfy {
        gateway.allows(.get, kind: V1.Automaton.kind, name: $0.automaton, by: caller)
      }
    }
    return .json(["items": .array(items ?? [])])
  }

  // MARK: Rewinding

  @Sendable private func rewindDevice(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try check(request)
    let name = try gateway.key(kind: V1.Device.kind, context).name
    var reader = try FieldReader(try await request.document(), path: "")
    return try await rewind([name], &reader, by: try context.caller())
  }

  @Sendable private func rewindDevices(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try check(request)
    var reader = try FieldReader(try await request.document(), path: "")
    let names = try Self.names(try reader.stringArray("devices"), most: RewindRequest.devicesMax)
    return try await rewind(names, &reader, by: try context.caller())
  }

  private func rewind(_ devices: [String], _ reader: inout FieldReader, by caller: Caller) async throws -> HTTPResponse
  {
    var request = RewindRequest(devices: devices, time: try Self.time(try reader.string("to"), field: "to"))
    request.automata = try reader.stringArray("automata")
    request.isNetwork = try reader.optionalBool("network") ?? false
    request.isDryRun = try reader.optionalBool("dryRun") ?? false
    try reader.refuseUnknown()
    let rewind = try await placers.authorized(request, gateway, by: caller)
    // In a task of its own, since a client that leaves must not leave it half done.
    return .json(try await Task { try await rewind() }.value)
  }

  // MARK: The timeline

  @Sendable private func timeline(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try check(request, query: ["devices", "from", "through", "limit"])
    let owner = try context.caller().user
    let limit = Int(try request.queryInteger("limit", 1...5000) ?? 500)
    let (from, through) = (
      try request.query("from").first.map { try Self.time($0, field: "from") },
      try request.query("through").first.map { try Self.time($0, field: "through") }
    )
    var devices = await placers.existing(owner)?.devicesWithAutomata(Self.timelineDevicesMax) ?? []
    if let given = request.query("devices").first {
      devices = try Self.names(given.split(separator: ",").map(String.init), most: Self.timelineDevicesMax)
      for name in devices {
        _ = try await gateway.store.get(ResourceKey(owner: owner, kind: V1.Device.kind, name: name))
      }
    }
    var events: [(device: String, record: DeviceRecord)] = []
    for name in devices {
      let key = ResourceKey(owner: owner, kind: V1.Device.kind, name: name)
      let records = try await placers.surroundings.history.records(
        of: key, [.events], from: from, through: through, limit: limit)
      events = (events + records.map { (name, $0) }).sorted { $0.1.cursor < $1.1.cursor }.suffix(limit)
    }
    func place(_ device: String, _ record: DeviceRecord) -> JSONObject {
      [
        "cursor": .integer(record.cursor), "at": .string(record.at.description), "device": .string(device),
        "source": .string(record.source),
      ]
    }
    let byCursor = Dictionary(events.map { ($0.record.cursor, $0) }) { first, _ in first }
    var (items, deliveries): ([JSON], [JSON]) = ([], [])
    for (device, record) in events {
      var item = record.fields
      for member in place(device, record).members { item[member.name] = member.value }
      items.append(.object(item))
      guard let cause = record.cause, let sent = byCursor[cause.cursor] else { continue }
      deliveries.append([
        "from": .object(place(sent.device, sent.record)), "to": .object(place(device, record)),
        "name": record.fields["name"] ?? "", "value": record.fields["value"] ?? .null,
      ])
    }
    return .json([
      "devices": .array(devices.map { .string($0) }), "items": .array(items), "deliveries": .array(deliveries),
    ])
  }

  // MARK: Reading

  private static func names(_ names: [String], most: Int) throws(APIError) -> [String] {
    guard (1...most).contains(names.count) else {
      throw .invalid("devices", "has \(names.count) names", accepted: "1 to \(most)")
    }
    if let bad = names.first(where: { !ResourceName.isValid($0, allowsUnderscores: true) }) {
      throw .invalid("devices", "has \"\(bad.prefix(80))\"", accepted: ResourceName.accepted)
    }
    return Set(names).sorted()
  }

  private static func time(_ text: String, field: String) throws(APIError) -> Timestamp {
    if let time = Timestamp(text) { return time }
    let now = Timestamp.now().milliseconds
    guard text.hasPrefix("-"), let age = Quantity.parse(String(text.dropFirst()), .duration), (0...now).contains(age)
    else {
      throw .invalid(field, "is \"\(text.prefix(80))\"", accepted: "a time such as 2026-01-31T12:00:00Z, or -30s")
    }
    return Timestamp(milliseconds: now - age)
  }
}

extension Placers {
  /// Checks rights and approvals for all that a rewind concerns.
  ///
  /// - Returns: carries it out.
  func authorized(
    _ request: RewindRequest, _ gateway: Gateway, by caller: Caller
  ) async throws -> @Sendable () async throws -> JSON {
    guard request.time <= .now() else {
      throw APIError.invalid("to", "is in the future", accepted: "a time in the past")
    }
    func key(_ kind: String, _ name: String) -> ResourceKey { ResourceKey(owner: caller.user, kind: kind, name: name) }
    for name in request.devices { _ = try await gateway.store.get(key(V1.Device.kind, name)) }
    let placer = self[caller.user]
    let members = try await placer.members(of: request)
    let keys = Set(members.flatMap { [key(V1.Device.kind, $0.device), key(V1.Automaton.kind, $0.automaton)] }).sorted()
    for key in keys { try gateway.authorize(.control, kind: key.kind, name: key.name, by: caller) }
    for key in keys where !request.isDryRun { try await gateway.requireApproval(toAccess: key, by: caller) }
    return { try await placer.rewind(request, allowed: members) }
  }
}
