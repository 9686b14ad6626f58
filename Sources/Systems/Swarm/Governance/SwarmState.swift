import Consensus
import JSON
import Model

/// What a member asks the swarm to record. On the wire it is a JSON object with `op`.
public enum Operation: String, Sendable {
  case propose, ballot, withdraw, renew, report, discover
  /// Changes nothing: its result is what the members sign about an initiative.
  case certify
  /// Carries one of ``SwarmState/consents``. It is always refused, as by version 1.
  case announce
  case upgrade
  case supersede, override, load, enrol, send, receive

  /// Of the protocol, from which on it exists.
  var version: Int { [.supersede, .override, .load, .enrol, .send, .receive].contains(self) ? 2 : 1 }

  public func payload(_ fields: JSON) -> [UInt8] { fields.with(["op": .string(rawValue)]).bytes() }
}

/// A line of the swarm's history.
public struct SwarmEvent: Sendable {
  public var number: UInt64
  public var height: UInt64
  public var time: UInt64
  public var kind: String
  /// 0: none.
  public var initiative: UInt64
  public var text: String

  public var json: JSON {
    .fields([
      "number": .count(number), "height": .count(height), "time": .time(time), "kind": .string(kind),
      "initiative": initiative == 0 ? .none : .count(initiative), "text": .string(text),
    ])
  }
}

/// The replicated state of a swarm. Every member computes the same from the same log, so nothing here may depend on a
/// clock, on randomness or on the order of a dictionary.
public struct SwarmState: Sendable {
  static let eventsMax = 4096
  static let discoveriesMax = 500

  let cluster: Cluster
  public internal(set) var charter: Charter
  /// In the order of their ids.
  public internal(set) var open: [Initiative] = []
  /// The most recent ones, in the order in which they ended.
  public internal(set) var closed: [Initiative] = []
  public internal(set) var events: [SwarmEvent] = []
  public internal(set) var discoveries: [JSON] = []
  public internal(set) var convictions: [JSON] = []
  /// Former members, which erase their keys.
  public internal(set) var departed: [ID] = []
  /// Since the foundation: `proposed`, `approved`, `decided`, `tasksDone`, `discovered`, `burned`.
  public internal(set) var totals: [String: UInt64] = [:]
  /// The member that holds a resource, by ``SwarmTask/subject``.
  var placements: [String: String] = [:]
  /// Of the protocol.
  public internal(set) var version: Int
  public internal(set) var agents: [SwarmAgent] = []
  public internal(set) var messages: [AgentMessage] = []
  /// By member.
  public internal(set) var loads: [String: NodeLoad] = [:]
  var placingSince: UInt64?
  /// Since when the tasks of a group have had no agent that could take them.
  var unservedSince: [String: UInt64] = [:]
  /// The members' signatures for the latest version. Earlier releases do not keep them, so they are in no snapshot.
  public internal(set) var consents: [String: String] = [:]

  // Of the slot that is being executed.
  public private(set) var height: UInt64 = 0
  public private(set) var time: UInt64 = 0
  var epochMembers: [Member] = []

  public init(_ charter: Charter, in cluster: Cluster, version: Int) {
    self.charter = charter
    self.cluster = cluster
    self.version = version
  }

  public var swarm: ID { cluster.id }

  public func initiative(_ id: UInt64) throws(APIError) -> Initiative {
    if let found = open.first(where: { $0.id == id }) ?? closed.last(where: { $0.id == id }) { return found }
    let isKnown = id > 0 && id <= totals["proposed", default: 0]
    throw isKnown
      ? APIError(.compacted, "initiative \(id) has ended, and is no longer kept")
      : APIError(.notFound, "initiative \(id) does not exist")
  }

  mutating func begin(seq: UInt64, time: UInt64, configuration: Configuration) {
    (height, self.time, epochMembers) = (seq, time, configuration.members)
    for index in charter.seats.indices
    where configuration.member(charter.seats[index].id)?.key == charter.seats[index].key {
      charter.seats[index].formerKey = nil
    }
    advance()
  }

  /// A refusal changes nothing.
  public mutating func perform(_ payload: [UInt8], by member: String) throws(APIError) -> JSON {
    guard let json = try? JSON.parse(payload), let operation = Operation(rawValue: json["op"].text) else {
      throw .invalid("op", "is not known")
    }
    try requireVersion(operation.version, for: operation.rawValue)
    var result: JSON = [:]
    switch operation {
    case .propose: result = ["id": .count(try propose(json, through: member))]
    case .ballot: try cast(Ballot(json["ballot"] ?? .null), on: json["initiative"].count, through: member)
    case .withdraw: try withdraw(json["initiative"].count, by: json["proposer"].text, through: member)
    case .renew, .report: try report(json, isFinal: operation == .report, by: member)
    case .discover: result = ["added": .array(discover(json["items"].items, by: member))]
    case .certify: result = certificate(of: try initiative(json["initiative"].count))
    case .announce:
      if let seat = charter.seat(member) { recordConsent(json, from: seat) }
      throw APIError(.conflict, "an announcement changes nothing")
    case .upgrade: try upgrade(json)
    case .supersede: try supersede(json["initiative"].count, json["message"].text, by: member)
    case .override: note("override", 0, "on \(member): \(json["text"].text)")
    case .load: loads[member] = NodeLoad(json, at: time)
    case .enrol: try enrol(json, by: member)
    case .send: result = ["recipients": .array(try send(json).map(JSON.string))]
    case .receive: try receive(json, by: member)
    }
    advance()
    return result
  }

  /// Results become part of the state, so they do not say why: the wording of messages may differ between members.
  mutating func execute(_ payload: [UInt8], by client: ID) -> Outcome {
    guard let member = seat(of: client), !member.isInvited else { return Outcome(.unauthorized) }
    return (try? perform(payload, by: member.name)).map { Outcome(.ok, $0.bytes()) } ?? Outcome(.invalid)
  }

