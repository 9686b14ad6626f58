import Testing

@testable import WireService

@Suite struct ModbusUnitTests {
  private let start = ContinuousClock.now
  private let write = ModbusUnit.Request([5, 0, 0, 0xFF, 0], isWrite: true)

  private func read(_ address: UInt8) -> ModbusUnit.Request {
    ModbusUnit.Request([3, 0, address, 0, 1], isWrite: false)
  }

  private func time(_ second: Int) -> ContinuousClock.Instant { start + .seconds(second) }

  @Test func aDeadUnitIsAskedRarelyAndBriefly() {
    var unit = ModbusUnit(at: start)
    var seconds: [Int] = []
    var timeouts: [Duration] = []
    // Ten wires try to poll it every second.
    for second in 0..<70 {
      for request in (0..<10).map(read) {
        guard let timeout = unit.timeout(for: request, hasNeighbours: true, at: time(second)) else { continue }
        seconds.append(second)
        timeouts.append(timeout)
        unit.noteSilence(after: request, at: time(second))
      }
    }
    #expect(seconds == [0, 1, 3, 7, 15, 25, 35, 45, 55, 65])
    let probes = Array(repeating: Duration.milliseconds(250), count: 7)
    #expect(timeouts == [.seconds(3)] + probes + [.seconds(3), .milliseconds(250)])
  }

  @Test func aUnitWithoutNeighboursIsNeverPaused() {
    var unit = ModbusUnit(at: start)
    unit.noteSilence(after: read(0), at: start)
    #expect(unit.timeout(for: read(0), hasNeighbours: false, at: start) == .seconds(3))
  }

  @Test func writesAreTriedDuringAPause() {
    var unit = ModbusUnit(at: start)
    unit.noteSilence(after: read(0), at: start)
    #expect(unit.timeout(for: write, hasNeighbours: true, at: start) == .milliseconds(250))
  }

  @Test func anAnswerEndsThePause() {
    var unit = ModbusUnit(at: start)
    unit.noteSilence(after: read(0), at: start)
    unit.noteAnswer(to: write, sentAt: start, at: start)
    #expect(unit.timeout(for: read(0), hasNeighbours: true, at: start) == .seconds(3))
  }

  @Test func anIgnoredAddressDoesNotPauseTheOthers() {
    var unit = ModbusUnit(at: start)
    unit.noteAnswer(to: read(0), sentAt: start, at: start)
    unit.noteSilence(after: read(99), at: start)
    #expect(unit.timeout(for: read(0), hasNeighbours: true, at: start) == .seconds(3))
    unit.noteAnswer(to: read(0), sentAt: start, at: start)
    #expect(unit.timeout(for: read(99), hasNeighbours: true, at: start) == nil)
    #expect(unit.timeout(for: read(99), hasNeighbours: true, at: time(1)) == .milliseconds(250))
  }

  @Test func aSlowUnitIsProbedForTwiceItsLatency() {
    var unit = ModbusUnit(at: start)
    unit.noteAnswer(to: read(0), sentAt: start, at: time(1))
    unit.noteSilence(after: read(0), at: time(5))
    #expect(unit.timeout(for: read(0), hasNeighbours: true, at: time(5)) == nil)
    #expect(unit.timeout(for: read(0), hasNeighbours: true, at: time(6)) == .seconds(2))
  }
}
