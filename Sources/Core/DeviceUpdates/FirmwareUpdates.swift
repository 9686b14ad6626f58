import DataItems
import DeviceProtocol
import DeviceRuntime
import Flash
import Update

/// Lets a device take new firmware, and decides the trial of the image that runs: it is confirmed once it has been
/// healthy for `ota.confirm` and has reached the server, and rolled back if that has not happened by `ota.deadline`.
public final class FirmwareUpdates: DevicePart {
  /// Milliseconds, as in AkiraOS.
  private static var healthyFor: UInt64 { 30_000 }
  private static var deadline: UInt64 { 300_000 }
  /// What was wrong with the workloads before the update, one on each line.
  private static var excusedName: [UInt8] { .text("sys.failing") }

  let updater: FirmwareUpdater
  /// Whether the current download is the server's rather than an upload by SMP.
  var isServersTransfer = false
  /// Why the download ended between two chunks.
  var failure: FirmwareError?
  private let device: Device
  private let hasKeys: Bool
  private var trialBegan: UInt64
  private var healthySince: UInt64?
  private var announced: DataItem = .null

  /// - Throws: if the primary slot holds no image.
  public init(_ device: Device) throws(FirmwareError) {
    self.device = device
    let cryptography = device.board.cryptography
    updater = try FirmwareUpdater(device.board.flash, device.board.traits.layout) {
      cryptography.verifies($0, of: $1, publicKey: $2)
    }
    hasKeys = try !updater.slots.keys().isEmpty
    trialBegan = device.now
  }

  public var description: [DataItem.Member] { [DataItem.Member(named: "firmware", firmware)] }
  public var problems: [[UInt8]] {
    guard updater.isOnTrial else { return [] }
    return device.failing.filter { !isExcused($0) }.map { .text("since the update, %", $0) }
  }

  private func isExcused(_ problem: [UInt8]) -> Bool {
    (device.kept(Self.excusedName) ?? []).split(separator: 10).contains(problem[...])
  }

  /// The bytes of the current download that have arrived, and their total.
  public var progress: (received: Int, size: Int)? { updater.progress }

  public var usage: [StaticString] { ["ota status|confirm|rollback"] }

  public func handle(_ operation: DeviceOperation, _ arguments: DataItem, reply: @escaping (Outcome) -> Void) -> Bool {
    switch operation {
    case .applyFirmware: reply(outcome { () throws(FirmwareError) in try apply() })
    case .revertFirmware: reply(outcome { () throws(FirmwareError) in try rollBack(.manually) })
    default: return false
    }
    return true
  }

  public func sink(for arguments: DataItem) -> (any TransferSink)? {
    guard arguments["purpose"] == "firmware" else { return nil }
    return self
  }

  public func shell(_ words: [[UInt8]], output: inout [UInt8]) -> Int32? {
    guard words.first?.spells("ota") == true else { return nil }
    let verb = words.count == 2 ? words[1] : []
    do throws(FirmwareError) {
      if verb.spells("confirm") {
        try confirm()
      } else if verb.spells("rollback") {
        try rollBack(.manually)
      } else if !verb.spells("status") {
        return Shell.misused
      }
    } catch {
      output += [UInt8](error.reason) + [10]
      return 1
    }
    announce()
    for member in firmware.members ?? [] {
      var value = member.value.text ?? member.value["version"].text ?? .digits(member.value.integer ?? 0)
      if let digest = member.value["sha256"].bytes ?? member.value.bytes {
        value = member.value.bytes == nil ? value + [0x20] : []
        value.add(hex: digest)
      }
      output += .text("%: %\n", member.name, value)
    }
    if let (received, size) = updater.progress {
      output += .text("received: % of %\n", .digits(received), .digits(size))
    }
    return 0
  }

  public func advance(now: UInt64) -> UInt64? {
    if updater.hasWork {
      do throws(FirmwareError) { try updater.work() } catch {
        failure = error
        announce()
      }
      return now
    }
    return updater.isOnTrial ? judgeTrial(now: now) : nil
  }

  public func confirmTrial() -> Outcome { outcome { () throws(FirmwareError) in try confirm() } }

  // MARK: Decisions

  private func apply() throws(FirmwareError) {
    guard case .ready(let release) = updater.state else { throw updater.isOnTrial ? .onTrial : .nothingReady }
    try requestSwap(permanent: false, confirmsManually: false)
    device.event("firmwareApplied", .text("resetting into %, on trial", release.version.text))
    device.reboot()
  }

  func requestSwap(permanent: Bool, confirmsManually: Bool) throws(FirmwareError) {
    let failing = Array(device.failing.joined(separator: [10]))
    _ = device.keep(Self.excusedName, failing.isEmpty ? nil : failing)
    try updater.requestSwap(permanent: permanent, confirmsManually: confirmsManually)
  }

