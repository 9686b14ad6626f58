import CellService
import Logging
import Node
import Synchronization
import System

/// Lets the daemon start and keep running on a disk that workloads have filled.
enum FullDisk {
  /// How long workloads stay frozen while a store in etcd is opened, since etcd may take any time to answer.
  private static let freezeTimeWithEtcd = Duration.seconds(5)

  /// Starts a task that keeps the disk reserve filled and logs when the disk becomes nearly full, until it is
  /// cancelled.
  static func watch(_ configuration: Configuration) -> Task<Void, Never>? {
    // A guest or a tenant's daemon needs no reserve, because its state is in memory.
    guard configuration.identity == nil, !configuration.arguments.flag("guest") else { return nil }
    let logger = Logger("aetherd")
    let state = configuration.paths.state
    do { try DiskReserve.open(in: state) } catch {
      logger.warning("no disk space is reserved", ["error": .init(error)])
    }
    return Task {
      var wasUnderPressure = false
      while (try? await Task.sleep(for: .seconds(30))) != nil, let space = DiskSpace(at: state) {
        if space.isUnderPressure, !wasUnderPressure { logger.warning("the disk is nearly full: \(space.summary)") }
        wasUnderPressure = space.isUnderPressure
        DiskReserve.refill()
      }
    }
  }

  /// If the disk is full, releases the reserve that an earlier daemon has left.
  ///
  /// - Returns: A function that takes the space back.
  static func borrowEarlierReserve(in state: String) -> () -> Void {
    guard DiskSpace(at: state)?.isFull == true, Files.exists("\(state)/\(DiskReserve.fileName)"),
      (try? DiskReserve.open(in: state)) != nil
    else { return {} }
    return DiskReserve.borrow(DiskReserve.bytesMax)
  }

  /// Runs `open`. If the disk is full, the whole reserve is released for it, and workloads are frozen in the meantime
  /// so that they do not take the space.
  static func withReserve<Value>(_ configuration: Configuration, _ open: () async throws -> Value) async throws -> Value
  {
    guard DiskSpace(at: configuration.paths.state)?.isFull == true, DiskReserve.level > 0 else {
      return try await open()
    }
    Logger("aetherd").warning("the disk is full; starting with the reserve")
    // A failure to freeze is ignored, since the reserve may still be enough.
    let freeze = Mutex(try? CellService.freezeWork(configuration.paths.services))
    let thaw: @Sendable () -> Void = { freeze.withLock { $0.take()?.thaw() } }
    let usesEtcd = configuration.etcd != nil
    let thawingLater = Task {
      guard usesEtcd, (try? await Task.sleep(for: freezeTimeWithEtcd)) != nil else { return }
      thaw()
    }
    defer {
      thawingLater.cancel()
      thaw()
    }
    let giveBack = DiskReserve.borrow(DiskReserve.bytesMax)
    defer { giveBack() }
    return try await open()
  }
}
