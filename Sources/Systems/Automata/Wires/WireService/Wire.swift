import Async
import Control
import Crypto
import JSON
import Model
import OperationsSchema
import Store
import Synchronization
import WireFormats
import Wiring

/// A wire at work: connects, carries values, and after a failure starts again with growing delays.
final class Wire: Sendable {
  /// Values that wait for a slow reader; of more, the oldest are dropped.
  static let queueMax = 64
  private static let pollInterval = Duration.seconds(10)
  private static let retryDelayMax = Duration.seconds(15)
  /// An attempt that lasted this long resets the delay.
  private static let steadyTime = Duration.seconds(15)
  /// After a change, the time until the output is read again; values that are on their way arrive meanwhile.
  private static let checkDelay = Duration.seconds(1)

  struct State: Sendable {
    var link = WireObservation.Link.pending
    var figures = WireFigures()
    var type = PortState.ValueType.text
    /// The time of the last line that was taken from a process, in nanoseconds since 1970.
    var lineTime = UInt64(clamping: Timestamp.now().milliseconds) * 1_000_000
    /// While a webhook takes values.
    var webhook: Webhook?
    var announcement: Announcement?
    /// Whether the broker is known to retain `offline` for the wire's entity.
    var isEntityOffline = false
    /// Whether the latest attempt has come as far as the peer.
    var hasTriedPeer = false
    /// Whether the output declares a safe value.
    var hasSafeValue = false
    /// The wire is being deleted.
    var isDeleted = false
    /// The peer has the last value.
    var isDone = false
  }

  let id: WorkloadID
  let key: ResourceKey
  let spec: WireSpec
  let surroundings: Surroundings
  let state = Mutex(State())
  /// Opens when the automata have been halted or the wire is deleted: it delivers the last value and ends.
  let finishing = Latch()
  /// Another wire has sent its safe value to the same place.
  let isOverwritten = Monitor(false)
  /// How often its automaton has begun anew, which may put the input back to its default.
  let beginnings = Monitor(0)
  private let report: @Sendable (WireObservation) -> Void

  init(
    _ id: WorkloadID, _ key: ResourceKey, _ spec: WireSpec, _ surroundings: Surroundings,
    report: @escaping @Sendable (WireObservation) -> Void
  ) {
    (self.id, self.key, self.spec, self.surroundings, self.report) = (id, key, spec, surroundings, report)
  }

  var observation: WireObservation { state.withLock { WireObservation(id, spec, $0.link) } }

  private var address: PortAddress {
    var address = PortAddress(
      owner: key.owner, automaton: spec.automaton, name: spec.port, isInput: spec.isInbound, device: spec.device)
    if !spec.isInbound { address.direction = .either }
    return address
  }

  private func set(_ link: WireObservation.Link) {
    if state.withLock({ exchange(&$0.link, with: link) }) != link { report(observation) }
  }

  func noteConnected() { set(.connected) }

  // MARK: Attempts

  /// Returns when it is cancelled, or has delivered the last value.
  func run() async {
    // A service that is asked rarely is not asked much more often while it fails.
    let longest = max(Self.retryDelayMax, spec.isPolled ? min(spec.every ?? .zero, .seconds(300)) : .zero)
    let backoff = Backoff(first: .milliseconds(100), last: longest)
    var (failures, number) = (0, 0)
    while !Task.isCancelled {
      let start = ContinuousClock.now
      do { return try await attempt(number) } catch {
        guard !Task.isCancelled else { return }
        let message = (error as? APIError)?.message ?? (error as? StoreError)?.apiError.message ?? "\(error)"
        let wasConnected = state.withLock { state in
          state.figures.failures += 1
          return state.link == .connected
        }
        set(.retrying(message))
        if !finishing.isOpen { try? await markEntityOffline(attempt: number) }
        if !wasConnected { number += 1 }
        failures = wasConnected && .now - start > Self.steadyTime ? 1 : failures + 1
      }
      if finishing.isOpen {
        guard (try? await surroundings.ports.port(address)) != nil else { return }
        try? await Task.sleep(for: .milliseconds(250))
      } else {
        let delay = backoff.spreadDelay(failures: failures, workload: id)
        try? await race({ try await Task.sleep(for: delay) }, against: finishing.wait)
      }
    }
  }

