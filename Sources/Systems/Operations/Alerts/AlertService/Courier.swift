import Crypto
import Glibc
import Model
import Net
import Secrets

/// Takes notices to receivers.
struct Courier: Sendable {
  static let timeout = Duration.seconds(30)

  enum Outcome: Sendable {
    /// With what the receiver refused of it.
    case accepted(String?)
    case failed(String)
  }

  let secrets: (any SecretSource)?
  let loop: EventLoop
  /// Of the API.
  let url: String

  static var hostName: String {
    var bytes = [CChar](repeating: 0, count: 256)
    _ = gethostname(&bytes, bytes.count - 1)
    let name = String(decoding: bytes.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
    return name.isVisibleASCII ? name : "localhost"
  }

  /// One attempt.
  func deliver(_ notice: Notice, of alert: ResourceKey, _ spec: AlertSpec, to channel: Channel) async -> Outcome {
    let origin = Notice.Origin(alert: alert, node: Courier.hostName, url: url)
    return await withTaskGroup(of: Outcome.self) { group in
      group.addTask {
        do {
          if channel == .mail { return .accepted(try await spec.mail?.send(notice, from: origin, self)?.oneLine) }
          try await spec.webhook?.send(notice, from: origin, self)
          return .accepted(nil)
        } catch { return .failed(Courier.words(error).oneLine) }
      }
      group.addTask {
        try? await Task.sleep(for: Courier.timeout)
        return .failed("no answer within \(Courier.timeout.components.seconds) seconds")
      }
      let first = await group.next() ?? .failed("")
      group.cancelAll()
      // A server may take the message and then keep silent.
      if case .failed = first, case .accepted(let refused)? = await group.next() { return .accepted(refused) }
      return first
    }
  }

  /// Without the name of the host, which may be part of a secret.
  private static func words(_ error: any Error) -> String {
    switch error {
    case let error as DeliveryError: error.message
    case let error as Mail.Refusal: error.message
    case let error as APIError: error.message
    case NetError.resolution(_, let reason): "cannot resolve the name of the server: \(reason)"
    case NetError.tls(.refused(let reason)): "TLS: \(reason)"
    case NetError.tls: "TLS: the handshake failed, or the certificate is not that of the server"
    default: "\(error)"
    }
  }

  /// A value of a secret, without the line break with which files end.
  func line(_ reference: SecretReference, owner: String) async throws -> String {
    guard var bytes = try await secrets?.secret(reference.secret, owner: owner)[reference.key]?.exposed() else {
      throw DeliveryError("secret \(reference.secret) has no value \(reference.key)")
    }
    while bytes.last == 0x0A || bytes.last == 0x0D { bytes.removeLast() }
    if bytes.starts(with: [0xEF, 0xBB, 0xBF]) { bytes.removeFirst(3) }
    return String(decoding: bytes, as: UTF8.self)
  }
}