  func confirm() throws(FirmwareError) {
    let wasOnTrial = updater.isOnTrial
    try updater.confirm()
    if wasOnTrial { device.event("firmwareConfirmed", .text("% is confirmed", updater.running.release.version.text)) }
  }

  private func rollBack(_ reason: RollbackReason) throws(FirmwareError) {
    try updater.rollBack(reason)
    if let (release, reason) = updater.rejected {
      device.event("firmwareRolledBack", .text("% is given up: %", release.version.text, [UInt8](reason.text)))
    }
    if updater.isLeaving { device.reboot() }
  }

  /// - Returns: when to look again.
  private func judgeTrial(now: UInt64) -> UInt64? {
    healthySince = device.problems.allSatisfy(isExcused) ? healthySince ?? now : nil
    let healthyAt = healthySince.map { $0 + duration("ota.confirm", or: Self.healthyFor) }
    let isHealthy = healthyAt.map { now >= $0 } ?? false
    let deadline = trialBegan + duration("ota.deadline", or: Self.deadline)
    let hasPassed = isHealthy && device.hasReachedServer && !updater.confirmsManually
    guard hasPassed || now >= deadline else { return isHealthy ? deadline : min(deadline, healthyAt ?? deadline) }
    do throws(FirmwareError) {
      if hasPassed {
        try confirm()
      } else {
        try rollBack(updater.confirmsManually ? .deadline : isHealthy ? .noContact : .unhealthy)
      }
      announce()
      return now
    } catch {
      device.log(.error, source: .text("ota"), .text("cannot end the trial: %", [UInt8](error.reason)))
      (trialBegan, healthySince) = (now, nil)
      return now + 1000
    }
  }

  private func duration(_ name: StaticString, or standard: UInt64) -> UInt64 {
    device.setting(name).flatMap { Device.milliseconds($0) } ?? standard
  }

  // MARK: Description

  private var firmware: DataItem {
    func members(_ release: FirmwareRelease) -> [DataItem.Member] {
      [.init(named: "version", .text(release.version.text)), .init(named: "sha256", .bytes(release.digest))]
    }
    var all = members(updater.running.release)
    func add(_ name: StaticString, _ value: DataItem) { all.append(DataItem.Member(named: name, value)) }
    switch updater.state {
    case .idle, .confirmed, .failed: add("state", "confirmed")
    case .receiving, .validating, .installing: add("state", "receiving")
    case .onTrial: add("state", "onTrial")
    case .ready(let release):
      add("state", "ready")
      add("next", .map(members(release)))
    case .rolledBack(_, let reason):
      add("state", "rolledBack")
      add("reason", .text([UInt8](reason.text)))
    }
    if let previous = updater.previous { add("previous", .map(members(previous))) }
    if let rejected = updater.rejected { add("rejected", .map(members(rejected.release))) }
    add("securityCounter", .integer(Int64(updater.securityCounter)))
    if !hasKeys { add("trustsNoKey", .bool(true)) }
    return .map(all)
  }

  /// Tells the server if the description has changed.
  func announce() {
    let current = firmware
    if current != announced { device.describedChanged(self) }
    announced = current
  }

  func outcome(_ body: () throws(FirmwareError) -> Void) -> Outcome {
    defer { announce() }
    do { try body() } catch { return .refused(error.code, error.reason) }
    return .done([:])
  }
}

extension FirmwareUpdates: TransferSink {
  public func begin(size: Int, sha256: [UInt8]) -> Outcome {
    var offset = 0
    let result = outcome { () throws(FirmwareError) in offset = try updater.begin(size: size, source: sha256) }
    guard case .done = result else { return result }
    (isServersTransfer, failure) = (true, nil)
    return .done(.integer(Int64(offset)))
  }

  public func write(_ bytes: [UInt8]) -> Outcome {
    if let obstacle { return obstacle }
    do { try updater.write(bytes) } catch { return outcome { () throws(FirmwareError) in throw error } }
    return .done([:])
  }

  public func finish() -> Outcome { obstacle ?? outcome { () throws(FirmwareError) in try updater.finish() } }

  public func abort() {
    if isServersTransfer { updater.suspend() }
    announce()
  }

  private var obstacle: Outcome? {
    guard isServersTransfer else {
      return .refused(.invalidState, "an upload by SMP or HTTP has taken the place of the transfer")
    }
    if let failure { return .refused(failure.code, failure.reason) }
    return updater.hasWork ? .busy(retryAfter: 20) : nil
  }
}

extension FirmwareError {
  fileprivate var code: FailureCode {
    switch self {
    case .flash: .unknown
    case .notAnImage, .malformed, .wrongDigest, .malformedDelta, .wrongLength, .corruptTransfer: .parseError
    case .unsupported, .wrongBoard: .unsupported
    case .tooLarge: .noSpace
    case .notTrusted, .noKeys, .tooOld: .notTrusted
    case .noPreviousImage: .notFound
    case .wrongBase, .busy, .onTrial, .notOnTrial, .nothingReady, .notReceiving: .invalidState
    }
  }
}
