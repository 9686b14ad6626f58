import Automata
import Calendar
import Script

/// An automaton or a system, with what its file says about how it runs.
public struct RunSubject: Sendable {
  /// A single automaton is one instance with an empty name.
  public var network: Network
  public var options = RunOptions()
  /// Set before the start.
  public var inputs: [Stimulus] = []

  public init(_ network: Network) { self.network = network }

  public init(_ automaton: CompiledAutomaton) {
    network = Network(name: automaton.name, instances: [Network.Instance(name: [], automaton: automaton)], wires: [])
  }

  public var isSystem: Bool { network.instances.first?.name.isEmpty == false }

  /// The zone of times without an offset: that of the first automaton that has one.
  public var zone: ZoneRule {
    network.instances.compactMap { $0.automaton.model.site?.zone }.first ?? .utc
  }

  /// The seed that an automaton of a system gets from the seed of the run.
  public static func seed(_ seed: UInt64, of instance: String) -> UInt64 {
    var stream = RandomStream(seed: seed, name: Array(instance.utf8))
    return stream.next()
  }

  public func makeRun() throws(CompiledAutomaton.Failure) -> AnyRun {
    var network = network
    for index in network.instances.indices {
      let automaton = network.instances[index].automaton
      guard let semantics = options.semantics, semantics != automaton.semantics else { continue }
      network.instances[index].automaton = try CompiledAutomaton(automaton.model, semantics: semantics)
    }
    return isSystem
      ? .system(NetworkRun(network, options: options))
      : .automaton(AutomatonRun(network.instances[0].automaton, options: options))
  }

  /// The number of ticks before something that happens at a time.
  public func tick(at time: Int64) -> UInt64 { UInt64((max(0, time) + options.tickLength - 1) / options.tickLength) }

  // MARK: Names

  /// A variable of one of the automata.
  struct Port: Hashable {
    var part: Int
    var variable: Int
  }

  func variable(_ port: Port) -> Variable { network.instances[port.part].automaton.variables[port.variable] }

  /// `NAME`, or `ID.NAME` in a system.
  func title(_ part: Int, _ name: Name) -> String {
    String(decoding: isSystem ? network.instances[part].name + [UInt8(ascii: ".")] + name : name, as: UTF8.self)
  }

  var ports: [Port] {
    network.instances.enumerated().flatMap { part, instance in
      instance.automaton.variables.indices.map { Port(part: part, variable: $0) }
    }
  }

  /// The inputs that no wire leads to.
  var openInputs: [Port] {
    let wired = Set(network.wires.map { Port(part: $0.target, variable: $0.input) })
    return ports.filter { variable($0).direction == .input && !wired.contains($0) }
  }

  func titles(_ ports: [Port]) -> String {
    ports.isEmpty ? "none" : ports.prefix(40).map { title($0.part, variable($0).name) }.joined(separator: ", ")
  }

  /// The input `ID.NAME`, or all open inputs called `NAME`.
  func inputs(named name: String) -> [Port] {
    let open = openInputs.filter { variable($0).name.elementsEqual(name.utf8) }
    return open.isEmpty
      ? ports.filter { variable($0).direction == .input && title($0.part, variable($0).name) == name } : open
  }

  /// Splits `ID.NAME`; a name without an id is meant for all automata.
  func parts(_ text: String) -> (parts: [Int], name: Name) {
    if isSystem, let dot = text.lastIndex(of: "."),
      let part = network.instances.firstIndex(where: { $0.name.elementsEqual(text[..<dot].utf8) })
    {
      return ([part], Array(text[dot...].utf8.dropFirst()))
    }
    return (Array(network.instances.indices), Array(text.utf8))
  }
}

/// A command from outside, and the number of ticks before it.
public struct Stimulus: Sendable, Equatable {
  public var tick: UInt64
  /// Index of the automaton in the system, 0 for a single one.
  public var part: Int
  public var command: RunCommand

  public init(tick: UInt64 = 0, part: Int, command: RunCommand) {
    self.tick = tick
    self.part = part
    self.command = command
  }
}

/// Drives a run with the virtual clock.
public final class Simulation {
  public let run: AnyRun
  /// Ticks that were executed rather than skipped.
  public private(set) var busyTicks: UInt64 = 0
  private let engines: [Engine]
  private let stimuli: [Stimulus]
  private var next = 0
  private var hasFailed: [Bool]

  /// - Parameter stimuli: those of the same tick keep their order.
  public init(_ run: AnyRun, _ stimuli: [Stimulus]) {
    self.run = run
    engines = run.engines.map { $0.engine }
    hasFailed = engines.map { $0.execution == .error }
    let isSorted = stimuli.indices.dropFirst().allSatisfy { stimuli[$0 - 1].tick <= stimuli[$0].tick }
    self.stimuli = isSorted ? stimuli : stimuli.sorted { $0.tick < $1.tick }
  }

  public func start(inputs: [Stimulus]) throws(EngineError) {
    for input in inputs { try run.apply(input.command, to: input.part) }
    try run.start()
    switchOffFailed()
  }

  public var hasStopped: Bool { engines.allSatisfy { $0.execution == .stopped || $0.execution == .error } }

  /// Applies the stimuli that are due. Those that the state of an automaton does not allow have no effect.
  public func deliver() {
    while next < stimuli.count, stimuli[next].tick <= run.tickCount {
      try? run.apply(stimuli[next].command, to: stimuli[next].part)
      next += 1
    }
  }

  /// Executes the next tick that can have an effect or is followed by a stimulus, or else tick `limit`.
  public func tick(until limit: UInt64) {
    let last = next < stimuli.count ? min(limit, stimuli[next].tick) : limit
    if last > run.tickCount + 1 { run.skipIdleTicks(upTo: last - 1) }
    run.tick()
    busyTicks += 1
    switchOffFailed()
  }

  /// As on a node, the other automata of a system see the outputs of a failed one go back to their defaults.
  private func switchOffFailed() {
    guard case .system = run else { return }
    var part = 0
    while part < engines.count {
      let isFailed = engines[part].execution == .error
      if isFailed, !hasFailed[part] { for command in engines[part].switchingOff { try? run.apply(command, to: part) } }
      hasFailed[part] = isFailed
      part += 1
    }
  }
}
