import CLinux
import Glibc
import Linux
import Net

/// Writes to a pipe or terminal without blocking an event loop.
public actor StreamWriter {
  private let raw: Int32
  private let loop: EventLoop
  private var isOpen = true

  public nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

  /// Takes ownership of `raw`.
  public init(owning raw: Int32, loop: EventLoop) {
    self.raw = raw
    self.loop = loop
    _ = clinux_set_blocking(raw, 0)
  }

  deinit {
    if isOpen { Glibc.close(raw) }
  }

  public func write(_ bytes: [UInt8]) async throws(NodeError) {
    var done = 0
    while done < bytes.count {
      guard isOpen else { throw .notRunning("input") }
      let wrote = bytes[done...].withUnsafeBytes { Glibc.write(raw, $0.baseAddress, $0.count) }
      if wrote > 0 {
        done += wrote
      } else if errno == EAGAIN {
        // A terminal that no process has open accepts nothing, and reports that immediately at every attempt.
        let events = try await Readiness.wait(raw, .writable, loop: loop)
        if events.isDisjoint(with: .writable) { throw .notRunning("input") }
      } else if errno != EINTR {
        throw .failed(step: "write", subject: "input", errno: errno)
      }
    }
  }

  func close() {
    guard isOpen else { return }
    isOpen = false
    Glibc.close(raw)
  }

  /// The signal that a terminal sends to a process group for Ctrl-C or Ctrl-\ among these bytes.
  func signal(typedIn bytes: [UInt8], for group: Int32) -> PosixSignal? {
    var settings = termios()
    guard isOpen, tcgetattr(raw, &settings) == 0, settings.c_lflag & tcflag_t(ISIG) != 0, tcgetpgrp(raw) == group
    else { return nil }
    // VINTR and VQUIT; 0 disables a key.
    let keys = [(settings.c_cc.0, SIGINT), (settings.c_cc.1, SIGQUIT)]
    return keys.first { $0.0 != 0 && bytes.contains($0.0) }.map { PosixSignal(rawValue: $0.1) }
  }

  func resize(_ size: ProcessConfiguration.Terminal) throws(NodeError) {
    let status = clinux_terminal_size(raw, size.rows, size.columns)
    if status < 0 { throw .failed(step: "resize", subject: "terminal", errno: -status) }
  }
}

/// Waits once for events of a descriptor. If the task is cancelled, it returns without events. A descriptor that is
/// already watched is duplicated, since a loop has one watch per descriptor.
public enum Readiness {
  public static func wait(
    _ raw: Int32, _ interest: DescriptorEvents, loop: EventLoop
  ) async throws(NodeError) -> DescriptorEvents {
    let copy = clinux_duplicate(raw, 3)
    guard copy >= 0 else { throw .failed(step: "dup", subject: "", errno: -copy) }
    let shot = OneShot(owning: copy)
    return await withTaskCancellationHandler {
      await withCheckedContinuation { continuation in
        loop.execute { shot.start(interest, loop, continuation) }
      }
    } onCancel: {
      loop.execute { shot.finish([]) }
    }
  }

  private final class OneShot: @unchecked Sendable {
    // Sendable: after initialization used on the loop only.
    private let raw: Int32
    private var watch: DescriptorWatch?
    private var continuation: CheckedContinuation<DescriptorEvents, Never>?
    private var isOver = false

    init(owning raw: Int32) { self.raw = raw }

    deinit { Glibc.close(raw) }

    func start(
      _ interest: DescriptorEvents, _ loop: EventLoop, _ continuation: CheckedContinuation<DescriptorEvents, Never>
    ) {
      self.continuation = continuation
      if !isOver { watch = try? loop.register(raw, interest) { self.finish($0) } }
      if watch == nil { finish([]) }
    }

    func finish(_ events: DescriptorEvents) {
      isOver = true
      watch?.cancel()
      watch = nil
      continuation?.resume(returning: events)
      continuation = nil
    }
  }
}
