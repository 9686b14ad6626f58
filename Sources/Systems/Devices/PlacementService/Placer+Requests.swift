import Async
import Automata
import AutomataSchema
import Bytes
import DataItems
import DeviceModel
import DeviceProtocol
import DevicesSchema
import Gateway
import JSON
import Model
import Wiring

/// What users ask of placed work.
extension Placer {
  func devices(of resource: Resource) -> [JSON] {
    (works[resource.metadata.uid]?.instances ?? [:]).sorted { $0.key < $1.key }.map { .object($0.value.row) }
  }

  func placements(on device: String) -> [JSON] {
    (sites[device]?.instances.values.sorted { $0.work.key < $1.work.key } ?? []).map(\.fullState)
  }

  func placedAutomata(on device: String?) -> [JSON] {
    (device.map { [$0] } ?? sites.keys.sorted()).flatMap { placements(on: $0) }.filter {
      V1.Placement($0).kind == V1.Automaton.kind
    }
  }

  func devicesWithAutomata(_ count: Int) -> [String] {
    Array(Set(automata.values.flatMap(\.instances.keys)).sorted().prefix(count))
  }

  /// As the device tells it now; as it was last known if the device is away.
  func state(of resource: Resource, on device: String?) async throws(APIError) -> JSON {
    let instance = try instance(of: resource, on: device)
    if instance.isLive, !instance.isLoading { try await refresh(instance) }
    return instance.fullState
  }

  func perform(_ action: PlacedAction, on resource: Resource, device: String?) async throws(APIError) -> JSON {
    // A command is for one device and the field for all, and changing it needs the right to them.
    if resource.isDeclaredStopped, action.mayStart {
      let title = "\(resource.kind.lowercased()) \(resource.metadata.name)"
      throw APIError(.failedPrecondition, "\(title) has spec.stopped; remove the field to start it on its devices")
    }
    let instance = try instance(of: resource, on: device)
    try requireLoaded(instance)
    // A start that is still due must not undo it.
    if action == .stop, instance.awaitsStart { instance.work.stoppedOn.remove(instance.site.name) }
    if let automaton = instance.work.automaton {
      try await perform(action, automaton, instance)
      try await refresh(instance)
      if action == .reset { instance.resets += 1 }
      if instance.isUnfed { schedule(instance.site) }
    } else {
      for word: DataItem in action == .start ? ["start"] : action == .stop ? ["stop"] : ["stop", "start"] {
        try await controlApp(word, instance)
      }
      noteChange(of: instance.work)
    }
    return instance.fullState
  }

  private func perform(_ action: PlacedAction, _ automaton: PlacedAutomaton, _ instance: Instance)
    async throws(APIError)
  {
    let (work, site, run) = (instance.work, instance.site, instance.run)
    if automaton.isSuspended, action == .start || action == .resume {
      throw APIError(.failedPrecondition, "\(work.title) is suspended; change spec.suspended")
    }
    let message: Message
    switch action {
    case .set(let values, let areInputs):
      for (name, value) in try automaton.read(values, areInputs) { try await write(value, to: name.string, instance) }
      return
    case .force(let state):
      let model = instance.model ?? automaton.image.model
      guard model.state(named: Array(state.utf8)) != nil else {
        throw .invalid(
          "state", "is \"\(state.prefix(80))\"",
          accepted: model.states.prefix(40).map(\.name.string).joined(separator: ", "))
      }
      message = .restoreState(run: run, state: Array(state.utf8), variables: [])
    case .start: message = .start(run: run, state: nil)
    case .stop: message = .stop(run: run, savesState: false)
    case .reset: message = .reset(run: run)
    case .pause: message = .pause(run: run)
    case .resume: message = .resume(run: run)
    }
    // Before the device acts, or a pass would undo it.
    if [.pause, .stop, .reset].contains(action) { hold(work, work.held.union([site.name])) }
    _ = try await exchange(message, with: site)
    if [.start, .resume].contains(action) { hold(work, work.held.subtracting([site.name])) }
    if [.start, .reset].contains(action) { instance.isUnfed = true }
  }

