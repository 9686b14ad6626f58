import CellService
import Logging
import Node
import System

/// Starting and running on a disk that workloads fill.
enum FullDisk {
  /// Keeps the reserve filled, and logs changes of disk pressure, until the task is cancelled.
  static func watch(_ configuration: Configuration) -> Task<Void, Never>? {
    // The state of a guest or of a tenant's daemon is in memory.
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

  /// If the disk is full, runs `open` with the whole reserve. Workloads are frozen meanwhile, or they would take it.
  static func withRoom<Value>(_ configuration: Configuration, _ open: () async throws -> Value) async throws -> Value {
    guard DiskSpace(at: configuration.paths.state)?.isFull == true, DiskReserve.level > 0 else {
      return try await open()
    }
    Logger("aetherd").warning("the disk is full; starting with the reserve")
    // Without control groups the reserve may still be enough. Waiting for etcd would keep them frozen for too long.
    let freeze = configuration.etcd == nil ? try? CellService.freezeWork(configuration.paths.services) : nil
    defer { freeze?.thaw() }
    let giveBack = DiskReserve.borrow(DiskReserve.bytesMax)
    defer { giveBack() }
    return try await open()
  }
}
