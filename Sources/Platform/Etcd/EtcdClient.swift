import GRPC
import Net
import Synchronization

/// A client of etcd's v3 API. It uses one member until that fails, then the next one. All reads are linearizable.
public final class EtcdClient: Sendable {
  struct Link: Sendable {
    /// Counts the connections; the member is this modulo their number.
    var number: Int
    var client: GRPCClient
  }

  public let configuration: EtcdConfiguration
  /// The client's own thread, so that leases are renewed however busy the others are.
  public let loop: EventLoop
  private let members: [EtcdConfiguration.Member]
  private let tls: TLSContext?
  private let state = Mutex<(number: Int, client: GRPCClient?)>((0, nil))

  private static let responseBytesMax = 64 << 20

  /// Connects with the first call.
  public init(_ configuration: EtcdConfiguration) throws(EtcdError) {
    self.configuration = configuration
    members = try configuration.members()
    tls = members.contains(where: \.usesTLS) ? try configuration.tlsContext() : nil
    do { loop = try EventLoop(name: "etcd") } catch { throw .unavailable("\(error)") }
  }

  /// Ends all calls. Blocks; not on `loop`.
  public func close() { loop.shutdown() }

  public var isClosed: Bool { loop.isShutDown }

  /// Grows whenever a member is given up. A call during which it stays the same was sent only once.
  public var failoverCount: Int { state.withLock { $0.number } }

  // MARK: Keys

  /// - Parameters:
  ///   - limit: 0 for all.
  ///   - revision: 0 for the latest.
  public func range(
    _ keys: EtcdKeys, limit: Int = 0, at revision: Int64 = 0, by deadline: MonotonicInstant? = nil
  ) async throws(EtcdError) -> EtcdV3.RangeResponse {
    let request = EtcdV3.RangeRequest(key: keys.start, rangeEnd: keys.end, limit: Int64(limit), revision: revision)
    return try await call(by: deadline) { try await EtcdV3.KVClient($0).range(request, options: $1) }
  }

  public func get(_ key: [UInt8]) async throws(EtcdError) -> EtcdV3.KeyValue? { try await range(.key(key)).kvs.first }

  /// A transaction. It is sent again when its answer is lost, so it must be safe to repeat, and may find its own writes.
  @discardableResult
  public func txn(
    if conditions: [EtcdV3.Compare] = [], then success: [EtcdV3.RequestOp], else failure: [EtcdV3.RequestOp] = [],
    by deadline: MonotonicInstant? = nil
  ) async throws(EtcdError) -> EtcdV3.TxnResponse {
    let request = EtcdV3.TxnRequest(compare: conditions, success: success, failure: failure)
    return try await call(by: deadline) { try await EtcdV3.KVClient($0).txn(request, options: $1) }
  }

  /// Drops the history before a revision, of all keys in etcd.
  public func compact(to revision: Int64) async throws(EtcdError) {
    do {
      _ = try await call { try await EtcdV3.KVClient($0).compact(.init(revision: revision), options: $1) }
    } catch .compacted {
      // Somebody was faster.
    }
  }

  /// Of the member in use.
  public func status() async throws(EtcdError) -> EtcdV3.StatusResponse {
    try await call { try await EtcdV3.MaintenanceClient($0).status(.init(), options: $1) }
  }

  // MARK: Members

  /// Tries one member after the other until the deadline.
  ///
  /// - Parameter patience: the time for the first attempt. It doubles with each that uses it up, so that a frozen member
  ///   is left soon and a slow cluster still gets its answer through.
  func call<Response: Sendable>(
    by deadline: MonotonicInstant? = nil, patience: Duration = .seconds(2),
    _ body: @Sendable (GRPCClient, GRPCCallOptions) async throws -> Response
  ) async throws(EtcdError) -> Response {
    let deadline = deadline ?? .now + configuration.timeout
    var patience = patience
    var reasons: [String: String] = [:]
    var failures = 0
    while MonotonicInstant.now < deadline {
      let link = try link()
      let start = MonotonicInstant.now
      do {
        return try await body(link.client, Self.options(timeout: min(patience, deadline - start)))
      } catch {
        let error = meaning(of: error)
        guard case .unavailable(let reason) = error else { throw error }
        let url = members[link.number % members.count].url
        // An attempt that the deadline cut short says less than those before.
        if reasons[url] == nil || MonotonicInstant.now < deadline { reasons[url] = reason }
      }
      leave(link)
      failures += 1
      if MonotonicInstant.now - start >= patience * 0.9 { patience *= 2 }
      if failures % members.count == 0 { try await pause(.milliseconds(min(250, 25 * failures))) }
    }
    let text = reasons.sorted { $0.key < $1.key }.map { "\($0.key): \($0.value)" }.joined(separator: "; ")
    throw .unavailable(text.isEmpty ? "no answer in time" : text)
  }

  func meaning(of error: any Error) -> EtcdError {
    if Task.isCancelled || isClosed { return .cancelled }
    return (error as? GRPCError).map(EtcdError.init) ?? error as? EtcdError ?? .cancelled
  }

  /// - Throws: `cancelled`.
  public func pause(_ duration: Duration) async throws(EtcdError) {
    do { try await loop.sleep(for: duration) } catch { throw .cancelled }
  }

  /// With `hasleader`, a member that is cut off from the quorum refuses calls and ends streams instead of keeping silent.
  static func options(timeout: Duration?) -> GRPCCallOptions {
    var options = GRPCCallOptions(timeout: timeout)
    _ = options.metadata.add("hasleader", "true")
    return options
  }

  func link() throws(EtcdError) -> Link {
    guard !isClosed, !Task.isCancelled else { throw .cancelled }
    return state.withLock { state in
      let client = state.client ?? connect(to: members[state.number % members.count])
      state.client = client
      return Link(number: state.number, client: client)
    }
  }

  func isCurrent(_ link: Link) -> Bool { state.withLock { $0.number == link.number } }

  /// Calls that are under way finish; the connection closes after them.
  func leave(_ link: Link) { state.withLock { if $0.number == link.number { $0 = (link.number + 1, nil) } } }

  /// Later calls use a new connection, with the certificate that the files have now.
  public func reconnect() { state.withLock { $0 = ($0.number + 1, nil) } }

  private func connect(to member: EtcdConfiguration.Member) -> GRPCClient {
    var options = GRPCClientConfiguration()
    options.limits.receivedMessageBytes = Self.responseBytesMax
    if member.usesTLS {
      // While renewed files are only half written, the old ones stay in use.
      _ = try? tls?.reloadIfChanged()
      options.connect.tls = tls
    }
    return GRPCClient(member.endpoint, on: loop, configuration: options)
  }
}