  /// Sets an input or another variable.
  ///
  /// - Parameter isEvent: `false`: an input takes the value, and no trigger fires.
  func write(_ value: AutomatonValue, to name: String, _ instance: Instance, isEvent: Bool = true)
    async throws(APIError)
  {
    guard let (number, variable) = instance.variable(named: name) else {
      throw APIError(.failedPrecondition, "the version of \(instance.title) has no variable \(name)")
    }
    let named = NamedValue(variable.name, value)
    guard variable.direction == .input else {
      _ = try await exchange(.variable(run: instance.run, variable: number, named, time: 0), with: instance.site)
      return
    }
    // Recorded before its effects. Should the device refuse it, its next status corrects that.
    record(["type": "input", "name": .string(name), "value": value.shown], instance, at: .now())
    instance.values[name] = value
    noteValue(value, of: name, on: instance)
    do throws(APIError) {
      if isEvent {
        _ = try await exchange(.input(run: instance.run, variable: number, named), with: instance.site)
      } else {
        var writer = ByteWriter()
        writer.put(long: value)
        let arguments: DataItem = [
          "run": .integer(Int64(instance.run)), "name": .text(variable.name), "value": .bytes(writer.bytes),
        ]
        _ = try await call(.keepInput, arguments, on: instance.site)
      }
    } catch {
      instance.isStale = true
      schedule(instance.site)
      throw error
    }
  }

  func send(_ command: [UInt8], timeout: Duration, to app: Resource, on device: String?) async throws(APIError)
    -> [UInt8]
  {
    let instance = try instance(of: app, on: device)
    try requireLoaded(instance)
    let (links, key, title) = (links, instance.site.key, instance.title)
    let arguments: DataItem = ["name": DataItem(text: instance.work.name), "command": .bytes(command)]
    // The first of both; a request to a device cannot be taken back.
    let (results, result) = AsyncStream.makeStream(of: Result<DataItem, APIError>.self)
    Task {
      do throws(APIError) { result.yield(.success(try await links.call(.commandApp, arguments, on: key))) } catch {
        result.yield(.failure(error))
      }
    }
    let timer = Task {
      try? await Task.sleep(long: timeout)
      result.finish()
    }
    defer { timer.cancel() }
    for await first in results { return try first.get()["answer"].bytes ?? [] }
    throw APIError(.unavailable, "\(title) did not answer in time")
  }

  private func instance(of resource: Resource, on device: String?) throws(APIError) -> Instance {
    guard let work = works[resource.metadata.uid], work.content != nil else {
      throw APIError(.failedPrecondition, "\(resource.kind.lowercased()) \(resource.metadata.name) is not placed yet")
    }
    if let instance = device.map({ work.instances[$0] })
      ?? (work.instances.count == 1 ? work.instances.first?.value : nil)
    {
      return instance
    }
    guard !work.instances.isEmpty else { throw APIError(.failedPrecondition, "no device matches \(work.title)") }
    let names = work.instances.keys.sorted()
    let accepted = names.prefix(10).joined(separator: ", ") + (names.count > 10 ? ", …" : "")
    let problem =
      device.map { "is \"\($0.prefix(80))\", on which \(work.title) is not placed" }
      ?? "is missing (--device), since \(work.title) is placed on \(names.count) devices"
    throw .invalid("device", problem, accepted: accepted)
  }

  func requireLoaded(_ instance: Instance) throws(APIError) {
    let problem: String
    if instance.site.connection == nil {
      problem = "device \(instance.site.name) is offline"
    } else if instance.isRewinding {
      problem = "\(instance.title) is being rewound"
    } else if instance.mark == nil || instance.isLoading {
      problem = "\(instance.title) is not loaded" + (instance.message.isEmpty ? " yet" : ": \(instance.message)")
    } else {
      return
    }
    throw APIError(.failedPrecondition, problem)
  }
}

extension PlacedAction {
  fileprivate var mayStart: Bool {
    switch self {
    case .start, .reset, .resume, .force: true
    case .stop, .pause, .set: false
    }
  }
}
