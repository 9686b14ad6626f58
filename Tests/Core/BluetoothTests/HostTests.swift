import BluetoothBench
import PythonPeer
import Testing

@testable import Bluetooth

/// What a well-behaved central does not cause, and what takes time. The scenarios of bluetooth.py have the rest.
final class HostTests {
  private let bench = BluetoothBench()
  private let pairingRequest: [UInt8] = [0x01, 4, 0, 0x0D, 16, 2, 2]
  private let write: [UInt8] = [0x12] + BluetoothBench.protectedHandle + [7]

  deinit { bench.close() }

  private var hasDisconnected: Bool { bench.controller.opcodes.contains(Command.Opcode.disconnect.rawValue) }

  @Test func aSilentControllerIsReportedAndTriedAgain() {
    bench.controller.answersCommands = false
    bench.run(for: 2000)
    #expect(bench.host.fault == .silent)
    bench.controller.answersCommands = true
    bench.run(for: 2000)
    #expect(bench.host.fault == nil && bench.host.isReady)
    bench.controller.answersCommands = false
    bench.run(for: 12_000)
    #expect(bench.host.fault == .silent)
  }

  @Test func anAnswerMayBeQueuedBehindData() {
    bench.connect()
    bench.controller.answersCommands = false
    bench.host.isScanning = true
    for _ in 0..<10 {
      bench.controller.deliver(event: 0x13, [0])
      bench.run(for: 500)
    }
    #expect(bench.host.fault == nil)
    bench.run(for: 1000)
    #expect(bench.host.fault == .silent)
  }

  @Test func sharedBuffersLimitWhatIsSent() {
    bench.controller.sharesBuffers = true
    bench.connect()
    let readDeclaration: [UInt8] = [2, 1, 0x20, 7, 0, 3, 0, 4, 0, 0x0A, 1, 0]
    for _ in 0..<5 { bench.controller.unread += readDeclaration }
    bench.run()
    #expect(bench.controller.dataPackets.count == 2)
  }

  @Test func aPasskeyExpires() {
    _ = bench.host.openPairing(now: 0)
    bench.run(for: BluetoothHost.pairingWindow - 1)
    #expect(bench.host.isAdvertising)
    bench.run(for: 1)
    #expect(!bench.host.isAdvertising)
    bench.connect()
    #expect(bench.send(pairingRequest, on: 6) == [[0x05, 0x05]])
  }

  @Test func aPairingThatStallsIsEnded() {
    _ = bench.host.openPairing(now: 0)
    bench.connect()
    #expect(bench.send(pairingRequest, on: 6) == [[0x02, 0, 0, 0x0D, 16, 2, 0]])
    bench.run(for: 29_999)
    #expect(!hasDisconnected)
    bench.run(for: 1)
    #expect(hasDisconnected)
  }

  @Test func aShortKeyAndAPointOffTheCurveAreRefused() {
    _ = bench.host.openPairing(now: 0)
    bench.connect()
    #expect(bench.send([0x01, 4, 0, 0x0D, 7, 2, 2], on: 6) == [[0x05, 0x06]])
    bench.send(pairingRequest, on: 6)
    #expect(bench.send([0x0C] + [UInt8](repeating: 1, count: 64), on: 6) == [[0x05, 0x0A]])
  }

  @Test func aStrangerKeepsTheConnectionOnlyWhileThereIsAnOpenService() {
    bench.host.add(bench.openService)
    bench.connect()
    bench.run(for: 100_000)
    #expect(!hasDisconnected)
    bench.host.remove(bench.openService)
    bench.run(for: 30_000)
    #expect(hasDisconnected)
  }

  @Test func onlyEncryptionWithTheKeyOfABondGivesAccess() {
    let address = BluetoothAddress(isRandom: true, bytes: [9, 9, 9, 9, 9, 0xC9])
    bench.bonds = [Bond(address: address, longTermKey: [UInt8](repeating: 5, count: 16))]
    #expect(Bond(bytes: bench.bonds[0].bytes) == bench.bonds[0])
    bench.connect()
    bench.controller.deliver(event: 0x08, [0, 1, 0, 1])
    #expect(bench.send(write, on: 4).last?.last == 0x0F)
    bench.controller.deliver(event: 0x3E, [0x05, 1, 0] + .zeros(10))
    bench.controller.deliver(event: 0x08, [0, 1, 0, 1])
    #expect(bench.send(write, on: 4) == [[0x13]])
    bench.controller.deliver(event: 0x08, [0, 1, 0, 0])
    bench.send(write, on: 4)
    #expect(bench.protectedWrites == [[7]] && hasDisconnected)
  }

  @Test func aStrangerCannotSearchForAProtectedValue() {
    bench.connect()
    bench.send([0x02, 100, 0], on: 4)
    let everywhere: [UInt8] = [1, 0, 0xFF, 0xFF, 0x5A, 0xFE]
    #expect(bench.send([0x06] + everywhere + BluetoothBench.secret, on: 4) == [[0x01, 0x06, 1, 0, 0x0A]])
    #expect(bench.send([0x08] + everywhere, on: 4) == [[0x01, 0x08] + BluetoothBench.protectedHandle + [0x05]])
  }

  @Test func aStrangerIsNotNotifiedOfAProtectedValue() {
    let table = AttributeTable()
    let protected = GATTCharacteristic(BluetoothUUID(0x2A4D), .notify)
    table.add(GATTService(BluetoothHost.hidService, needsBond: true, [protected]))
    let server = AttributeServer(table) { _ in }
    server.subscriptions = [Subscription(identity: protected.identity, flags: 1)]
    #expect(!server.isSubscribed(to: protected))
    server.access = .bonded
    #expect(server.isSubscribed(to: protected))
  }

  @Test func aPeerThatReadsNothingIsDisconnected() {
    bench.connect()
    for _ in 0..<3000 { bench.controller.unread += [2, 1, 0x20, 7, 0, 3, 0, 4, 0, 0x0A, 1, 0] }
    bench.run()
    #expect(hasDisconnected)
  }

  @Test func randomInputGivesNoAccess() {
    var numbers = SeededNumbers.forTest("bluetooth input")
    let usual: [UInt8] = [
      0, 0, 0, 1, 1, 1, 2, 3, 4, 5, 6, 8, 0x0A, 0x0C, 0x10, 0x12, 0x16, 0x18, 0x3E, 0x52, 0x83, 0xFF,
    ]
    for _ in 0..<200 {
      var input: [UInt8] = []
      for _ in 0..<30 {
        let length = [0, 1, 2, 3, 4, 5, 7, 7, 13, 17, 21, 65].randomElement(using: &numbers) ?? 0
        input += [UInt8.random(in: 0...255, using: &numbers), UInt8(length)]
        for _ in 0..<length { input.append(usual.randomElement(using: &numbers) ?? 0) }
      }
      BluetoothBench.withstand(input)
    }
  }
}
