import JSON

/// The resources limited by quotas, with their names in the configuration and in `GET /v1/quota`.
public enum Quota: Int, Sendable, CaseIterable {
  /// Number of declared resources.
  case resources
  /// Bytes that they occupy in the store.
  case storage
  /// Number of declared processes.
  case processes
  /// Sum of the memory limits of cells in bytes.
  case memory
  /// Sum of the CPU limits of cells in thousandths of a core.
  case cpu
  /// Maximum size of the logs of processes (`spec.log`) in bytes.
  case logs
  /// Number of concurrent requests.
  case requests
  /// Bytes of concurrent requests and list responses.
  case requestBytes
  case requestsPerSecond
  /// Number of declared agents.
  case agents
  /// Sum of the sizes of volumes in bytes.
  case volumes
  /// Bytes that images, builds and the files of workloads take on a node, as measured.
  case disk
  /// Tokens of models in the current calendar month.
  case tokens
  /// The price of those tokens, in millionths of the operator's currency.
  case cost

  /// The amounts of ``cost`` that make one unit of currency.
  public static let costScale: Int64 = 1_000_000

  public var name: String { "\(self)" }

  /// `nil`: a plain number.
  public var unit: Quantity.Unit? {
    switch self {
    case .storage, .memory, .logs, .requestBytes, .volumes, .disk: .bytes
    case .cpu: .cpu
    case .resources, .processes, .requests, .requestsPerSecond, .agents, .tokens, .cost: nil
    }
  }

  /// Returns the amount that a value of the configuration stands for, or `nil` if it is malformed.
  func amount(of value: JSON) -> Int64? {
    switch self {
    // Tokens take the suffixes of sizes, as in 5M.
    case .tokens: return Quantity.parse(value, .bytes)
    case .cost:
      guard let number = value.doubleValue ?? value.stringValue.flatMap({ Double($0) }), (0...1e9).contains(number)
      else { return nil }
      return Int64((number * Double(Self.costScale)).rounded())
    default: return unit.map { Quantity.parse(value, $0) } ?? value.integerValue
    }
  }

  var accepted: String {
    switch self {
    case .tokens: "a number of at least 1, such as 200000 or 5M"
    case .cost: "an amount above 0 without a currency, such as 20 or 2.50"
    default: unit?.accepted ?? "a number of at least 1"
    }
  }

  /// Formats an amount of ``cost`` with two decimal places, or up to six if it needs them.
  public static func costText(_ amount: Int64) -> String {
    var fraction = String(costScale + amount % costScale).dropFirst()
    while fraction.count > 2, fraction.last == "0" { fraction.removeLast() }
    return "\(amount / costScale).\(fraction)"
  }

  /// An amount in the syntax of the configuration.
  public func text(_ amount: Int64) -> String {
    if self == .cost { return Self.costText(amount) }
    switch unit {
    case .cpu: return amount % 1000 == 0 ? "\(amount / 1000)" : "\(amount)m"
    case .bytes:
      let units = ["", "Ki", "Mi", "Gi", "Ti"]
      let power = min(amount == 0 ? 0 : amount.trailingZeroBitCount / 10, units.count - 1)
      return "\(amount >> (10 * power))\(units[power])"
    default: return "\(amount)"
    }
  }
}

/// An amount for each quota.
public struct QuotaAmounts: Sendable, Equatable {
  private var values = SIMD16<Int64>()

  public init() {}

  /// Limits so high that nothing reaches them.
  public static let unlimited: QuotaAmounts = {
    var amounts = QuotaAmounts()
    amounts.values = SIMD16(repeating: .max)
    return amounts
  }()

  public subscript(quota: Quota) -> Int64 {
    get { values[quota.rawValue] }
    set { values[quota.rawValue] = newValue }
  }

  public static func += (left: inout QuotaAmounts, right: QuotaAmounts) { left.values &+= right.values }
  public static func -= (left: inout QuotaAmounts, right: QuotaAmounts) { left.values &-= right.values }
}

