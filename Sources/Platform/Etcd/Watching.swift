import Async
import GRPC
import Net

extension EtcdClient {
  private static let probeInterval = Duration.seconds(1)
  private static let probeTimeout = Duration.seconds(3)

  /// Passes on the changes of keys, until `body` returns false. Its first call has no events: the watch is in place.
  ///
  /// - Parameter revision: of the first change; 0: from now on.
  /// - Throws: `unavailable` when the member fails: read again, and watch from there.
  public func watch(
    _ keys: EtcdKeys, from revision: Int64 = 0, _ body: @escaping @Sendable ([EtcdV3.Event]) async -> Bool
  ) async throws(EtcdError) {
    let link = try link()
    let request = EtcdV3.WatchCreateRequest(key: keys.start, rangeEnd: keys.end, startRevision: revision)
    do {
      try await race([
        { try await Self.read(request, link, body) },
        { try await self.probe(link, keys.start) },
      ])
    } catch {
      let error = meaning(of: error)
      if case .unavailable = error { leave(link) }
      throw error
    }
  }

  private static func read(
    _ request: EtcdV3.WatchCreateRequest, _ link: Link, _ body: ([EtcdV3.Event]) async -> Bool
  ) async throws {
    let call = try await EtcdV3.WatchClient(link.client).watch(options: options(timeout: nil))
    try await call.send(.init(createRequest: request))
    for try await response in call.replies {
      if response.compactRevision > 0 { throw EtcdError.compacted }
      if response.canceled { throw EtcdError.refused(response.cancelReason) }
      // A member that lags may send what is older than was asked for (github.com/etcd-io/etcd/issues/20221).
      let events = response.events.filter { $0.kv?.modRevision ?? 0 >= request.startRevision }
      if response.created || !events.isEmpty, await !body(events) { return }
    }
    throw EtcdError.unavailable("the member ended the watch")
  }

  /// Throws when the member cannot read with its quorum. Pings would only show that it runs, and whether requests for
  /// progress are answered depends on etcd's version.
  private func probe(_ link: Link, _ key: [UInt8]) async throws {
    while isCurrent(link) {
      try await pause(Self.probeInterval)
      _ = try await EtcdV3.KVClient(link.client).range(
        .init(key: key, keysOnly: true), options: Self.options(timeout: Self.probeTimeout))
    }
    throw EtcdError.unavailable("the member has failed another call")
  }

  /// Waits for a state of a key (`nil`: it does not exist), however long etcd is away. States may be skipped or repeated.
  public func wait(
    for key: [UInt8], until isDone: @escaping @Sendable (EtcdV3.KeyValue?) -> Bool
  ) async throws(EtcdError) {
    while true {
      do {
        let now = try await range(.key(key))
        if isDone(now.kvs.first) { return }
        return try await watch(.key(key), from: (now.header?.revision ?? 0) + 1) { events in
          events.last.map { !isDone($0.kind == .delete ? nil : $0.kv) } ?? true
        }
      } catch {
        switch error {
        case .unavailable, .compacted: try await pause(.milliseconds(100))
        default: throw error
        }
      }
    }
  }
}
