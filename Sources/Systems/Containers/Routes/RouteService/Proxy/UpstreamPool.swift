import Glibc
import Net
import Node

/// The connections to targets that one loop keeps open between requests; confined to it.
final class UpstreamPool: @unchecked Sendable {
  // Sendable: constants are set once; everything else is used on `loop` only.
  private static let idleCountMax = 256
  private static let idleTimeMax = Duration.seconds(30)
  /// A server may close an idle connection just as a request is sent, and some do after two seconds. A request that
  /// cannot be repeated therefore takes only a connection that was used less than this ago.
  private static let freshTime = Duration.seconds(1)
  private static let sweepInterval = Duration.milliseconds(250)
  private static let connectTimeout = Duration.seconds(5)

  let loop: EventLoop
  private let targets: Targets
  /// The most recently used one is the last.
  private var idle: [Upstream.Key: [Upstream]] = [:]
  private var isSweeping = false

  init(loop: EventLoop, targets: Targets) {
    self.loop = loop
    self.targets = targets
  }

  func take(_ key: Upstream.Key, onlyFresh: Bool) -> Upstream? {
    guard let index = idle.index(forKey: key) else { return nil }
    while let last = idle.values[index].last {
      if onlyFresh, loop.now - last.idleSince >= Self.freshTime { return nil }
      idle.values[index].removeLast()
      if last.isUsable { return last }
    }
    return nil
  }

  func keep(_ upstream: Upstream) {
    guard idle[upstream.key]?.count ?? 0 < Self.idleCountMax else { return upstream.close() }
    upstream.idleSince = loop.now
    idle[upstream.key, default: []].append(upstream)
    if !isSweeping { scheduleSweep() }
  }

  private func scheduleSweep() {
    isSweeping = !idle.isEmpty
    if isSweeping { loop.schedule(after: Self.sweepInterval) { self.sweep() } }
  }

  /// Also closes those of cells that drain: some servers do not end while a connection is open.
  private func sweep() {
    for (key, upstreams) in idle {
      let isServing = targets.clients.isServing(key.target.cell)
      for upstream in upstreams where !isServing || loop.now - upstream.idleSince >= Self.idleTimeMax {
        upstream.close()
      }
      let left = upstreams.filter(\.isUsable)
      idle[key] = left.isEmpty ? nil : left
    }
    scheduleSweep()
  }

  /// Connects from inside of the cell, so that nothing is reached that the cell cannot reach itself.
  ///
  /// - Parameter done: called on the loop, with `nil` if nothing accepts the connection.
  func connect(_ key: Upstream.Key, done: @escaping @Sendable (Upstream?) -> Void) {
    Task(executorPreference: loop) { [loop, targets] in
      for attempt: UInt8 in 0...1 {
        guard let socket = await targets.connect(key.target, attempt: attempt) else { continue }
        setsockopt(socket, Int32(IPPROTO_TCP), TCP_NODELAY, [Int32(1)], 4)
        var options = ConnectOptions()
        options.timeout = Self.connectTimeout
        options.adopt(socket)
        let connection = try? await Connection.connect(
          to: .address(.loopback(port: key.target.port)), on: loop, options: options
        ) {
          key.isHTTP2 ? HTTP2Upstream($0, key: key, connected: done) : HTTP1Upstream($0, key: key, connected: done)
        }
        if connection != nil { return }
      }
      loop.execute { done(nil) }
    }
  }
}