  private func attempt(_ number: Int) async throws {
    state.withLock { $0.hasTriedPeer = false }
    // Before the port is read, so that no edit is missed.
    let edits = await surroundings.ports.edits(of: address)
    let port = try await surroundings.ports.port(address)
    try spec.conversion.check(port.type)
    try await checkIsNotToSensor(port)
    state.withLock { ($0.type, $0.hasSafeValue, $0.isDone) = (port.type, port.safe != nil, false) }
    var declared: Resource?
    var secret: [String: Secret] = [:]
    if let name = spec.secret {
      declared = try await surroundings.find(V1.Secret.kind, name, owner: key.owner)
      secret = try await surroundings.secrets.secret(name, owner: key.owner)
    }
    state.withLock { $0.hasTriedPeer = true }
    let peer = try await Attempt(wire: self, secret: secret, number: number).open(port)
    do {
      try await withThrowingTaskGroup(of: Void.self) { [declared] group in
        defer { group.cancelAll() }
        group.addTask { try await peer.watch() }
        if let declared { group.addTask { try await self.watch(secret: declared) } }
        if spec.isInbound {
          group.addTask { try await peer.receive(into: self) }
          group.addTask { try await self.watch(input: port, edits) }
        } else {
          group.addTask { try await self.carry(port, to: peer, edits) }
        }
        try await group.next()
      }
    } catch {
      await peer.close()
      throw error
    }
    await peer.close()
    guard state.withLock({ $0.isDone }) else { throw APIError(.unavailable, "the connection has ended") }
  }

  /// Makes the entity of a wire without a usable port unavailable. The broker may have retained `online` for it from a
  /// daemon that was killed, which would count again as soon as another entity uses the connection.
  private func markEntityOffline(attempt number: Int) async throws {
    guard case .mqtt(let topic) = spec.peer, let discovery = Discovery(spec, key: key),
      state.withLock({ !$0.hasTriedPeer && !$0.isEntityOffline })
    else { return }
    var secret: [String: Secret] = [:]
    if let name = spec.secret { secret = try await surroundings.secrets.secret(name, owner: key.owner) }
    let account = try await MQTTAccount(topic.broker, Attempt(wire: self, secret: secret, number: number))
    try await Entity(discovery, of: self, at: account).close()
  }

  private func watch(secret: Resource) async throws {
    try await surroundings.store.wait(for: secret) { $0.metadata.generation != secret.metadata.generation }
    throw APIError(.unavailable, "secret \(secret.metadata.name) has changed")
  }

  /// The port as it is now.
  ///
  /// - Throws: if it is gone, or no longer what the peer was opened for.
  private func current(_ port: PortState) async throws -> PortState {
    let now = try await surroundings.ports.port(address)
    guard now.type == port.type, now.safe == port.safe, now.notesSilence == port.notesSilence,
      now.isInput == port.isInput
    else {
      throw APIError(.unavailable, "the declaration of \(spec.port) has changed")
    }
    return now
  }

  func refuse(_ misfit: Misfit) {
    state.withLock { $0.figures.refuse(misfit.description, at: .now()) }
  }

  // MARK: To an input

  private func watch(input: PortState, _ edits: AsyncStream<Void>) async throws {
    var beginning = input.beginning
    for await _ in edits {
      let now = try await current(input)
      try await checkIsNotToSensor(now)
      if exchange(&beginning, with: now.beginning) != now.beginning { beginnings.update { $0 += 1 } }
    }
    try Task.checkCancellation()
  }

  /// Throws if the input was bound to a sensor after the wire was admitted.
  private func checkIsNotToSensor(_ port: PortState) async throws {
    guard spec.isInbound, port.isOnDevice else { return }
    try spec.checkIsNotToSensor(of: try await surroundings.store.find(spec.automatonKey(owner: key.owner)))
  }

  /// Writes the value in a message to the input; one that does not fit is counted.
  @discardableResult
  func take(message: [UInt8], isNews: Bool = true) async throws -> Result<JSON, Misfit> {
    try await take(isNews: isNews) { try spec.conversion.reading(of: message) }
  }

  @discardableResult
  func take(isNews: Bool = true, _ read: () async throws -> JSON) async throws -> Result<JSON, Misfit> {
    do {
      let value = try spec.conversion.input(try await read(), type: state.withLock { $0.type })
      try spec.checkRange(of: value)
      do throws(APIError) { try await surroundings.ports.write(value, to: address, isNews: isNews) } catch {
        throw error.code == .invalid ? Misfit(error.message) as any Error : error
      }
      state.withLock { $0.figures.count(value, at: .now()) }
      return .success(value)
    } catch let misfit as Misfit {
      refuse(misfit)
      return .failure(misfit)
    }
  }

  /// Reports the input now, and whenever its value or its availability may have changed, whoever has set it.
  func followInput(_ report: (PortState) async throws -> Void) async throws {
    let changes = try await surroundings.ports.changes(of: address, buffered: 1)
    let edits = await surroundings.ports.edits(of: address)
    let isStale = Monitor(true)
    let tasks = [
      Task { for await _ in changes { isStale.update { $0 = true } } },
      Task { for await _ in edits { isStale.update { $0 = true } } },
    ]
    defer { for task in tasks { task.cancel() } }
    while try await isStale.when({ exchange(&$0, with: false) ? true : nil }) {
      try await report(try await surroundings.ports.port(address))
    }
  }

