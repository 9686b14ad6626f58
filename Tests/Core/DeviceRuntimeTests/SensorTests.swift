import DeviceProtocol
import Testing

@testable import DeviceRuntime

/// With the examples of the data sheets.
struct SensorTests {
  /// Answers by the bytes that are written.
  private final class Bus: Peripherals {
    var answers: [[UInt8]: [UInt8]]

    init(_ answers: [[UInt8]: [UInt8]]) { self.answers = answers }

    override func transferI2C(address: UInt8, _ bytes: [UInt8], reading count: Int) -> [UInt8]? {
      count == 0 ? [] : answers[bytes]
    }
  }

  @Test func bosch() {
    let trim: [Int] = [27504, 26435, -1000, 36477, -10685, 3024, 2855, 140, -7, 15500, -14600, 6000, 0]
    let bus = Bus([
      [0xD0]: [0x58], [0x88]: trim.flatMap { [UInt8(truncatingIfNeeded: $0), UInt8(truncatingIfNeeded: $0 >> 8)] },
      [0xF7]: [0x65, 0x5A, 0xC0, 0x7E, 0xED, 0x00, 0, 0],
    ])
    let reading = SensorChip(.bme280, address: nil).measure(on: bus)
    #expect(reading?.temperature == 25_082 && reading?.pressure == 100_653 && reading?.humidity == nil)
    bus.answers[[0xF7]] = [0x80, 0, 0, 0x80, 0, 0, 0x80, 0]
    #expect(SensorChip(.bme280, address: nil).measure(on: bus) == nil)
  }

  @Test func sensirion() {
    let bus = Bus([[]: [0xBE, 0xEF, 0x92, 0xBE, 0xEF, 0x92]])
    let readings = [SensorChip.Model.sht3x, .sht4x].map { SensorChip($0, address: nil).measure(on: bus) }
    #expect(readings.map { [$0?.temperature, $0?.humidity] } == [[85_523, 74_584], [85_523, 87_230]])
    bus.answers[[]]?[4] ^= 1
    #expect(SensorChip(.sht3x, address: nil).measure(on: bus) == nil)
  }

  @Test func tmp102() {
    #expect(SensorChip(.tmp102, address: nil).measure(on: Bus([[0]: [0xE7, 0x00]]))?.temperature == -25_000)
    #expect(SensorChip(.tmp102, address: nil).measure(on: Bus([:])) == nil)
  }
}
