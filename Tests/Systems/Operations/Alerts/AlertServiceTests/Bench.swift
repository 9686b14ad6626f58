import JSON
import Model

@testable import AlertService

/// Drives the core of an alert of the owner `ada`. Times are seconds.
struct Bench {
  static let key = ResourceKey(owner: "ada", kind: "Alert", name: "all")

  var core: AlertCore
  private var seen: [ResourceKey: Resource] = [:]

  init(_ spec: JSON = [:], privilege: Privilege = .user) {
    let spec = try! AlertSpec(spec["mail"] == nil ? spec.with(["webhook": ["url": "https://a.example"]]) : spec)
    core = AlertCore(Self.key, spec, generation: 1, status: [:], privilege: privilege, at: Self.time(0))
  }

  static func time(_ second: Int) -> Timestamp { Timestamp(milliseconds: Int64(second) * 1000) }

  mutating func see(
    _ name: String, _ status: JSON, kind: String = "Process", owner: String = "ada", spec: JSON = [:], at second: Int
  ) {
    let resource = Resource(kind: kind, metadata: Metadata(name: name, owner: owner), spec: spec, status: status)
    seen[resource.key] = resource
    core.symptoms.observe(resource, at: Self.time(second))
    core.advance(to: Self.time(second))
  }

  mutating func restart(at second: Int) {
    let now = Self.time(second)
    let privilege = core.symptoms.scope.privilege
    core = AlertCore(Self.key, core.spec, generation: 1, status: core.status(at: now), privilege: privilege, at: now)
    for resource in seen.values { core.symptoms.observe(resource, isListed: true, at: now) }
  }

  /// Delivers what is due, with the outcome that `answer` gives for each recipient.
  mutating func deliver(at second: Int, answer: (Recipient) -> DeliveryOutcome) -> [Delivery] {
    let now = Self.time(second)
    core.advance(to: now)
    let deliveries = core.deliveries(at: now)
    for delivery in deliveries {
      for recipient in delivery.recipients {
        core.noteDelivery(of: delivery.notice, to: recipient, answer(recipient), at: now)
      }
    }
    return deliveries
  }

  /// Delivers what is due, and returns the name, rule and state of each problem in it.
  mutating func send(at second: Int, error: String? = nil) -> [String] {
    let deliveries = deliver(at: second) { _ in error.map { .failed(DeliveryError($0)) } ?? .accepted }
    return deliveries.flatMap(\.notice.problems).map { "\($0.subject.name) \($0.rule.rawValue) \($0.state)" }
  }
}

/// Returns a status with one condition that is false.
func status(_ phase: String, _ type: String = "Ready", reason: String = "") -> JSON {
  ["phase": .string(phase), "conditions": [["type": .string(type), "status": "False", "reason": .string(reason)]]]
}
