import DataItems
import DeviceProtocol
import Flash

/// A device: its settings, its session with the server, its shell, and the parts that give it abilities.
///
/// The loop of a board passes it what arrives, and calls ``advance(now:)`` after that and at the deadline. It is not
/// thread-safe.
public final class Device {
  static var logTextBytesMax: Int { 256 }
  private static var recentLogLinesMax: Int { 16 }
  /// After this many resets in a row by a fault or the watchdog, the device starts in safe mode.
  private static var crashesMax: UInt8 { 3 }
  /// A device that has run this long did not crash because of what it started.
  private static var stableAfter: UInt64 { 60_000 }
  private static var crashesName: [UInt8] { .text("sys.crashes") }

  public let board: any Board
  /// Milliseconds since the reset, as of the last call by the board.
  public private(set) var now: UInt64
  /// Whether there has been a session since the reset.
  public internal(set) var hasReachedServer = false
  /// The server has asked for its description under its present identity, and so lists it as online.
  public internal(set) var isDescribed = false
  /// How often the server has refused its key or token since the reset.
  public internal(set) var refusals = 0
  /// Automata and apps are not started by themselves in safe mode, so that the device can be repaired from afar.
  public private(set) var isInSafeMode = false
  /// It is about to reset or to shut down.
  private(set) var isHalted = false

  let storage: FlashStorage
  private(set) var parts: [any DevicePart] = []
  var outbox: Outbox
  var transfer: Transfer?
  /// Kept while its transfer is interrupted.
  var fileSink: FileSink?
  /// Whether the request in progress came from the server.
  var isServingServer = false
  var linkTrialEnd: UInt64?
  var measurements: [(chip: SensorChip, time: UInt64, reading: SensorChip.Reading?)] = []
  var chipMeasurements: [ChipMeasurement] = []
  /// The pins that the board watches, once for each automaton or version of one that needs it.
  var watchedPins: [Int] = []
  /// How often a sensor chip has not answered, or has answered wrongly, since the reset.
  var failedReadings: Int64 = 0
  public let pinOwners: PinOwners
  var consoleLine: [UInt8] = []
  var lastConsoleByte: UInt8 = 0
  private(set) var recentLog: [[UInt8]] = []
  private(set) var metricsInterval: UInt64 = 0
  private(set) var uplink: Uplink?

  private var logLevel = LogSeverity.info
  /// The time of day at the reset.
  private(set) var epoch: UInt64?
  private var resetAt: UInt64?
  private var earliestReset: UInt64 = 0
  private var metricsAt: UInt64 = 0
  private var reportedProblems: [[UInt8]]?
  private var hasCrashRecord = false

  public init(board: any Board) throws(StorageError) {
    self.board = board
    now = board.now
    pinOwners = PinOwners(board.peripherals)
    storage = try FlashStorage(board.flash, board.traits.layout.storage)
    outbox = Outbox(bytesMax: board.traits.reportBytesMax)
    readSettings()
  }

  /// Call it before ``start()``.
  public func add(_ part: any DevicePart) { parts.append(part) }

  public func start() {
    let hasCrashed = board.resetCause == .watchdog || board.resetCause == .fault
    let crashes = hasCrashed ? min(kept(Self.crashesName)?.first ?? 0, Self.crashesMax) + 1 : 0
    _ = keep(Self.crashesName, hasCrashed ? [crashes] : nil)
    (hasCrashRecord, isInSafeMode) = (hasCrashed, crashes >= Self.crashesMax)
    event("reset", .text("started; cause: %", .text(board.resetCause.name)))
    if setting("radio") != nil, !board.traits.hasRadioDriver {
      log(.warning, source: .text("radio"), .text("this firmware is built without the feature radio"))
    }
    beginLinkTrial()
    applyAddress()
    // Parts load what they have in flash before the server can ask for it.
    for part in parts { _ = part.advance(now: now) }
    uplink = Uplink(self)
  }

  /// Makes outputs safe, takes leave of the server, and releases the parts, which refer to the device.
  public func shutDown() {
    isHalted = true
    for part in parts { part.prepareForReset() }
    uplink?.shutDown()
    (uplink, parts, transfer) = (nil, [], nil)
  }

  // MARK: The board's loop

  public func linkOpened() { awake?.opened() }
  public func linkClosed() { awake?.closed() }
  public func receive(frame: [UInt8]) { awake?.receive(frame: frame) }
  public func receive(serial bytes: [UInt8]) { awake?.receive(serial: bytes) }

  private var awake: Uplink? {
    now = max(now, board.now)
    return uplink
  }

  /// Does what is due.
  ///
  /// - Returns: when to be called again at the latest; it may be `now`.
  @discardableResult
  public func advance(now time: UInt64) -> UInt64 {
    now = max(now, time)
    board.feedWatchdog()
    var deadline = now + (board.traits.watchdogInterval ?? 3_600_000)
    guard let uplink else { return deadline }
    func wake(at time: UInt64?) { deadline = min(deadline, time ?? deadline) }

    if let linkTrialEnd, now >= linkTrialEnd { undoLinkTrial() }
    if hasCrashRecord, now >= Self.stableAfter { hasCrashRecord = !keep(Self.crashesName, nil) }
    let earlierEpoch = epoch
    for part in parts { wake(at: part.advance(now: now)) }
    // A part has set the clock, which those before it have not seen.
    if epoch != earlierEpoch { wake(at: now) }
    reportHealthAndMetrics()
    wake(at: uplink.advance())
    if let resetAt, now >= resetAt || now >= earliestReset && uplink.isDrained {
      shutDown()
      board.reset()
    }
    wake(at: metricsAt)
    wake(at: linkTrialEnd)
    wake(at: now < earliestReset ? earliestReset : resetAt)
    if hasCrashRecord, now < Self.stableAfter { wake(at: Self.stableAfter) }
    return deadline
  }

