import Consensus

/// The reference application: registers with compare-and-set, a counter, and accounts whose sum never changes.
///
/// A payload is a serial number, the membership that is wanted, and operations of three bytes.
final class Bank: Application {
  private static let accounts = 8
  private let memberships: [[Member]]
  private let oracle: Oracle?
  /// Registers far apart, so that the state has several pages.
  private var registers = [UInt8](repeating: 0, count: 8 * 640)
  private var balances = [UInt8](repeating: 30, count: accounts)
  private var counter: UInt64 = 0
  private var wanted = 0
  private var reached = 0
  private var seq: UInt64 = 0

  init(memberships: [[Member]], oracle: Oracle?) { (self.memberships, self.oracle) = (memberships, oracle) }

  var members: [Member] { memberships[reached] }

  /// The key that the next membership waits for.
  var awaitedKey: Key? {
    reached < wanted ? memberships[reached + 1].map(\.key).first { key in !members.contains { $0.key == key } } : nil
  }

  func begin(seq: UInt64, time: UInt64, configuration: Configuration) {
    self.seq = seq
    if reached < wanted, awaitedKey == nil { reached += 1 }
  }

  func admits(_ client: ID) -> Bool { true }
  func accept(_ key: Key, from client: ID) { if key == awaitedKey { reached += 1 } }
  func convict(_ member: ID, by evidence: Evidence) { oracle?.convicted(member) }

  func execute(_ payload: [UInt8], by client: ID) -> Outcome {
    guard payload.count >= 9 else { return Outcome(.invalid) }
    counter += 1
    wanted = max(wanted, min(Int(payload[8]), memberships.count - 1))
    var result = WireEncoder()
    result.u64(counter)
    for start in stride(from: 9, to: payload.count - 2, by: 3) {
      let (first, second) = (Int(payload[start + 1]) % Self.accounts, payload[start + 2] % UInt8(Self.accounts))
      result.u8(registers[first * 640] &+ balances[first])
      switch payload[start] % 3 {
      case 0: registers[first * 640] = second
      case 1: if registers[first * 640] == second { registers[first * 640] += 1 }
      default:
        let amount = min(balances[first], 5)
        balances[first] -= amount
        balances[Int(second)] += amount
      }
    }
    oracle?.require(balances.reduce(0, +) == 240, "S15: money was made or lost")
    oracle?.applied(payload, by: client, seq: seq, result: result.bytes)
    return Outcome(.ok, result.bytes)
  }

  func snapshot() -> [UInt8] {
    var encoder = WireEncoder()
    for part in [registers, balances] { encoder.blob(part) }
    for number in [counter, UInt64(wanted), UInt64(reached)] { encoder.u64(number) }
    return encoder.bytes
  }

  func restore(_ snapshot: [UInt8]) -> Bool {
    var decoder = WireDecoder(snapshot, in: QuickCrypto.cluster)
    (registers, balances) = (decoder.blob(max: .max), decoder.blob(max: .max))
    (counter, wanted, reached) = (decoder.u64(), Int(decoder.u64()), Int(decoder.u64()))
    return decoder.isComplete
  }
}
