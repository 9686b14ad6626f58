import Async
import ClusterAPI
import Crypto
import JSON
import Model
import Synchronization
import Tunnels

/// Asks the leader for identities, over one stream. A worker uses it, since it does not have the cluster's CA.
///
/// Each request is a line of JSON with an `id`, a `workload`, and either a `key` or an `audience`. The answer has the
/// same `id`, and a `chain`, a `token` or an `error`. ``WorkerRequests`` is the other side.
final class LeaderIssuer: IdentityIssuer {
  private static let timeout = Duration.seconds(10)
  /// Further requests are dropped while this many wait to be sent, and so time out.
  private static let unsentMax = 4096

  private struct Waiting {
    var lastID: Int64 = 0
    var callers: [Int64: AsyncStream<JSON>.Continuation] = [:]
  }

  private let requests = AsyncStream.makeStream(
    of: JSON.self, bufferingPolicy: .bufferingOldest(LeaderIssuer.unsentMax))
  private let waiting = Mutex(Waiting())

  /// Sends requests and delivers their answers until the stream ends. Call it once.
  func run(over stream: any Tunnel) async throws {
    try await race([
      { for await request in self.requests.stream { try await stream.sendLine(request) } },
      { try await stream.receiveDocuments { self.deliver($0) } },
    ])
  }

  func certificate(for claim: IdentityClaim, key: PublicKey) async throws -> IssuedCertificate {
    let answer = try await ask(["workload": claim.json, "key": .string(try key.pem())])
    let chain = try Certificate.bundle(pem: answer["chain"].text)
    guard chain.first?.publicKey == key, let seconds = answer["lifetimeSeconds"]?.integerValue else {
      throw APIError(.unavailable, "the leader has not sent the certificate that was requested")
    }
    return IssuedCertificate(chain: chain, lifetimeSeconds: seconds)
  }

  func token(for claim: IdentityClaim, audience: [String]) async throws -> String {
    let answer = try await ask(["workload": claim.json, "audience": .array(audience.map(JSON.string))])
    guard let token = answer["token"]?.stringValue else {
      throw APIError(.unavailable, "the leader has not sent a token")
    }
    return token
  }

  private func ask(_ request: JSON) async throws -> JSON {
    let (answers, caller) = AsyncStream.makeStream(of: JSON.self)
    let id = waiting.withLock { waiting in
      waiting.lastID += 1
      waiting.callers[waiting.lastID] = caller
      return waiting.lastID
    }
    defer { waiting.withLock { _ = $0.callers.removeValue(forKey: id) } }
    requests.continuation.yield(request.with(["id": .integer(id)]))
    let received = try await withTimeout(Self.timeout) { () async throws -> JSON in
      for await answer in answers { return answer }
      throw CancellationError()
    }
    guard let answer = received else { throw APIError(.unavailable, "the leader does not answer") }
    if let error = APIError(envelope: answer) { throw error }
    return answer
  }

  private func deliver(_ answer: JSON) {
    guard let id = answer["id"]?.integerValue, let caller = waiting.withLock({ $0.callers[id] }) else { return }
    caller.yield(answer)
  }
}

extension Tunnel {
  /// Sends a document as a line of JSON.
  func sendLine(_ document: JSON) async throws { try await write(document.bytes(.compact) + [UInt8(ascii: "\n")]) }
}
