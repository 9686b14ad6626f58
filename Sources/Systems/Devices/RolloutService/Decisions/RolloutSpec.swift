import DevicesSchema
import JSON
import Model

struct RolloutSpec: Sendable, Equatable {
  /// A number of devices.
  enum Amount: Sendable, Equatable {
    case count(Int)
    /// In thousandths of a percent.
    case share(Int)

    static let whole = 100_000

    init(_ json: JSON, field: String) throws(APIError) {
      let text = json.stringValue ?? json.text()
      let digits = text.hasSuffix("%") ? text.dropLast() : text[...]
      let isPlain = digits.allSatisfy { "0123456789.".contains($0) }
      if isPlain, text.hasSuffix("%"), let percent = Double(digits), percent <= 100 {
        self = .share(Int((percent * 1000).rounded()))
      } else if isPlain, let count = Int(text), count <= 1_000_000 {
        self = .count(count)
      } else {
        throw .invalid(field, "is \"\(text.prefix(80))\"", accepted: "a percentage up to 100%, or a number of devices")
      }
    }

    func of(_ total: Int, roundsUp: Bool) -> Int {
      switch self {
      case .count(let count): count
      case .share(let share): (total * share + (roundsUp ? Amount.whole - 1 : 0)) / Amount.whole
      }
    }
  }

  var firmware: String
  var artifact: String?
  var deviceName: String?
  var selector: LabelSelector
  var stages: [Amount] = []
  var maxFailures: Amount
  var deadline: Duration
  var soak: Duration
  var concurrency: Int
  var isPaused: Bool
  var isAborted: Bool
  var includesLaterDevices: Bool

  init(_ json: JSON) throws(APIError) {
    let spec = V1.Rollout.Spec(json)
    firmware = spec.firmware
    guard ResourceName.isValid(firmware) else {
      throw .invalid("spec.firmware", "is \"\(firmware.prefix(80))\"", accepted: ResourceName.accepted)
    }
    artifact = spec.artifact
    deviceName = spec.device?.name
    do { selector = try LabelSelector(spec.device?.label ?? "") } catch {
      throw .invalid("spec.device.label", "is not a selector", accepted: error.accepted)
    }
    // Commas alone would select every device.
    if spec.device?.label != nil, selector.terms.isEmpty {
      throw .invalid("spec.device.label", "has no term", accepted: "name=value, name!=value, name, !name")
    }
    maxFailures = try Amount(spec.maxFailures.json, field: "spec.maxFailures")
    deadline = spec.deadline
    guard deadline >= .seconds(1) else { throw .invalid("spec.deadline", "is too short", accepted: "1s and more") }
    soak = spec.soak
    concurrency = Int(spec.concurrency)
    isPaused = spec.paused
    isAborted = spec.aborted
    includesLaterDevices = spec.laterDevices != false
    var (lastCount, lastShare) = (0, 0)
    for (index, stage) in spec.stages.enumerated() {
      let amount = try Amount(stage.json, field: "spec.stages[\(index)]")
      switch amount {
      case .count(let count) where count > lastCount && lastShare < Amount.whole: lastCount = count
      case .share(let share) where share > lastShare: lastShare = share
      default:
        throw .invalid(
          "spec.stages[\(index)]", "is \(json.text())", accepted: "more than 0, and more than the stage before")
      }
      stages.append(amount)
    }
  }

  /// How many of `total` devices are updated by the end of each stage. A stage has at least one device, so a small
  /// fleet may have fewer stages.
  func targets(of total: Int) -> [Int] {
    var targets: [Int] = []
    for amount in stages where targets.last ?? -1 < total {
      targets.append(min(total, max(amount.of(total, roundsUp: true), (targets.last ?? 0) + 1)))
    }
    return targets
  }
}
