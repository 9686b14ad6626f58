import Async
import Automata
import DataItems
import DeviceModel
import DeviceProtocol
import JSON
import Model
import Wiring

public struct RewindRequest: Sendable {
  static let devicesMax = 256

  var devices: [String]
  /// Only these of their automata; empty: all.
  public var automata: [String] = []
  /// Also all that are connected with them, directly or not.
  var isNetwork = false
  var time: Timestamp
  var isDryRun = false

  public init(devices: [String], time: Timestamp) {
    self.devices = devices
    self.time = time
  }
}

/// Puts automata back into a state that they had together.
extension Placer {
  /// Records of a device that are searched for a snapshot.
  private static let recordsMax = 20_000

  private struct Step {
    let instance: Instance
    var log: RunLog
    var state: String
    var inputs: PlacedAutomaton.Values
    var others: PlacedAutomaton.Values
    var inFlight: [Delivery] = []
    var json: JSONObject
  }

  /// The automata that a request concerns, for access rules.
  func members(of request: RewindRequest) throws(APIError) -> [(device: String, automaton: String)] {
    try instances(of: request).map { ($0.site.name, $0.work.name) }
  }

  private func instances(of request: RewindRequest) throws(APIError) -> [Instance] {
    var found: [Instance] = []
    var seen: Set<ObjectIdentifier> = []
    func add(_ instances: [Instance]) {
      // Those that a device has never run have no history, and take no part. Neither do those with
      // `spec.stopped`, which a rewind would start.
      found += instances.filter {
        !$0.work.isApp && !$0.work.isStopped && ($0.mark != nil || $0.obstacle == nil)
          && seen.insert(ObjectIdentifier($0)).inserted
      }
    }
    for name in request.devices {
      let all = sites[name]?.instances.values.filter { !$0.work.isApp } ?? []
      let chosen = all.filter { request.automata.isEmpty || request.automata.contains($0.work.name) }
      guard !chosen.isEmpty else {
        throw APIError(.failedPrecondition, "no \(all.isEmpty ? "" : "such ")automaton is placed on device \(name)")
      }
      add(chosen)
    }
    var next = 0
    while request.isNetwork, next < found.count {
      let instance = found[next]
      next += 1
      for channel in wiring.byTarget[instance.work.name] ?? [] { add(sources(of: instance, channel)) }
      for channel in wiring.bySource[instance.work.name] ?? [] { add(targets(of: instance, channel)) }
      guard Set(found.map(\.site.name)).count <= RewindRequest.devicesMax else {
        throw APIError(.failedPrecondition, "the network has more than \(RewindRequest.devicesMax) devices")
      }
    }
    guard !found.isEmpty else { throw APIError(.failedPrecondition, "no automaton runs on these devices") }
    return found.sorted { ($0.site.name, $0.work.name) < ($1.site.name, $1.work.name) }
  }

  /// - Parameter allowed: the ``members(of:)`` that the caller may control.
  func rewind(_ request: RewindRequest, allowed: [(device: String, automaton: String)]) async throws(APIError) -> JSON {
    drain()
    let members = try instances(of: request)
    guard members.elementsEqual(allowed, by: { ($0.site.name, $0.work.name) == $1 }) else {
      throw APIError(.conflict, "placements have changed meanwhile; try again")
    }
    if !request.isDryRun { for member in members { try requireLoaded(member) } }
    let steps = try await plan(members, at: request.time)
    if !request.isDryRun { try await carryOut(steps, to: request.time) }
    let parts = steps.map { "\($0.instance.work.name) \($0.json["fingerprint"].text)" }.sorted()
    return [
      "to": .string(request.time.description), "dryRun": .bool(request.isDryRun),
      "fingerprint": .string(Cut.fingerprint(.array(parts.map { .string($0) }))),
      "items": .array(steps.map { .object($0.json) }),
    ]
  }

  // MARK: Deciding

