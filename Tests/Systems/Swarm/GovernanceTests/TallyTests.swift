import Testing

@testable import Governance

@Suite struct TallyTests {
  /// Ballots are `A`pprove, `R`eject and `X` (abstain), by the voters in order unless `by` says otherwise. Results are for
  /// heads, stake and both: `A`pproved, `R`ejected, `T` undecided.
  struct Vector {
    var stakes: [UInt64]
    var threshold: String
    var ballots: String
    var by: [Int]?
    var legacy: String
    var exact: String?
    var legacyStakeNeeded: UInt64
  }

  private static func equal(_ count: Int, _ stake: UInt64) -> [UInt64] { Array(repeating: stake, count: count) }

  /// The results that Aether Swarm gives.
  static let vectors = [
    Vector(stakes: equal(3, 3333), threshold: "0.7", ballots: "AAA", legacy: "AAA", legacyStakeNeeded: 6999),
    Vector(stakes: equal(3, 3333), threshold: "0.7", ballots: "AAR", legacy: "RRR", legacyStakeNeeded: 6999),
    Vector(stakes: equal(3, 3333), threshold: "0.7", ballots: "AAX", legacy: "TTT", legacyStakeNeeded: 6999),
    Vector(stakes: equal(3, 3333), threshold: "0.7", ballots: "R", legacy: "RRR", legacyStakeNeeded: 6999),
    Vector(stakes: equal(4, 2500), threshold: "0.7", ballots: "AAAR", legacy: "AAA", legacyStakeNeeded: 7000),
    Vector(stakes: equal(4, 2500), threshold: "0.67", ballots: "AARR", legacy: "RRR", legacyStakeNeeded: 6700),
    Vector(stakes: equal(4, 2500), threshold: "0.67", ballots: "AA", legacy: "TTT", legacyStakeNeeded: 6700),
    Vector(stakes: equal(5, 10000), threshold: "0.75", ballots: "AAARR", legacy: "RRR", legacyStakeNeeded: 37500),
    Vector(stakes: equal(5, 10000), threshold: "0.75", ballots: "AAAXX", legacy: "TTT", legacyStakeNeeded: 37500),
    Vector(
      stakes: equal(4, 2500), threshold: "0.7", ballots: "AAAA", by: [0, 0, 0, 0], legacy: "AAA", exact: "TTT",
      legacyStakeNeeded: 7000),
    Vector(
      stakes: equal(3, 3333), threshold: "0.7", ballots: "AAAA", by: [8, 9, 0, 1], legacy: "ATT", exact: "TTT",
      legacyStakeNeeded: 6999),
    Vector(
      stakes: [7000, 1000, 1000, 1000], threshold: "0.7", ballots: "ARRR", legacy: "RAR", legacyStakeNeeded: 7000),
    Vector(stakes: [31, 31, 28], threshold: "0.7", ballots: "AAR", legacy: "RAR", exact: "RRR", legacyStakeNeeded: 62),
    Vector(
      stakes: [7000, 1000, 1000, 1000], threshold: "0.7", ballots: "AXXX", legacy: "TAT", legacyStakeNeeded: 7000),
  ]

  private func tally(_ vector: Vector, _ method: String, _ mode: String, quadratic: Bool = false) throws -> Tally {
    let rule = try Tally.Rule(
      [
        "tally": .string(method), "threshold": .string(vector.threshold), "participation": 0.5, "mode": .string(mode),
        "quadratic": .bool(quadratic),
      ],
      path: "")
    let choices = vector.ballots.map { ["A": Choice.approve, "R": .reject][$0] ?? .abstain }
    return Tally(
      rule, stakes: Dictionary(uniqueKeysWithValues: vector.stakes.enumerated().map { ("\($0)", $1) }),
      ballots: zip(vector.by ?? Array(choices.indices), choices).map { ("\($0)", $1) })
  }

  @Test(arguments: vectors) func countsAsPublished(_ vector: Vector) throws {
    for (mode, expected) in [("legacy", vector.legacy), ("exact", vector.exact ?? vector.legacy)] {
      let results = try ["pbft", "stake_weighted", "hybrid"].map { try tally(vector, $0, mode).isApproved }
      #expect(results.map { $0.map { $0 ? "A" : "R" } ?? "T" }.joined() == expected)
    }
    #expect(try tally(vector, "hybrid", "legacy").stake.needed == vector.legacyStakeNeeded)
  }

  @Test func quadraticVotesAndParticipation() throws {
    var vector = Vector(
      stakes: [10_000, 900, 901, 960], threshold: "0.7", ballots: "A", legacy: "", legacyStakeNeeded: 0)
    #expect(try tally(vector, "stake_weighted", "exact").isApproved == true)
    #expect(
      try tally(vector, "stake_weighted", "exact", quadratic: true).stake
        == .init(total: 190, needed: 133, approve: 100))
    (vector.threshold, vector.by) = ("1/4", [1])
    #expect(try tally(vector, "pbft", "exact").isApproved == nil)
  }

  @Test func legacyRoundingIsThatOfDoubles() throws {
    var random = Seeded()
    for _ in 0..<20_000 {
      let text = "0.\(Int.random(in: 1...[9, 99, 9999].randomElement(using: &random)!, using: &random))"
      let total = UInt64.random(in: 1...[100, 100_000, 1 << 48].randomElement(using: &random)!, using: &random)
      let (fraction, product) = (try #require(Fraction(text)), Double(total) * Double(text)!)
      #expect(fraction.binaryProduct(total, roundingUp: false) == UInt64(product))
      #expect(fraction.binaryProduct(total, roundingUp: true) == UInt64(product.rounded(.up)))
    }
  }

  @Test(arguments: ["", "3/2", "1/0", "1.1", "0.1.2", "-0.5", "a", "0.00000000000000000000001", "1/2/3"])
  func refusesWhatIsNoShare(_ text: String) { #expect(Fraction(text) == nil) }
}
