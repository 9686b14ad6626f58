import Model
import OperationsSchema

/// A receiver that gets notices as HTTP POST requests, as `spec.webhook` of an alert describes it.
struct Webhook: Sendable {
  /// The statuses with which servers refuse a message that is too long.
  private static let tooLongStatuses = [400, 413, 422]

  var endpoint: HTTPEndpoint
  var format: WebhookFormat

  init(_ spec: V1.Alert.Spec.Webhook) throws(APIError) {
    let path = NetworkPath(isPrivate: spec.private, authority: spec.authority)
    endpoint = try HTTPEndpoint(url: spec.url, token: spec.token, path: path, field: "spec.webhook")
    format = spec.format
  }

  /// Posts a notice, and throws unless the server accepts it.
  func send(_ notice: Notice, from origin: Notice.Origin, _ sender: AlertSender) async throws {
    let owner = origin.alert.owner
    let target = try await endpoint.target(owner: owner, sender)
    let fitted = format.render(notice, from: origin, for: target)
    guard let refusal = try await endpoint.send(fitted.payload, to: target, owner: owner, sender) else { return }
    var error = refusal.error
    if Self.tooLongStatuses.contains(refusal.status), fitted.canBeShorter {
      error.refusedLength = fitted.payload.length
    }
    throw error
  }
}