  private func plan(_ members: [Instance], at time: Timestamp) async throws(APIError) -> [Step] {
    var logs: [RunLog] = []
    var read: (device: String, records: [DeviceRecord]) = ("", [])
    for member in members {
      if read.device != member.site.name {
        let records = try await surroundings.history.records(
          of: member.site.key, [.events, .snapshots], from: nil, through: time, limit: Self.recordsMax)
        read = (member.site.name, records.sorted { $0.cursor < $1.cursor })
      }
      let own = read.records.filter { $0.source == member.work.name && $0.at >= member.work.createdAt }
      logs.append(RunLog(device: member.site.name, automaton: member.work.name, records: own))
    }
    var steps: [Step] = []
    for (member, log) in zip(members, Cut.latest(logs, at: time)) { steps.append(try step(member, log, at: time)) }
    let positions = Dictionary(uniqueKeysWithValues: members.enumerated().map { (ObjectIdentifier($1), $0) })
    for index in steps.indices {
      let target = steps[index]
      var inFlight: [Delivery] = []
      for channel in wiring.byTarget[target.log.automaton] ?? [] {
        let senders = sources(of: target.instance, channel).compactMap { positions[ObjectIdentifier($0)] }
        for source in senders.map({ steps[$0] }) {
          let (output, input) = (channel.source.name, channel.connection.input)
          for record in Cut.inFlight(from: source.log, output: output, to: target.log, input: input) {
            let given = JSONObject([(output, record.fields["value"] ?? .null)])
            guard let sent = try? source.instance.work.automaton?.read(given, false).first?.value,
              let value = channel.connection.convert(sent)
            else { continue }
            let sample = Sample(value: sent, device: source.log.device, cursor: record.cursor)
            inFlight.append(Delivery(channel: channel, sample: sample, value: value))
          }
        }
      }
      steps[index].inFlight = inFlight.sorted { $0.sample.cursor ?? 0 < $1.sample.cursor ?? 0 }.suffix(Inbox.countMax)
      steps[index].json["inFlight"] = .array(
        steps[index].inFlight.map { ["name": .string($0.channel.connection.input), "value": $0.value.shown] })
    }
    return steps
  }

  private func step(_ instance: Instance, _ log: RunLog, at time: Timestamp) throws(APIError) -> Step {
    guard let automaton = instance.work.automaton, let last = log.records.last, let past = log.replayed() else {
      throw APIError(.failedPrecondition, "there is no history of \(instance.title) at \(time)")
    }
    let model = instance.model ?? automaton.image.model
    guard !model.states.contains(where: \.isParallel) else {
      throw APIError(.failedPrecondition, "\(instance.title) has parallel states, of which devices report only one")
    }
    guard model.state(named: Array(past.state.utf8)) != nil else {
      throw APIError(
        .failedPrecondition, "\(instance.title) was in the state \"\(past.state)\", which an edit has removed since")
    }
    // Variables that an edit has removed, or given another type, are left out.
    func values(areInputs: Bool) -> PlacedAutomaton.Values {
      past.variables.members.flatMap { (try? automaton.read(JSONObject(uniqueMembers: [$0]), areInputs)) ?? [] }
    }
    let content: JSON = ["state": .string(past.state), "variables": .object(past.variables)]
    return Step(
      instance: instance, log: log, state: past.state, inputs: values(areInputs: true),
      others: values(areInputs: false),
      json: [
        "device": .string(log.device), "automaton": .string(log.automaton), "at": .string(last.at.description),
        "cursor": .integer(last.cursor), "eventsReplayed": .integer(Int64(past.events)), "state": .string(past.state),
        "variables": .object(past.variables), "fingerprint": .string(Cut.fingerprint(content)),
      ])
  }

  // MARK: Acting

