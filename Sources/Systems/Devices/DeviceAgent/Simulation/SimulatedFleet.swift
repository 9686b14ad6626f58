import Flash
import Glibc
import Net
import Synchronization
import Update

/// Many devices in one process, each with its own flash, key and link.
public final class SimulatedFleet: Sendable {
  public struct Member: Sendable {
    public var settings: [String: String]
    public var misbehaviour: Misbehaviour?

    public init(settings: [String: String], misbehaviour: Misbehaviour?) {
      self.settings = settings
      self.misbehaviour = misbehaviour
    }
  }

  /// More would wait in the server's queues, and repeat their handshakes.
  private static let enrollingMax = 128

  private let boards: [SimulatedBoard]
  private let ways: LinkWays
  private let tally = SimulatedBoard.Tally()

  /// - Parameters:
  ///   - serialPath: the socket to which those with `server=serial` connect.
  ///   - firmwareKeys: the Ed25519 keys that may sign firmware.
  public init(_ members: [Member], serialPath: String?, firmwareKeys: [[UInt8]]) throws {
    try Self.allowFiles(members.count { $0.settings["server"]?.hasPrefix("mqtt:") != true } + 64)
    let factory = MemoryFlash(SimulatedBoard.layout)
    try HostedBoard.install(version: FirmwareVersion(1, 0, 0), trusting: firmwareKeys, factory, SimulatedBoard.layout)
    let processors = max(1, sysconf(Int32(_SC_NPROCESSORS_ONLN)))
    let loops = try EventLoopGroup(count: min(processors, 1 + members.count / 1000), name: "devices")
    let (ways, tally) = (LinkWays(serialPath: serialPath), tally)
    self.ways = ways
    boards = members.enumerated().map {
      SimulatedBoard($1, number: $0, flash: factory.copy(), ways: ways, loop: loops.next(), tally: tally)
    }
  }

  /// Switches the devices on, and waits until each has had a session.
  ///
  /// - Parameter patience: the longest time in which none comes online.
  public func start(patience: Duration) async throws {
    var (started, progress) = (0, (online: 0, time: MonotonicInstant.now))
    while progress.online < boards.count {
      while started < min(boards.count, progress.online + Self.enrollingMax) {
        let board = boards[started]
        try await board.loop.run { try board.boot() }
        started += 1
      }
      try await Task.sleep(for: .milliseconds(20))
      let online = tally.online.load(ordering: .relaxed)
      if online > progress.online { progress = (online, .now) }
      let state = "\(online) of \(boards.count) devices are online"
      if online < started, online + tally.refused.load(ordering: .relaxed) >= started {
        throw AgentError(.refused, "\(state); the server rejected the token: it is wrong, used up or has expired")
      }
      guard MonotonicInstant.now - progress.time < patience else {
        throw AgentError(.unreachable, "\(state); \(tally.lastFailure.withLock { $0 } ?? "the server does not answer")")
      }
    }
  }

  public func stop() async {
    for board in boards { await board.loop.run { board.switchOff() } }
    await ways.brokers.leave()
  }

  private static func allowFiles(_ count: Int) throws {
    var limit = rlimit()
    let resource = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
    getrlimit(resource, &limit)
    guard limit.rlim_max >= count else {
      throw AgentError(.invalid, "these devices need \(count) open files; the limit (ulimit -Hn) is \(limit.rlim_max)")
    }
    limit.rlim_cur = max(limit.rlim_cur, rlim_t(count))
    setrlimit(resource, &limit)
  }
}