extension QuotaAmounts {
  /// Computes how much of the quotas the specifications of one kind use.
  public typealias OfSpec = @Sendable (_ spec: JSON) -> QuotaAmounts

  /// An amount of a specification, capped far above the capacity of a node, so that sums cannot overflow.
  public static func bounded(_ amount: Int64?) -> Int64 { min(amount ?? 0, 1 << 44) }

  /// How much a stored resource uses.
  public init(spec: JSON?, storedBytes: Int, _ ofSpec: OfSpec?) {
    self = spec.flatMap { ofSpec?($0) } ?? QuotaAmounts()
    self[.resources] = 1
    self[.storage] = Int64(storedBytes)
  }
}

/// The quotas of owners on a node.
public struct Quotas: Sendable, Equatable {
  /// For every owner without own limits.
  public var everyone: QuotaAmounts
  public var users: [ExactString: QuotaAmounts] = [:]

  /// The default limits: above normal use, and low enough to protect others.
  public init() {
    everyone = .unlimited
    everyone[.resources] = 1_000_000
    everyone[.storage] = 1 << 30
    everyone[.processes] = 100_000
    everyone[.logs] = 32 << 30
    everyone[.requests] = 1000
    everyone[.agents] = 10
    everyone[.requestBytes] = 64 << 20
  }

  /// Refuses a limit without a value in the configuration, where it would look like one that is in force. Older
  /// quotas than those of spending have always accepted that.
  public static func requireValues(in json: JSON, path: String) throws(APIError) {
    for quota in [Quota.tokens, .cost] where json[quota.name]?.isNull == true {
      throw .invalid("\(path).\(quota.name)", "has no value", accepted: "\(quota.accepted), or unlimited")
    }
    for user in json["users"]?.objectValue?.members ?? [] {
      try requireValues(in: user.value, path: "\(path).users.\(user.name)")
    }
  }

  /// Reads the section `quotas` of the configuration.
  public init(_ json: JSON, path: String) throws(APIError) {
    self.init()
    var reader = try FieldReader(json, path: path)
    try Quotas.read(&reader, into: &everyone)
    if let value = try reader.optionalObject("users") {
      for member in value.objectValue?.members ?? [] {
        var limits = everyone
        var inner = try FieldReader(member.value, path: "\(path).users.\(member.name)")
        try Quotas.read(&inner, into: &limits)
        try inner.refuseUnknown()
        users[ExactString(member.name)] = limits
      }
    }
    try reader.refuseUnknown()
  }

  private static func read(_ reader: inout FieldReader, into limits: inout QuotaAmounts) throws(APIError) {
    for quota in Quota.allCases {
      guard let value = reader.optional(quota.name) else { continue }
      if value == "unlimited" {
        limits[quota] = .max
        continue
      }
      guard let amount = quota.amount(of: value), amount > 0 else {
        throw .invalid(
          reader.path(quota.name), "is \(value.text().prefix(80))",
          accepted: "\(quota.accepted), or unlimited")
      }
      limits[quota] = amount
    }
  }

  public func limits(of owner: String) -> QuotaAmounts { users[ExactString(owner)] ?? everyone }
}

extension APIError {
  /// An owner would exceed a quota.
  ///
  /// - Parameters:
  ///   - amount: the amount after the request.
  ///   - isOwn: the quota was set for this user with `aether user quota`.
  public static func quotaExceeded(_ quota: Quota, owner: String, amount: Int64, limit: Int64, isOwn: Bool = false)
    -> APIError
  {
    let setting =
      isOwn
      ? "set with: aether user quota \(owner) \(quota.name)=AMOUNT"
      : "in the daemon's configuration: quotas.\(quota.name), or for this user only quotas.users.\(owner).\(quota.name)"
    let problem = "\(quota.name) of \(owner) would be \(quota.text(amount)), and the quota is \(quota.text(limit))"
    let isOfRequests = [.requests, .requestBytes, .requestsPerSecond].contains(quota)
    return APIError(
      isOfRequests ? .rateLimited : .forbidden, "\(problem) (\(setting))",
      retryAfterSeconds: isOfRequests ? 1 : nil)
  }
}
