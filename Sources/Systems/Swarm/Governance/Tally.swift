import JSON
import Model

/// A share from 0 to 1, without rounding.
public struct Fraction: Equatable, Sendable {
  public let numerator: UInt64
  public let denominator: UInt64

  /// `2/3`, or decimal text such as `0.7`.
  public init?(_ text: String) {
    let (ratio, decimal) = (text.split(separator: "/"), text.split(separator: ".", omittingEmptySubsequences: false))
    let places = decimal.count == 2 ? decimal[1].count : 0
    let parts =
      ratio.count == 2
      ? ratio.map { UInt64($0) } : [UInt64(decimal.joined()), UInt64("1" + repeatElement("0", count: places))]
    guard decimal.count <= 2, let numerator = parts[0], let denominator = parts[1], numerator <= denominator,
      (1...1 << 60).contains(denominator)
    else { return nil }
    (self.numerator, self.denominator) = (numerator, denominator)
  }

  init(_ json: JSON?, field: String) throws(APIError) {
    let text = json?.stringValue ?? json?.text() ?? ""
    guard let fraction = Fraction(text) else {
      throw .invalid(field, "is \(text.prefix(80))", accepted: "a share up to 1, such as 0.7 or \"2/3\"")
    }
    self = fraction
  }

  /// The least whole part of `total` that is at least this share.
  func least(of total: UInt64) -> UInt64 {
    UInt64((UInt128(total) * UInt128(numerator) + UInt128(denominator) - 1) / UInt128(denominator))
  }

  /// What IEEE 754 doubles give for `total` times this share, computed in integers.
  func binaryProduct(_ total: UInt64, roundingUp: Bool) -> UInt64 {
    func nearest(_ value: UInt128, over divisor: UInt128) -> UInt128 {
      let (whole, rest) = value.quotientAndRemainder(dividingBy: divisor)
      return 2 * rest > divisor || 2 * rest == divisor && whole & 1 == 1 ? whole + 1 : whole
    }
    guard numerator > 0 else { return 0 }
    var scale = 0
    while UInt128(numerator) << scale < UInt128(denominator) << 52 { scale += 1 }
    let exact = nearest(UInt128(numerator) << scale, over: UInt128(denominator)) * UInt128(total)
    let excess = max(0, 128 - exact.leadingZeroBitCount - 53)
    let rounded = nearest(exact, over: 1 << excess) << excess
    return UInt64((rounded + (roundingUp ? (1 << scale) - 1 : 0)) >> scale)
  }
}

public enum Choice: String, Sendable, CaseIterable { case approve, reject, abstain }

/// The count of a vote. Its threshold is the voters' business, and has nothing to do with the quorum of the members.
public struct Tally: Sendable {
  public enum Method: String, Sendable {
    case heads = "pbft"
    case stake = "stake_weighted"
    case hybrid
  }

  public struct Rule: Sendable {
    public var method: Method
    public var threshold: Fraction
    public var participation: Fraction
    public var isQuadratic = false
    /// As Aether Swarm counts: every ballot, and with its rounding.
    public var isLegacy = false

    init(_ json: JSON?, path: String) throws(APIError) {
      method = Method(rawValue: (json?["tally"]).text) ?? .hybrid
      threshold = try Fraction(json?["threshold"], field: path + ".threshold")
      participation = try Fraction(json?["participation"], field: path + ".participation")
      (isQuadratic, isLegacy) = (json?["quadratic"] == true, json?["mode"] == "legacy")
      guard threshold.numerator > 0 else {
        throw .invalid(path + ".threshold", "is 0", accepted: "more than 0, up to 1")
      }
    }
  }

  /// In heads, or in stake.
  public struct Count: Sendable, Equatable {
    public var total: UInt64
    public var needed: UInt64
    public var approve: UInt64 = 0
    public var reject: UInt64 = 0
    public var abstain: UInt64 = 0

    /// `nil`: undecided.
    var isApproved: Bool? { approve >= needed ? true : reject + needed > total ? false : nil }

    fileprivate mutating func add(_ weight: UInt64, to choice: Choice) {
      switch choice {
      case .approve: approve += weight
      case .reject: reject += weight
      case .abstain: abstain += weight
      }
    }

    var json: JSON {
      [
        "total": .count(total), "needed": .count(needed), "approve": .count(approve), "reject": .count(reject),
        "abstain": .count(abstain),
      ]
    }
  }

  public private(set) var heads: Count
  public private(set) var stake: Count
  /// `nil`: undecided.
  public private(set) var isApproved: Bool?

  /// - Parameter ballots: in the order in which they were cast.
  public init(_ rule: Rule, stakes: [String: UInt64], ballots: [(voter: String, choice: Choice)]) {
    let weights = rule.isQuadratic ? stakes.mapValues(Self.squareRoot) : stakes
    let (count, total) = (UInt64(weights.count), weights.values.reduce(0, +))
    let threshold = rule.threshold
    heads = Count(
      total: count,
      needed: max(1, rule.isLegacy ? threshold.binaryProduct(count, roundingUp: true) : threshold.least(of: count)))
    stake = Count(
      total: total,
      needed: rule.isLegacy ? threshold.binaryProduct(total, roundingUp: false) : threshold.least(of: total))
    var counted: Set<String> = []
    for (voter, choice) in ballots.reversed()
    where rule.isLegacy || weights[voter] != nil && counted.insert(voter).inserted {
      heads.add(1, to: choice)
      stake.add(weights[voter] ?? 0, to: choice)
    }
    assert(rule.isLegacy || heads.approve + heads.reject + heads.abstain <= count, "a voter counts once")
    let verdicts = (rule.method == .stake ? [] : [heads.isApproved]) + (rule.method == .heads ? [] : [stake.isApproved])
    let isAttended =
      rule.isLegacy || stake.approve + stake.reject + stake.abstain >= rule.participation.least(of: total)
    isApproved = verdicts.contains(false) ? false : verdicts.contains(nil) || !isAttended ? nil : true
  }

  public var json: JSON { ["heads": heads.json, "stake": stake.json] }

  private static func squareRoot(_ value: UInt64) -> UInt64 {
    var (root, next) = (value, (value + 1) / 2)
    while next < root { (root, next) = (next, (next + value / next) / 2) }
    return root
  }
}