  // MARK: For parts

  public var settings: FlashSettings { storage.settings }
  public var files: FlashFiles { storage.files }
  public var isOnline: Bool { uplink?.isOnline ?? false }
  /// Whether the server has given it an identity.
  public var isEnrolled: Bool { Credentials(self).name != nil }
  /// Whether it has a token for which the server has not given it a key yet.
  public var awaitsKey: Bool { Credentials(self).hasUnspentToken }
  /// The name that the server gave it, or else the one that it wishes for.
  public var name: [UInt8] { Credentials(self).name ?? setting("name") ?? board.traits.name }
  /// Milliseconds since 1970; `nil` until the server or the board has told.
  public var wallTime: UInt64? { epoch.map { $0 &+ now } }
  /// For messages: the time of day, or until that is known the time since the reset, which is corrected later.
  public var timestamp: UInt64 { wallTime ?? now }

  public var problems: [[UInt8]] {
    var problems: [[UInt8]] = isInSafeMode ? [.text("safe mode after repeated crashes")] : []
    for part in parts { problems += part.problems }
    return problems
  }

  /// What is wrong with the workloads.
  public var failing: [[UInt8]] { parts.flatMap { $0.failing } }

  /// Ignores times before 2020 and after 9999: such a clock has not been set.
  @discardableResult
  public func setWallTime(_ time: UInt64) -> Bool {
    guard time >= Outbox.earliestTimeOfDay, time < 253_402_300_800_000 else { return false }
    epoch = time &- now
    return true
  }

  public func log(_ severity: LogSeverity, source: [UInt8], _ text: [UInt8]) {
    guard severity.rawValue >= logLevel.rawValue else { return }
    let text = Array(text.prefix(Self.logTextBytesMax))
    note(severity, source: source, text)
    post(.debug(severity, source: source, text: text, time: timestamp))
  }

  public func report(_ kind: ReportKind, _ content: DataItem) { post(.report(kind, content, time: timestamp)) }

  public func event(_ type: StaticString, _ message: [UInt8]) {
    note(.info, source: .text(type), message)
    report(.event, ["type": .text(.text(type)), "message": .text(message)])
  }

  /// Tells the server the description of a part. While it is away there is no need: it asks when it is back.
  public func describedChanged(_ part: any DevicePart) { describe(changed: part.description) }

  /// Sends a message, or keeps it until the server is back.
  public func post(_ message: Message) {
    if speaksVersion1, case .report = message { return }
    outbox.add(report: message)
  }

  /// Resets as soon as answers and reports have left, or after two seconds.
  ///
  /// - Parameter notBefore: the milliseconds that an answer on another way needs.
  public func reboot(notBefore: UInt64 = 0) {
    earliestReset = max(earliestReset, now + notBefore)
    guard resetAt == nil else { return }
    resetAt = now + 2000
    isHalted = true
    for part in parts { part.prepareForReset() }
  }

  // MARK: Inside

  private(set) var speaksVersion1 = false

  /// Writes to the console and to the log that the shell shows.
  func note(_ severity: LogSeverity, source: [UInt8], _ text: [UInt8]) {
    let printable = text.map { $0 < 0x20 || $0 == 0x7F ? 0x20 : $0 }
    let line = [UInt8].text("[%] % %: %\n", .digits(now), .text(severity.name), source, printable)
    if recentLog.count == Self.recentLogLinesMax { recentLog.removeFirst() }
    recentLog.append(line)
    board.writeConsole(line)
  }

  func settingsChanged(reconnects: Bool) {
    readSettings()
    metricsAt = min(metricsAt, now + metricsInterval)
    describe(changed: [DataItem.Member(named: "settings", .map(shownSettings))])
    if reconnects { uplink?.reconnect() }
  }

  func sessionBegan() {
    hasReachedServer = true
    endLinkTrial()
    // With the next `advance`.
    (reportedProblems, metricsAt) = (nil, now)
    outbox.hasDropped = true
  }

  private func describe(changed members: [DataItem.Member]) {
    if isOnline, !speaksVersion1 { outbox.add(answer: .report(.described, .map(members), time: timestamp)) }
  }

  private func readSettings() {
    speaksVersion1 = setting("protocol")?.spells("1") ?? false
    logLevel = setting("log.level").flatMap { LogSeverity(name: $0) } ?? .info
    metricsInterval = setting("metrics.interval").flatMap { Self.milliseconds($0) } ?? 10_000
  }

  private func reportHealthAndMetrics() {
    if isOnline, outbox.hasDropped, outbox.hasRoom {
      outbox.hasDropped = false
      for part in parts { part.reportState() }
    }
    let problems = problems
    if isOnline, !speaksVersion1, problems != reportedProblems, outbox.hasRoomForAnswers {
      reportedProblems = problems
      let health: DataItem = ["healthy": .bool(problems.isEmpty), "problems": .list(problems.map { .text($0) })]
      outbox.add(answer: .report(.health, health, time: timestamp))
    }
    guard now >= metricsAt else { return }
    metricsAt = now + metricsInterval
    var figures = [
      DataItem.Member(named: "uptime", .integer(Int64(now / 1000))),
      DataItem.Member(named: "dropped", .integer(outbox.dropped)),
      DataItem.Member(named: "failedReadings", .integer(failedReadings)),
    ]
    let heap = board.heap
    if heap.total > 0 {
      figures.append(DataItem.Member(named: "heapFree", .integer(Int64(heap.free))))
      figures.append(DataItem.Member(named: "heapTotal", .integer(Int64(heap.total))))
    }
    for part in parts { figures += part.metrics }
    report(.metrics, .map(figures))
  }
}
