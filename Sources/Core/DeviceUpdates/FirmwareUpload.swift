import DataItems
import DeviceProtocol
import DeviceRuntime
import Update

/// An image that arrives in one stream without the daemon. It is verified like any other, and then starts on trial after the
/// next reset.
public final class FirmwareUpload {
  private let updates: FirmwareUpdates
  private let size: Int
  private var received = 0
  private var hasBegun = false

  public init(_ updates: FirmwareUpdates, size: Int) { (self.updates, self.size) = (updates, size) }

  deinit {
    guard isCurrent else { return }
    updates.updater.suspend()
    updates.announce()
  }

  /// Whether it cannot take more bytes in this turn.
  public var isBusy: Bool { isCurrent && updates.updater.hasWork }

  private var isCurrent: Bool {
    guard hasBegun, !updates.isServersTransfer, let progress = updates.updater.progress else { return false }
    return progress.received == received && progress.size == size
  }

  public func begin() -> Outcome {
    updates.outcome { () throws(FirmwareError) in
      _ = try updates.updater.begin(size: size, source: [])
      (updates.isServersTransfer, updates.failure, hasBegun) = (false, nil, true)
    }
  }

  public func write(_ bytes: [UInt8]) -> Outcome {
    do throws(FirmwareError) {
      guard isCurrent else { throw updates.failure ?? .busy }
      try updates.updater.write(bytes)
    } catch { return updates.outcome { () throws(FirmwareError) in throw error } }
    received += bytes.count
    return .done([:])
  }

  /// - Parameter confirmsManually: otherwise the trial ends as for an image from the daemon.
  public func finish(confirmsManually: Bool) -> Outcome {
    updates.outcome { () throws(FirmwareError) in
      guard isCurrent else { throw updates.failure ?? .busy }
      try updates.updater.finish()
      try updates.requestSwap(permanent: false, confirmsManually: confirmsManually)
    }
  }
}
