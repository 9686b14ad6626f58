import Async
import JSON
import Logging
import Model
import Synchronization
import System

/// Measures how much time this daemon has seen pass since the wall clock showed a date.
///
/// The wall clock can be set to anything, so the difference of two dates says nothing about the time between them.
/// Whatever erases data because of its age asks ``age(of:)`` instead:
///
/// ```swift
/// let deletedAt = clock.now()
/// ...
/// if clock.age(of: deletedAt) >= retention { erase() }
/// ```
///
/// The age is measured by the boot clock, which nobody can set, and is kept in a file across restarts. It includes the
/// time in which the daemon was down or the host was suspended, but not the time in which the host was off. Setting the
/// wall clock in either direction neither adds to it nor stops it. ``ClockHistory`` has the exact rules.
public final class ObservedClock: Sendable {
  /// The name of the file in the daemon's state folder.
  public static let fileName = "clock.json"
  private static let readingInterval = Duration.seconds(1)
  /// The number of readings after which the file is written. A power failure loses at most that much observed time.
  private static let readingsPerSave = 60
  private static let bootID = (try? Files.text("/proc/sys/kernel/random/boot_id")) ?? ""

  /// How often the wall clock has been set since this object was created. Tasks can wait for the next time.
  public let jumpCount = Monitor(0)

  private let path: String?
  private let history: Mutex<ClockHistory>
  /// Whether the last attempt to write the file has failed. The lock also puts the writes in order.
  private let hasSaveFailed = Mutex(false)
  private let logger = Logger("clock")

  /// Creates a clock that continues the history in the file at `path`.
  ///
  /// Without a path, or if the file is missing or damaged, the history begins now. That only makes all ages younger.
  public init(path: String? = nil) {
    self.path = path
    var history = path.flatMap(Self.load) ?? ClockHistory(Self.reading())
    history.advance(to: Self.reading())
    self.history = Mutex(history)
    save()
  }

  /// Returns the date of the wall clock, for a date whose age will be asked later.
  ///
  /// Any other date of this host's clock works too, unless the clock was set twice within a second around it.
  public func now() -> Timestamp { readClocks().date }

  /// Returns the time that has been seen to pass since the wall clock showed `date`.
  @Sendable public func age(of date: Timestamp) -> Duration { snapshot.age(of: date) }

  /// The history up to now, for a caller that asks for the ages of many dates.
  public var snapshot: ClockHistory {
    readClocks()
    return history.withLock { $0 }
  }

  /// Watches the wall clock and saves the history, until the task is cancelled.
  public func run() async {
    var readingCount = 0
    while (try? await Task.sleep(for: Self.readingInterval)) != nil {
      readClocks()
      readingCount += 1
      if readingCount.isMultiple(of: Self.readingsPerSave) { await Thread.run(name: "clock") { self.save() } }
    }
  }

  /// Writes the history to the file. It blocks. A failure is only logged, since it only delays erasures.
  public func save() {
    guard let path else { return }
    hasSaveFailed.withLock { hasFailed in
      do {
        let bytes = history.withLock { $0 }.json.bytes()
        try Files.replace(path, with: bytes, mode: 0o600, durable: true)
        hasFailed = false
      } catch {
        if !hasFailed { logger.warning("cannot save the observed time", ["error": .init(error)]) }
        hasFailed = true
      }
    }
  }

  /// Adds a reading to the history. If the wall clock has been set, it saves the history and tells those who wait.
  @discardableResult
  private func readClocks() -> ClockHistory.Reading {
    let (reading, jump) = history.withLock { history in
      let reading = Self.reading()
      return (reading, history.advance(to: reading))
    }
    guard let jump else { return reading }
    logger.warning("the system clock was set", ["seconds": .string("\(jump.components.seconds)")])
    save()
    jumpCount.update { $0 += 1 }
    return reading
  }

  private static func reading() -> ClockHistory.Reading {
    ClockHistory.Reading(date: .now(), bootID: bootID, uptimeMilliseconds: SystemClock.boot / 1_000_000)
  }

  private static func load(_ path: String) -> ClockHistory? {
    do {
      guard let bytes = try Files.readIfPresent(path) else { return nil }
      return try ClockHistory(JSON.parse(bytes))
    } catch {
      Logger("clock").warning("cannot read the observed time; retention periods start again", ["error": .init(error)])
      return nil
    }
  }
}