  /// Nothing is restored before all are paused. If a device fails then, the others are put back.
  private func carryOut(_ steps: [Step], to time: Timestamp) async throws(APIError) {
    let members = steps.map(\.instance)
    for member in members { try requireLoaded(member) }
    for member in members { member.isRewinding = true }
    defer {
      // A pass resumes them, also after a failure or a restart of the daemon.
      for member in members {
        member.isRewinding = false
        schedule(member.site)
      }
    }
    var restored: [(step: Step, snapshot: [UInt8]?)] = []
    var present: [(step: Step, snapshot: [UInt8]?)] = []
    do throws(APIError) {
      for member in members {
        // A value that is on its way arrives first.
        if let sender = member.inbox.sender {
          _ = try? await withTimeout(.seconds(5)) { try await shieldedFromCancellation { await sender.value } }
        }
        try await refresh(member)
        if member.execution == .running { _ = try await exchange(.pause(run: member.run), with: member.site) }
      }
      for step in steps { present.append(try await save(step)) }
      for (step, before) in zip(steps, present) {
        restored.append(before)
        try await restore(step, ["type": "rewind", "message": .string("to \(time)"), "to": .string(time.description)])
      }
    } catch {
      for (step, snapshot) in restored.reversed() {
        try? await restore(step, snapshot: snapshot, ["type": "rewind", "message": "undone, since a device failed"])
      }
      for member in members { (member.isUnfed, member.isStale) = (true, true) }
      throw APIError(error.code, "\(error.message); the rewind was not carried out")
    }
    for step in steps {
      for delivery in step.inFlight {
        await send(
          Delivery(channel: delivery.channel, sample: delivery.sample, value: delivery.value), to: step.instance)
      }
    }
    for member in members { member.isRewinding = false }
    let inside = Set(members.map(ObjectIdentifier.init))
    for member in members {
      // What was not rewound has gone on.
      feed(member) { channel in !sources(of: member, channel).contains { inside.contains(ObjectIdentifier($0)) } }
      guard member.work.automaton?.isSuspended == false, !member.work.held.contains(member.site.name) else { continue }
      _ = try? await exchange(.resume(run: member.run), with: member.site)
      member.isStale = true
      try? await refresh(member)
    }
  }

  /// The step back to the present; in version 2 with timers and scripts.
  private func save(_ step: Step) async throws(APIError) -> (step: Step, snapshot: [UInt8]?) {
    let instance = step.instance
    try await refresh(instance)
    var back = step
    let values = instance.values.map { (name: Array($0.key.utf8), value: $0.value) }
    func isInput(_ name: Name) -> Bool { instance.variable(named: name.string)?.variable.direction == .input }
    back.state = instance.state
    back.inputs = values.filter { isInput($0.name) }
    back.others = values.filter { !isInput($0.name) }
    guard !instance.site.isVersion1 else { return (back, nil) }
    let saved = try? await call(.saveAutomaton, ["run": .integer(Int64(instance.run))], on: instance.site)
    return (back, saved?["snapshot"].bytes)
  }

  private func restore(_ step: Step, snapshot: [UInt8]? = nil, _ marker: JSONObject) async throws(APIError) {
    let (instance, run) = (step.instance, step.instance.run)
    record(marker, instance, at: .now())
    if let snapshot {
      _ = try await call(
        .restoreAutomaton, ["run": .integer(Int64(run)), "snapshot": .bytes(snapshot)], on: instance.site)
    } else {
      // `restoreState` does not take inputs.
      for input in step.inputs where instance.values[input.name.string]?.isSame(input.value) != true {
        try await write(input.value, to: input.name.string, instance)
      }
      let variables = step.others.map { NamedValue($0.name, $0.value) }
      _ = try await exchange(
        .restoreState(run: run, state: Array(step.state.utf8), variables: variables), with: instance.site)
      // It starts one that had stopped.
      if instance.execution != .paused { _ = try await exchange(.pause(run: run), with: instance.site) }
    }
    try await refresh(instance)
    self.snapshot(instance, at: .now())
  }
}
