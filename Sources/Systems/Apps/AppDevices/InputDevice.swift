import Synchronization

/// Buttons and a dial, operated by the host. Events go to the app that owns the screen; if no app owns it, to every app
/// that reads input. Other apps see all buttons released.
public final class InputDevice: Sendable {
  /// Valid button numbers; AkiraOS uses 1 to 9.
  public static let buttons: ClosedRange<UInt32> = 0...30
  /// Limit for unread events of an app; the oldest is dropped.
  public static let eventsMax = 64
  /// Memory charged for an app's queue.
  public static let queueBytes = 1024

  public struct Event: Sendable, Equatable {
    public var button: UInt32
    public var isPressed: Bool

    /// The format that guests read: two 32-bit numbers.
    public var bytes: [UInt8] { [UInt8(truncatingIfNeeded: button), 0, 0, 0, isPressed ? 1 : 0, 0, 0, 0] }
  }

  private struct State {
    var held: UInt32 = 0
    var dial: UInt8 = 0
    var queues: [ObjectIdentifier: [Event]] = [:]
    var dropped: UInt64 = 0
  }

  private let screen: Screen
  private let state = Mutex(State())

  init(screen: Screen) { self.screen = screen }

  // MARK: Apps

  /// One bit for each button held down.
  public func held(for user: DeviceUser) -> UInt32 { sees(user) ? state.withLock { $0.held } : 0 }

  public func dial(for user: DeviceUser) -> UInt8 { sees(user) ? state.withLock { $0.dial } : 0 }

  /// Removes the next event of an app. Events are queued from its first call on.
  public func next(for user: DeviceUser) -> Event? {
    state.withLock { state in
      guard var queue = state.queues[ObjectIdentifier(user)] else {
        state.queues[ObjectIdentifier(user)] = []
        return nil
      }
      guard !queue.isEmpty else { return nil }
      let event = queue.removeFirst()
      state.queues[ObjectIdentifier(user)] = queue
      return event
    }
  }

  private func sees(_ user: DeviceUser) -> Bool {
    guard let owner = screen.owner else { return true }
    return owner === user
  }

  func release(_ user: DeviceUser) { state.withLock { $0.queues[ObjectIdentifier(user)] = nil } }

  // MARK: The host

  /// - Throws: EINVAL for a number outside ``buttons``.
  public func press(_ button: UInt32) throws(DeviceError) { try move(button, true) }

  public func release(_ button: UInt32) throws(DeviceError) { try move(button, false) }

  public func turnDial(to position: UInt8) { state.withLock { $0.dial = position } }

  /// Number of events dropped because an app did not read them in time.
  public var droppedCount: UInt64 { state.withLock { $0.dropped } }

  private func move(_ button: UInt32, _ isPressed: Bool) throws(DeviceError) {
    guard Self.buttons.contains(button) else { throw .invalid }
    let owner = screen.owner
    state.withLock { state in
      let bit: UInt32 = 1 << button
      // Only changes are events.
      guard (state.held & bit != 0) != isPressed else { return }
      state.held ^= bit
      let receivers = owner.map { [ObjectIdentifier($0)] } ?? Array(state.queues.keys)
      for receiver in receivers {
        var queue = state.queues[receiver] ?? []
        if queue.count >= Self.eventsMax {
          queue.removeFirst()
          state.dropped += 1
        }
        queue.append(Event(button: button, isPressed: isPressed))
        state.queues[receiver] = queue
      }
    }
    // If the app has ended meanwhile, it was already released, or will be after this.
    if let owner, screen.owner !== owner { release(owner) }
  }
}
