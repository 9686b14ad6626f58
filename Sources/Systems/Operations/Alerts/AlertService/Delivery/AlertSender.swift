import Crypto
import Glibc
import HTTPClient
import Model
import Secrets
import Synchronization

/// Sends the notices and heartbeats of alerts.
final class AlertSender: Sendable {
  static let timeout = Duration.seconds(30)

  private let secrets: (any SecretSource)?
  /// The URL of the API, which notices link to unless the alert names a console.
  private let url: String
  private let isRehearsal: Bool
  private let shared = Mutex<HTTPClient?>(nil)

  /// - Parameter isRehearsal: Whether this host is a restored copy, which must send nothing in the original's name.
  init(secrets: (any SecretSource)?, url: String, isRehearsal: Bool = false) {
    self.isRehearsal = isRehearsal
    self.secrets = secrets
    self.url = url
  }

  /// Returns the shared HTTP client. The client is created when it is first needed, since it loads libcurl.
  func client() throws -> HTTPClient {
    try shared.withLock { shared in
      let client = try shared ?? HTTPClient(idleConnectionsMax: 1)
      shared = client
      return client
    }
  }

  static var hostName: String {
    var bytes = [CChar](repeating: 0, count: 256)
    _ = gethostname(&bytes, bytes.count - 1)
    let name = String(decoding: bytes.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
    return name.isVisibleASCII ? name : "localhost"
  }

  /// Returns the options for a connection to a receiver. Every notice, test and heartbeat asks for them before it
  /// resolves a name or connects, so an error from here stops all outgoing traffic of alerts.
  func connectionOptions(for server: Server, _ path: NetworkPath) async throws -> HTTPClient.Options {
    guard !isRehearsal else { throw DeliveryError("this host is rehearsing a restore, and sends no alerts") }
    return try await path.options(for: server)
  }

  /// Makes one attempt to send a notice, and returns the outcome for each recipient.
  func deliver(_ delivery: Delivery, of alert: ResourceKey, _ spec: AlertSpec) async -> [Recipient: DeliveryOutcome] {
    let origin = Notice.Origin(alert: alert, node: AlertSender.hostName, url: spec.console ?? url)
    let addresses = delivery.recipients.compactMap(\.address)
    do {
      if let mail = spec.mail, !addresses.isEmpty {
        return try await mail.send(delivery.notice, to: addresses, from: origin, self)
      }
      try await spec.webhook?.send(delivery.notice, from: origin, self)
      return [.webhook: .accepted]
    } catch {
      let outcome = DeliveryOutcome.failed(DeliveryError(describing: error))
      return Dictionary(uniqueKeysWithValues: delivery.recipients.map { ($0, outcome) })
    }
  }

  /// Returns a value of a secret as text, without a byte order mark and without the line break with which files end.
  func line(_ reference: SecretReference, owner: String) async throws -> String {
    guard var bytes = try await secrets?.secret(reference.secret, owner: owner)[reference.key]?.exposed() else {
      throw DeliveryError("secret \(reference.secret) has no value \(reference.key)")
    }
    while bytes.last == 0x0A || bytes.last == 0x0D { bytes.removeLast() }
    if bytes.starts(with: [0xEF, 0xBB, 0xBF]) { bytes.removeFirst(3) }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// Returns a URL or a token from a secret. Unlike in a password, white space around it cannot be part of it.
  func word(_ reference: SecretReference, owner: String) async throws -> String {
    var text = try await line(reference, owner: owner).drop(while: \.isWhitespace)
    while text.last?.isWhitespace == true { text.removeLast() }
    return String(text)
  }
}
