import GRPC
import Net
import Synchronization

/// A lease that is renewed until it is revoked or lost. etcd deletes its keys when it ends.
public final class EtcdLease: Sendable {
  public let id: Int64
  private let client: EtcdClient
  private let ttl: Duration
  /// Until when etcd cannot have ended the lease; `nil` once it is lost.
  private let guarantee: Mutex<MonotonicInstant?>
  private let renewal = Mutex<Task<Void, Never>?>(nil)

  /// - Parameter ttl: whole seconds; etcd raises it to its minimum, 2 seconds by default.
  public init(_ client: EtcdClient, ttl: Duration) async throws(EtcdError) {
    let request = EtcdV3.LeaseGrantRequest(ttl: ttl.components.seconds)
    let (sent, granted) = try await client.call {
      (MonotonicInstant.now, try await EtcdV3.LeaseClient($0).leaseGrant(request, options: $1))
    }
    self.client = client
    self.ttl = .seconds(granted.ttl)
    id = granted.id
    guarantee = Mutex(Self.end(sent, granted))
    renewal.withLock { $0 = Task(executorPreference: client.loop) { await self.renew() } }
  }

  /// etcd counts from when it gets the request, which is later. A tenth is left for clocks of different speeds.
  private static func end(_ sent: MonotonicInstant, _ response: EtcdV3.LeaseResponse) -> MonotonicInstant {
    sent + .seconds(response.ttl) * 0.9
  }

  /// By the local clock, without asking anybody. Once false, it stays so.
  public var isHeld: Bool { remaining != nil }

  private var remaining: Duration? {
    guarantee.withLock { end in
      let now = MonotonicInstant.now
      if end.map({ $0 <= now }) == true { end = nil }
      return end.map { $0 - now }
    }
  }

  /// Returns when the lease can no longer be guaranteed, or the task is cancelled.
  public func lost() async {
    while let remaining, (try? await client.pause(min(remaining, .milliseconds(100)))) != nil {}
  }

  /// Ends the lease now. If etcd is not told, it expires.
  public func revoke() async {
    abandon()
    _ = try? await client.call(by: .now + min(ttl, .seconds(2))) { [id] in
      try await EtcdV3.LeaseClient($0).leaseRevoke(.init(id: id), options: $1)
    }
  }

  func abandon() {
    guarantee.withLock { $0 = nil }
    renewal.withLock { $0.take() }?.cancel()
  }

  private func renew() async {
    while (try? await client.pause(ttl / 8)) != nil, let remaining {
      let answer = try? await client.call(by: .now + remaining, patience: ttl / 5) { [id] client, options in
        let sent = MonotonicInstant.now
        let call = try await EtcdV3.LeaseClient(client).leaseKeepAlive(options: options)
        try await call.send(.init(id: id))
        guard let response = try await call.replies.next() else { throw GRPCError(.unavailable, "no renewal") }
        return response.ttl > 0 ? Self.end(sent, response) : nil
      }
      guard let answer, isHeld else { break }
      guarantee.withLock { if $0 != nil { $0 = answer } }
    }
    abandon()
  }
}
