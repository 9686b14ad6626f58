/// A way of sending notices. The raw value is its field in the spec.
enum Channel: String, Sendable, CaseIterable { case webhook, mail }

/// Somebody who gets notices. Each recipient has its own retries, so that none has to wait for another.
enum Recipient: Sendable, Hashable {
  case webhook
  case mailbox(String)

  var channel: Channel { self == .webhook ? .webhook : .mail }

  var address: String? {
    guard case .mailbox(let address) = self else { return nil }
    return address
  }

  /// The name of this recipient in `told` of a problem's status.
  var statusKey: String { address.map { "\(channel.rawValue):\($0)" } ?? channel.rawValue }
}

/// A notice for one or more recipients on the same channel.
struct Delivery: Sendable {
  var notice: Notice
  var recipients: [Recipient]
}
