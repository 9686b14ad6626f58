import Consensus
import Glibc
import System

/// 256 registers. A request holds any number of operations, which are executed together.
final class Registers: Application {
  enum Operation {
    case read(UInt8)
    case write(UInt8, [UInt8])
    /// Gives the value that it found, as `read` does.
    case compareAndSet(UInt8, [UInt8], expected: [UInt8])

    func write(to encoder: inout WireEncoder) {
      switch self {
      case .read(let register): encoder.bytes += [0, register]
      case .write(let register, let value):
        encoder.bytes += [1, register]
        encoder.blob(value)
      case .compareAndSet(let register, let value, let expected):
        encoder.bytes += [2, register]
        encoder.blob(value)
        encoder.blob(expected)
      }
    }
  }

  private static let valueBytesMax = 1024

  let members: [Member]
  private let swarm: Swarm
  private var trace: FileDescriptor?
  private var values = [[UInt8]](repeating: [], count: 256)
  private(set) var convicted: [ID] = []

  /// - Parameter trace: a file that gets a line for each slot: its number, its time, and a hash of the state before it.
  init(_ swarm: Swarm, trace path: String?) throws {
    (self.swarm, members) = (swarm, swarm.genesis.members)
    if let path { trace = try .open(path, O_WRONLY | O_CREAT | O_APPEND) }
  }

  func begin(seq: UInt64, time: UInt64, configuration: Configuration) {
    try? trace?.writeAll("\(seq) \(time) \(swarm.cluster.hash(snapshot()).hex)\n".utf8)
  }

  func admits(_ client: ID) -> Bool { swarm.admitted.contains(client) }
  func accept(_ key: Key, from client: ID) {}
  func convict(_ member: ID, by evidence: Evidence) { if !convicted.contains(member) { convicted.append(member) } }

  func execute(_ payload: [UInt8], by client: ID) -> Outcome {
    var (decoder, result) = (WireDecoder(payload, in: swarm.cluster), WireEncoder())
    while decoder.remaining > 0 {
      let (code, register) = (decoder.u8(), Int(decoder.u8()))
      if code != 1 { result.blob(values[register]) }
      if code == 0 { continue }
      let value = decoder.blob(max: Self.valueBytesMax)
      if code == 1 || decoder.blob(max: Self.valueBytesMax) == values[register] { values[register] = value }
    }
    return Outcome(decoder.isComplete ? .ok : .invalid, result.bytes)
  }

  func snapshot() -> [UInt8] {
    var encoder = WireEncoder()
    for value in values { encoder.blob(value) }
    encoder.list(convicted)
    return encoder.bytes
  }

  func restore(_ snapshot: [UInt8]) -> Bool {
    var decoder = WireDecoder(snapshot, in: swarm.cluster)
    values = values.map { _ in decoder.blob(max: Self.valueBytesMax) }
    convicted = decoder.list(max: WireLimits.members)
    return decoder.isComplete
  }
}