  /// Takes a reading now and at every interval.
  func poll(_ read: () async throws -> JSON) async throws {
    while true {
      let next = ContinuousClock.now + (spec.every ?? Self.pollInterval)
      try await take(read)
      noteConnected()
      try await Task.sleep(until: next)
    }
  }

  // MARK: From an output or a sensor

  private enum Event: Sendable {
    case changed(JSON)
    case check
    case again
    /// The automaton has been removed or halted.
    case ended
  }

  /// Sends the port's value, then each change in order. Nothing is sent for an input while it has no current reading.
  private func carry(_ port: PortState, to peer: any Peer, _ edits: AsyncStream<Void>) async throws {
    let changes = try await surroundings.ports.changes(of: address, buffered: Self.queueMax)
    let (events, queue) = AsyncStream.makeStream(of: Event.self, bufferingPolicy: .bufferingNewest(Self.queueMax))
    let add: @Sendable (Event) -> Void = { event in
      guard case .dropped(.changed(let value)) = queue.yield(event) else { return }
      self.refuse(Misfit(value, "was dropped: the output changes faster than the other end accepts values"))
    }
    let checks = WorkQueue<Never>()
    let tasks = [
      Task {
        for await value in changes { add(.changed(value)) }
        add(.ended)
      },
      Task { if (try? await finishing.wait()) != nil { add(.ended) } },
      Task { for await _ in edits { checks.wake() } },
      Task {
        await checks.run { _ in
          if (try? await Task.sleep(for: Self.checkDelay)) != nil { add(.check) }
          return nil
        }
      },
      Task {
        while (try? await isOverwritten.when { exchange(&$0, with: false) ? true : nil }) != nil { add(.again) }
      },
      Task { while let every = spec.every, (try? await Task.sleep(long: every)) != nil { add(.again) } },
    ]
    defer { for task in tasks { task.cancel() } }

    let first = try await latest(port)
    var sent = first.valueToSend
    var isAvailable = first.availability == .available
    try await send(sent, of: port, to: peer)
    try await peer.setAvailable(isAvailable)
    noteConnected()
    var isQuiet = true
    for await event in events {
      if finishing.isOpen { break }
      var value = sent
      let wasAvailable = isAvailable
      switch event {
      case .changed(let changed):
        value = changed
        // An edit restores the last value of a silent input, which is not a reading.
        if sent == nil, try await current(port).valueToSend == nil { value = nil }
        isQuiet = false
        // It may be older than a reset that has been seen already.
        checks.wake()
      case .again: try await send(sent, of: port, to: peer)
      case .check, .ended:
        do {
          // A reset changes outputs without a line in the trace. Changes that are queued go first.
          let now = try await current(port)
          if exchange(&isQuiet, with: true) || now.valueToSend == nil { value = now.valueToSend } else { checks.wake() }
          isAvailable = now.availability == .available && value != nil
        } catch let error as APIError where error.code == .notFound {
          if let safe = port.safe { try await send(safe, of: port, to: peer) }
          state.withLock { $0.isDone = true }
          throw error
        }
      }
      if value != sent { try await send(value, of: port, to: peer) }
      sent = value
      if isAvailable != wasAvailable { try await peer.setAvailable(isAvailable) }
      guard case .ended = event else { continue }
      // When the daemon ends, the changes end a moment before the wires are told.
      try await race(finishing.wait) {
        try await Task.sleep(for: Self.checkDelay)
        throw APIError(.unavailable, "automaton \(self.spec.automaton) has been replaced")
      }
      break
    }
    try Task.checkCancellation()
    let last = try await latest(port).valueToSend
    if last != sent { try await send(last, of: port, to: peer) }
    state.withLock { $0.isDone = true }
  }

  /// Returns the port with the value that the peer should have now.
  private func latest(_ port: PortState) async throws -> PortState {
    guard let safe = port.safe, state.withLock({ $0.isDeleted }) || port.isOnDevice && finishing.isOpen else {
      return try await current(port)
    }
    return PortState(type: port.type, value: safe, safe: safe)
  }

  /// Sends a value, if there is one. One that does not fit is counted.
  private func send(_ value: JSON?, of port: PortState, to peer: any Peer) async throws {
    guard let value else { return }
    do {
      let converted = try spec.conversion.output(value, type: port.type)
      try await peer.send(converted)
      let rounded = peer.rounded(converted)
      state.withLock { state in
        state.figures.count(rounded ?? converted, at: .now())
        if let rounded { state.figures.noteRounding(of: converted, to: rounded) }
      }
    } catch let misfit as Misfit { refuse(misfit) }
  }
}

extension PortState {
  /// The value for the peer, or `nil` for an input without a current reading.
  fileprivate var valueToSend: JSON? {
    guard !isInput || availability == .available else { return .none }
    return value
  }
}
