import Bytes
import DataItems
import DeviceProtocol
import Testing

struct SimulationTests {
  private func faulty(seed: UInt64) -> Simulation {
    print("SimulationTests: AETHER_SEED=\(seed)")
    let world = Simulation(seed: seed)
    world.faults = Simulation.Faults(
      loss: .random(in: 0...0.3, using: &world.random), duplication: 0.1, corruption: 0.05, replay: 0.05,
      delay: .random(in: 5...400, using: &world.random))
    world.deviceSettings.forms.shuffle(using: &world.random)
    world.deviceSettings.frameSize = .random(in: 128...1200, using: &world.random)
    world.deviceSettings.window = .random(in: 1...32, using: &world.random)
    world.serverSettings.window = 32
    world.serverSettings.resumeTime = 60000
    return world
  }

  /// Between one instance of a device and one value of the server, messages arrive once and in order. What a server had
  /// not acknowledged reaches the next one. Everything arrives once the link is sound.
  @Test(arguments: seeds) func deliversOnceAndInOrder(seed: UInt64) {
    let world = faulty(seed: seed)
    // Messages carry their number in `run`: upwards by instance, downwards in one series.
    var sentUp: [UInt64: UInt32] = [:]
    var receivedUp: [UInt64: UInt32] = [:]
    var nextUp: UInt32?
    var (sentDown, firstDown, nextDown): (UInt32, UInt32, UInt32) = (0, 0, 0)
    var firstDownOfInstance: [UInt64: [UInt32]] = [:]
    func message(_ number: UInt32) -> Message {
      let size = world.chance(0.1) ? Int.random(in: 0...3000, using: &world.random) : 8
      return .load(LoadChunk(run: number, data: [UInt8](repeating: UInt8(truncatingIfNeeded: number), count: size)))
    }
    func number(_ envelope: Envelope) -> UInt32 {
      guard case .load(let chunk) = envelope.message else { return .max }
      #expect(chunk.data.allSatisfy { $0 == UInt8(truncatingIfNeeded: chunk.run) })
      return chunk.run
    }
    world.onServer = { effect in
      let instance = world.server?.instance ?? 0
      switch effect {
      case .opened(_, isResumed: false):
        (nextUp, firstDown) = (nil, sentDown)
        firstDownOfInstance[instance, default: []].append(sentDown)
      case .received(let envelope):
        let number = number(envelope)
        #expect(nextUp.map { number == $0 } ?? (number <= receivedUp[instance, default: 0]), "seed \(seed)")
        nextUp = number + 1
        receivedUp[instance] = max(receivedUp[instance, default: 0], number + 1)
      case .unreadable, .closed(.violation): Issue.record("\(effect), seed \(seed)")
      default: break
      }
    }
    world.onDevice = { effect in
      if case .received(let envelope) = effect {
        let number = number(envelope)
        let isFirstOfAServer = firstDownOfInstance[world.device.instance, default: []].contains(number)
        #expect(number == nextDown || number > nextDown && isFirstOfAServer, "seed \(seed)")
        nextDown = number + 1
      }
      #expect(effect != .closed(.violation))
    }
    func sendBothWays() {
      if world.sendUp(message(sentUp[world.device.instance, default: 0])) {
        sentUp[world.device.instance, default: 0] += 1
      }
      if world.sendDown(message(sentDown)) { sentDown += 1 }
    }

    world.resetDevice()
    for _ in 0..<120 {
      sendBothWays()
      world.run(for: .random(in: 0...1500, using: &world.random))
      switch Int.random(in: 0..<60, using: &world.random) {
      case 0: world.resetDevice()
      case 1: world.restartServer()
      case 2: world.reconnect()
      case 3: world.closeAtServer(retryAfter: 1000)
      case 4: world.serverSettings.forms = [MessageForm.allCases[.random(in: 0..<4, using: &world.random)]]
      case 5:
        let faults = world.faults
        world.faults = Simulation.Faults(loss: 1)
        world.run(for: .random(in: 0...100_000, using: &world.random))
        world.faults = faults
      default: break
      }
    }
    world.faults = Simulation.Faults()
    world.run(for: 60000)
    sendBothWays()
    world.run(for: 5000)
    #expect(receivedUp[world.device.instance] == sentUp[world.device.instance], "seed \(seed)")
    #expect(nextDown == sentDown && sentDown > firstDown, "seed \(seed)")
    #expect(world.device.unacknowledgedBytes == 0 && world.server?.unacknowledgedBytes == 0)
    #expect(world.sessions.count == 1)
  }

  /// The device is busy at times and loses its power, keeping whole blocks of what it has.
  @Test(arguments: seeds) func transfersSurviveFaults(seed: UInt64) {
    let world = faulty(seed: seed)
    let bytes = world.cryptography.random(12000)
    var sender = TransferSender(bytes, ["purpose": "file"], firstCommand: .max - 5, patience: 600_000)
    var (stored, written, resets): ([UInt8], Int, Int) = ([], 0, 0)
    var end: TransferSender.Effect?
    func carryOut(_ effects: [TransferSender.Effect]) {
      for effect in effects {
        switch effect {
        case .send(let message): #expect(world.sendDown(message))
        case .progress: break
        case .done, .failed: end = effect
        }
      }
    }
    world.onServer = { effect in
      if case .opened(_, isResumed: false) = effect { carryOut(sender.start(now: world.now)) }
      if case .received(let envelope) = effect { carryOut(sender.receive(envelope.message, now: world.now)) }
    }
    world.onDevice = { effect in
      guard case .received(let envelope) = effect,
        case .request(let command, let operation, let arguments) = envelope.message
      else { return }
      guard !world.chance(0.1) else { return _ = world.sendUp(.response(command: command, .busy(retryAfter: 300))) }
      if operation == .beginTransfer { #expect(arguments["sha256"].bytes == SHA256.digest(bytes)) }
      if let data = arguments["data"].bytes, arguments["offset"].integer == Int64(stored.count) {
        stored += data
        written += data.count
      }
      let state: DataItem = ["offset": .integer(Int64(stored.count)), "chunk": .integer(500), "window": .integer(4)]
      world.sendUp(.response(command: command, .done(operation == .finishTransfer ? .bool(stored == bytes) : state)))
    }
    world.resetDevice()
    for _ in 0..<20000 where end == nil {
      world.run(for: 200)
      if world.server != nil { carryOut(sender.advance(now: world.now)) }
      if resets < 3, stored.count > 3500 * (resets + 1) {
        resets += 1
        stored.removeLast(stored.count % 1024)
        world.resetDevice()
      }
    }
    #expect(end == .done(.bool(true)), "seed \(seed)")
    #expect(written <= bytes.count + resets * 1024)
  }
}