  func seat(of client: ID) -> Seat? { charter.seats.first { $0.keys.contains { cluster.client(with: $0) == client } } }

  mutating func note(_ kind: String, _ initiative: UInt64 = 0, _ text: String) {
    if events.count >= Self.eventsMax { events.removeFirst(Self.eventsMax / 8) }
    events.append(
      SwarmEvent(
        number: (events.last?.number ?? 0) + 1, height: height, time: time, kind: kind, initiative: initiative,
        text: text.cut(to: 400)))
  }

  /// - Returns: the URLs that are new.
  private mutating func discover(_ items: [JSON], by member: String) -> [JSON] {
    var (known, added) = (Set(discoveries.map { Array($0["url"].text.utf8) }), [JSON]())
    for item in items.prefix(100) where item["url"]?.stringValue != nil && item.bytes().count <= 4096 {
      guard known.insert(Array(item["url"].text.utf8)).inserted else { continue }
      discoveries.append(item.with(["member": .string(member), "createdAt": .time(time)]))
      added.append(item["url"] ?? .null)
    }
    discoveries = discoveries.suffix(Self.discoveriesMax)
    totals["discovered", default: 0] += UInt64(added.count)
    if !added.isEmpty { note("discovered", 0, "\(member) has found \(added.count)") }
    return added
  }

  // MARK: Snapshots

  /// What changes least comes first, so that most pages stay the same.
  var json: JSON {
    func stored(_ initiative: Initiative) -> JSON { initiative.json.with(["warrant": .string(initiative.warrant)]) }
    func sorted(_ map: [String: JSON]) -> JSON {
      .array(map.sorted { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) }.map { [.string($0), $1] })
    }
    let json: JSON = [
      "format": .count(version), "closed": .array(closed.map(stored)), "events": .array(events.map(\.json)),
      "discoveries": .array(discoveries), "charter": charter.json, "open": .array(open.map(stored)),
      "convictions": .array(convictions), "departed": .array(departed.map { .string($0.hex) }),
      "totals": sorted(totals.mapValues { .count($0) }), "placements": sorted(placements.mapValues { .string($0) }),
      "height": .count(height), "time": .count(time),
    ]
    guard version >= 2 else { return json }
    return json.with([
      "messages": .array(messages.map(\.json)), "agents": .array(agents.map(\.json)),
      "loads": sorted(loads.mapValues(\.json)), "placingSince": placingSince.map { .count($0) },
      "unservedSince": sorted(unservedSince.mapValues { .count($0) }),
    ])
  }

  init(snapshot: [UInt8], in cluster: Cluster) throws {
    let json = try JSON.parse(snapshot, limits: JSONLimits(depthMax: 80, sizeMax: .max))
    let version = Int(clamping: json["format"].whole)
    guard (1...Self.latestVersion).contains(version) else {
      throw APIError.invalid("format", "is not known", accepted: "up to \(Self.latestVersion)")
    }
    self.init(try Charter(json["charter"] ?? [:]), in: cluster, version: version)
    agents = json["agents"].items.map(SwarmAgent.init)
    messages = json["messages"].items.map(AgentMessage.init)
    placingSince = json["placingSince"].map { Optional($0).count }
    for pair in json["unservedSince"].items.map(\.arrayValue) { unservedSince[(pair?.first).text] = (pair?.last).count }
    for pair in json["loads"].items.map(\.arrayValue) {
      loads[(pair?.first).text] = NodeLoad(pair?.last ?? [:], at: (pair?.last?["time"]).time)
    }
    (open, closed) = (try json["open"].items.map(Initiative.init), try json["closed"].items.map(Initiative.init))
    events = json["events"].items.map {
      SwarmEvent(
        number: $0["number"].count, height: $0["height"].count, time: $0["time"].time, kind: $0["kind"].text,
        initiative: $0["initiative"].count, text: $0["text"].text)
    }
    (discoveries, convictions) = (json["discoveries"].items, json["convictions"].items)
    (departed, height, time) = (
      json["departed"].words.compactMap(ID.init(hex:)), json["height"].count, json["time"].count
    )
    for pair in json["totals"].items.map(\.arrayValue) { totals[(pair?.first).text] = (pair?.last).count }
    for pair in json["placements"].items.map(\.arrayValue) { placements[(pair?.first).text] = (pair?.last).text }
  }
}

/// ``SwarmState`` as a replica drives it.
public final class SwarmApplication: Application {
  public private(set) var state: SwarmState

  public init(_ state: SwarmState) { self.state = state }

  public var members: [Member] { state.charter.members }
  public func admits(_ client: ID) -> Bool { state.seat(of: client) != nil }
  public func execute(_ payload: [UInt8], by client: ID) -> Outcome { state.execute(payload, by: client) }
  public func accept(_ key: Key, from client: ID) { state.accept(key, from: client) }
  public func convict(_ member: ID, by evidence: Evidence) { state.convict(member, by: evidence) }
  public func snapshot() -> [UInt8] { state.json.bytes() }

  public func begin(seq: UInt64, time: UInt64, configuration: Configuration) {
    state.begin(seq: seq, time: time, configuration: configuration)
  }

  public func restore(_ snapshot: [UInt8]) -> Bool {
    guard let restored = try? SwarmState(snapshot: snapshot, in: state.cluster) else { return false }
    state = restored
    return true
  }
}

extension String {
  /// By bytes, since what counts as one character depends on the version of Unicode.
  func cut(to bytes: Int) -> String { String(decoding: utf8.prefix(bytes), as: UTF8.self) }
}
