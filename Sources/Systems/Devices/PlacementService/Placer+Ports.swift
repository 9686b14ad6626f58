import Automata
import JSON
import Model
import Wiring

/// Who follows the ports of automata on devices, by the name of the automaton.
struct PortWatchers {
  var values: [String: [Int: (address: PortAddress, stream: AsyncStream<JSON>.Continuation)]] = [:]
  var edits: [String: [Int: AsyncStream<Void>.Continuation]] = [:]
  var count = 0
}

/// For wires. A port exists while its device is online and has the automaton, so a wire from an output sends the safe value
/// when the device is lost.
extension Placer: AutomatonPorts {
  func port(_ address: PortAddress) async throws(APIError) -> PortState {
    if address.isInput { await outlastLoad(address) }
    let (instance, variable) = try find(address)
    var port = try PortState(variable, value: instance.values[address.name] ?? variable.initial, json: \.shown)
    port.isOnDevice = true
    port.beginning = instance.resets
    return port
  }

  func write(_ value: JSON, to address: PortAddress, isNews: Bool) async throws(APIError) {
    await outlastLoad(address)
    let (instance, variable) = try find(address)
    guard let automaton = instance.work.automaton,
      let value = try automaton.read([address.name: value], true).first?.value
    else { return }
    guard isNews || instance.values[address.name]?.isSame(value) != true else { return }
    let isEvent = isNews || !automaton.eventInputs.contains(variable.name)
    guard isEvent || instance.site.takesSetup else {
      throw APIError(.invalid, "a retained message would be an event for \(address.name); update the device's firmware")
    }
    try requireLoaded(instance)
    try await write(value, to: address.name, instance, isEvent: isEvent)
  }

  func changes(of address: PortAddress, buffered: Int) throws(APIError) -> AsyncStream<JSON> {
    var address = address
    address.device = try find(address).instance.site.name
    let (values, stream) = AsyncStream.makeStream(of: JSON.self, bufferingPolicy: .bufferingNewest(buffered))
    watchers.values[address.automaton, default: [:]][watchers.count] = (address, stream)
    stream.onTermination = { [forget = nextWatcher(of: address.automaton)] _ in forget() }
    return values
  }

  func edits(of address: PortAddress) -> AsyncStream<Void> {
    let (signals, stream) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
    watchers.edits[address.automaton, default: [:]][watchers.count] = stream
    stream.onTermination = { [forget = nextWatcher(of: address.automaton)] _ in forget() }
    return signals
  }

  /// Devices go on without the daemon.
  func halt() {}

  func noteValue(_ value: AutomatonValue, of name: String, on instance: Instance) {
    // What a device has buffered is history.
    guard instance.isLive else { return }
    for (address, stream) in watchers.values[instance.work.name]?.values ?? [:].values
    where address.name == name && address.device == instance.site.name {
      stream.yield(value.shown)
    }
  }

  func noteEdit(of work: Work) {
    for stream in watchers.edits[work.name]?.values ?? [:].values { stream.yield() }
  }

  /// - Returns: what removes the watcher that was just added.
  private func nextWatcher(of automaton: String) -> @Sendable () -> Void {
    defer { watchers.count += 1 }
    return { [number = watchers.count] in Task { await self.forgetWatcher(number, of: automaton) } }
  }

  private func forgetWatcher(_ number: Int, of automaton: String) {
    watchers.values[automaton]?[number] = nil
    watchers.edits[automaton]?[number] = nil
    if watchers.values[automaton]?.isEmpty == true { watchers.values[automaton] = nil }
    if watchers.edits[automaton]?.isEmpty == true { watchers.edits[automaton] = nil }
  }

  /// Waits up to a minute for an update to end, since a wire that fails loses the messages that wait for it.
  private func outlastLoad(_ address: PortAddress) async {
    for _ in 0..<1200 {
      guard let instances = automata[address.automaton]?.instances,
        let instance = address.device.map({ instances[$0] }) ?? (instances.count == 1 ? instances.first?.value : nil),
        instance.site.connection != nil, instance.isLoading,
        (try? await Task.sleep(for: .milliseconds(50))) != nil
      else { return }
    }
  }

  private func find(_ address: PortAddress) throws(APIError) -> (instance: Instance, variable: Variable) {
    guard let work = automata[address.automaton], let automaton = work.automaton, !work.instances.isEmpty else {
      throw APIError(.notFound, "automaton \(address.automaton) is not on any device")
    }
    guard
      let instance = address.device.map({ work.instances[$0] })
        ?? (work.instances.count == 1 ? work.instances.first?.value : nil)
    else {
      let problem = address.device.map { "is not placed on \($0)" } ?? "is placed on \(work.instances.count) devices"
      throw APIError(.notFound, "\(work.title) \(problem); name one of its devices in spec.device of the wire")
    }
    guard instance.site.connection != nil, instance.isLive else {
      let problem =
        instance.site.connection == nil ? "device \(instance.site.name) is offline" : "\(instance.title) is not loaded"
      throw APIError(.notFound, problem)
    }
    let model = instance.model ?? automaton.image.model
    return (instance, model.variables[try address.variable(in: model)])
  }
}
