import Model
import OperationsSchema

/// An outside monitor that expects a request at regular intervals, as `spec.heartbeat` of an alert describes it.
struct Heartbeat: Sendable {
  /// The name of this receiver in the result of a test and in messages.
  static let receiverName = "heartbeat"

  var endpoint: HTTPEndpoint
  var interval: Duration

  init(_ spec: V1.Alert.Spec.Heartbeat) throws(APIError) {
    let path = NetworkPath(isPrivate: spec.private, authority: spec.authority)
    endpoint = try HTTPEndpoint(url: spec.url, token: spec.token, path: path, field: "spec.heartbeat")
    interval = spec.every
    guard interval >= .seconds(1), interval <= .seconds(86_400) else {
      throw .invalid("spec.heartbeat.every", "is out of range", accepted: "1s to 24h")
    }
  }

  /// Sends one heartbeat, and returns `nil` if the monitor has accepted it.
  func send(owner: String, _ sender: AlertSender) async -> DeliveryError? {
    do {
      let target = try await endpoint.target(owner: owner, sender)
      return try await endpoint.send(nil, to: target, owner: owner, sender)?.error
    } catch { return DeliveryError(describing: error) }
  }
}
