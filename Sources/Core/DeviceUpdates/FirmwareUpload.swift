import DataItems
import DeviceProtocol
import DeviceRuntime
import Update

/// A firmware image that is streamed directly to the device, without the daemon. It is verified like any other image,
/// and starts on trial after the next reset.
public final class FirmwareUpload {
  private let updates: FirmwareUpdates
  private let size: Int
  private var received = 0
  private var hasBegun = false

  public init(_ updates: FirmwareUpdates, size: Int) {
    self.updates = updates
    self.size = size
  }

  deinit {
    guard isCurrent else { return }
    updates.updater.suspend()
    updates.announce()
  }

  /// Whether the updater must finish other work before it can accept more bytes.
  public var isBusy: Bool { isCurrent && updates.updater.hasWork }

  /// Whether the updater is still receiving this upload, and no other transfer has replaced it.
  private var isCurrent: Bool {
    guard hasBegun, !updates.isServersTransfer, let progress = updates.updater.progress else { return false }
    return progress.received == received && progress.size == size
  }

  /// Starts a transfer of this size in the updater, and clears the last failure.
  public func begin() -> Outcome {
    updates.outcome { () throws(FirmwareError) in
      _ = try updates.updater.begin(size: size, source: [])
      updates.isServersTransfer = false
      updates.failure = nil
      hasBegun = true
    }
  }

  /// Passes the next bytes of the image to the updater. Fails if another transfer has replaced this one.
  public func write(_ bytes: [UInt8]) -> Outcome {
    do throws(FirmwareError) {
      guard isCurrent else { throw updates.failure ?? .busy }
      try updates.updater.write(bytes)
    } catch { return updates.outcome { () throws(FirmwareError) in throw error } }
    received += bytes.count
    return .done([:])
  }

  /// Verifies the image, which is then ready to be applied.
  public func verify() -> Outcome {
    updates.outcome { () throws(FirmwareError) in
      guard isCurrent else { throw updates.failure ?? .busy }
      try updates.updater.finish()
    }
  }

  /// Verifies the image, and schedules its trial for the next reset.
  ///
  /// - Parameter confirmsManually: Whether a user must confirm the image. Otherwise the trial ends in the same way as
  ///   for an image from the daemon.
  public func finish(confirmsManually: Bool) -> Outcome {
    updates.outcome { () throws(FirmwareError) in
      guard isCurrent else { throw updates.failure ?? .busy }
      try updates.updater.finish()
      try updates.requestSwap(permanent: false, confirmsManually: confirmsManually)
    }
  }
}
