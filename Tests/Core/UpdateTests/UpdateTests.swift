import Crypto
import FirmwareFiles
import Flash
import PythonPeer
import Testing

@testable import Update

@Suite struct UpdateTests {
  @Test func anImageIsTriedConfirmedAndWithdrawn() throws {
    let flash = try MemoryFlash(running: image(1, size: 5000))
    var updater = try flash.boot()
    #expect(throws: FirmwareError.noPreviousImage) { try updater.rollBack(.manually) }
    try updater.receive(try image(2).bundled(key: releaseKey).bytes)
    // Without a request, a reset changes nothing.
    updater = try flash.boot()
    #expect(updater.minor == 1 && updater.state == .ready(image(2).image.release))
    try updater.requestSwap(permanent: false, confirmsManually: false)
    updater = try flash.boot()
    #expect(updater.minor == 2 && updater.isOnTrial && updater.previous?.version.minor == 1)
    #expect(throws: FirmwareError.onTrial) { try updater.receive(image(3).bytes) }
    try updater.confirm()
    updater = try flash.boot()
    #expect(updater.minor == 2 && !updater.isOnTrial && updater.previous?.version.minor == 1)
    try updater.rollBack(.manually)
    #expect(throws: FirmwareError.busy) { try updater.receive(image(3).bytes) }
    for _ in 0..<2 {
      updater = try flash.boot()
      #expect(updater.minor == 1 && updater.state == .rolledBack(image(2).image.release, reason: .manually))
    }
    #expect(updater.previous == nil && flash.violations == 0)
  }

  @Test func theSecurityCounterRisesOnlyAtConfirmation() throws {
    let flash = try MemoryFlash(running: image(2, counter: 1))
    try flash.boot().stage(image(3, counter: 2))
    #expect(try flash.boot().securityCounter == 1)
    var updater = try flash.boot()
    #expect(updater.minor == 2 && updater.rejected?.reason == .notConfirmed)
    // An older version is fine while its counter is.
    try updater.stage(image(1, counter: 1), permanent: true)
    #expect(try flash.boot().minor == 1)
    try flash.boot().stage(image(3, counter: 2))
    updater = try flash.boot()
    try updater.confirm()
    #expect(updater.securityCounter == 2 && updater.previous == nil)
    #expect(throws: FirmwareError.tooOld) { try updater.rollBack(.manually) }
    // The bootloader does not rely on the firmware for that.
    try updater.slots.requestSwap(permanent: true)
    #expect(try flash.boot().minor == 3)
    for old in [image(4, counter: 1), image(4)] {
      #expect(throws: FirmwareError.tooOld) { try updater.receive(old.bytes) }
    }
  }

  @Test func onlyTrustedImagesAreTakenOrStarted() throws {
    let unsigned = FirmwareImage.make(code: [1, 2, 3], version: FirmwareVersion(1, 9, 0), headerSize: 32)
    let flash = try MemoryFlash(running: try FirmwareFile(unsigned))
    var (changed, forged) = (image(2).bytes, image(2).bytes)
    changed[100] ^= 1
    forged[forged.count - 1] ^= 1
    let cases: [([UInt8], FirmwareError)] = [
      (image(2, key: otherKey).bytes, .notTrusted), (forged, .notTrusted), (changed, .wrongDigest),
      (FirmwareImage.make(code: [4], version: FirmwareVersion(2, 0, 0)), .notTrusted),
    ]
    for (bytes, error) in cases {
      let updater = try flash.boot()
      #expect(throws: error) { try updater.receive(bytes) }
      #expect(throws: FirmwareError.nothingReady) { try updater.requestSwap(permanent: true, confirmsManually: false) }
      try flash.erase(tiny.secondary)
      try flash.write(padding: bytes, at: tiny.secondary.offset)
      try updater.slots.requestSwap(permanent: true)
      #expect(try flash.boot().minor == 9 && updater.slots.requestedSwap() == nil)
    }
    // The first image can be returned to, though nobody has signed it.
    try flash.boot().stage(image(2))
    #expect(try [flash.boot().minor, flash.boot().minor] == [2, 9])
    let keyless = try MemoryFlash(running: image(1), keys: [])
    #expect(throws: FirmwareError.noKeys) { try keyless.boot().receive(image(2).bytes) }
    try MemoryFlash(running: image(1), keys: [otherKey, releaseKey]).boot().receive(image(2).bytes)
  }

  @Test func whatCannotBeAnUpdateLeavesThePreviousImage() throws {
    let flash = try MemoryFlash(running: image(1))
    try flash.boot().stage(image(2), permanent: true)
    let updater = try flash.boot()
    #expect(throws: FirmwareError.notAnImage) { try updater.receive(bytes("<html>not found</html>")) }
    #expect(throws: FirmwareError.wrongBase) { try updater.receive(try image(3).delta(from: image(1)).bytes) }
    #expect(throws: FirmwareError.tooLarge) { try updater.receive(image(3, size: 19_000).bytes) }
    #expect(throws: FirmwareError.tooLarge) { try updater.begin(size: 1 << 30, source: []) }
    #expect(updater.previous?.version.minor == 1)
    _ = try updater.begin(size: image(3).bytes.count, source: Digest.sha256([]))
    try updater.write(image(3).bytes)
    #expect(throws: FirmwareError.corruptTransfer) { try updater.finish() }
    #expect(updater.previous == nil && updater.secondary == nil)
  }

  @Test func aDamagedImageIsReplacedByTheOther() throws {
    let flash = try MemoryFlash(running: image(1))
    try flash.boot().stage(image(2))
    let waiting = flash.copy()
    try waiting.damage(at: tiny.secondary.offset + 500)
    #expect(try waiting.boot().minor == 1 && waiting.boot().rejected?.reason == .damaged)

    try flash.boot().confirm()
    try flash.damage(at: tiny.primary.offset + 500)
    #expect(try flash.boot().minor == 1 && flash.boot().rejected?.release.version.minor == 2)
    try flash.damage(at: tiny.primary.offset + 500)
    #expect(try Bootloader.run(flash, tiny, verify: check) == nil)
  }

  @Test(arguments: [false, true]) func aDownloadContinuesAfterAReset(asDelta: Bool) throws {
    let (old, new) = (image(1, size: 12_000), image(2, size: 12_500))
    let bytes = asDelta ? try new.delta(from: old).bytes : new.bytes
    let flash = try MemoryFlash(running: old)
    let updater = try flash.boot()
    _ = try updater.begin(size: bytes.count, source: Digest.sha256(bytes))
    try updater.write(Array(bytes[..<(bytes.count * 9 / 10)]))
    #expect(updater.hasWork)
    try updater.work()
    #expect(try updater.begin(size: bytes.count, source: Digest.sha256(bytes)) == bytes.count * 9 / 10)
    #expect(try flash.copy().boot().receive(image(3).bytes) == 0)
    #expect(try flash.boot().receive(bytes, chunk: 7) > bytes.count / 3)
    #expect(try flash.read(new.bytes.count, at: tiny.secondary.offset) == new.bytes)
  }

  @Test func fuzzedBootRecordsDoNotTrap() throws {
    var numbers = SeededNumbers.forTest("fuzzedBootRecordsDoNotTrap")
    let flash = try MemoryFlash(running: image(1))
    try flash.boot().stage(image(2), permanent: true)
    let updater = try flash.boot()
    _ = try updater.begin(size: 5000, source: [1])
    try updater.write(image(3).bytes)
    let record = try BootRecordStore(flash, tiny).record
    #expect(BootRecord(encoded: record.encoded) == record && Download(checkpoint: record.download) != nil)
    for _ in 0..<1000 * effort {
      guard let read = BootRecord(encoded: numbers.damage(record.encoded)) else { continue }
      #expect(BootRecord(encoded: read.encoded) == read)
      _ = Download(checkpoint: read.download)
    }
  }
}

/// Power is cut at every write and erase, in five ways, and then again while the bootloader recovers.
@Suite struct PowerCutTests {
  private static let old = image(1, size: 900, counter: 1)
  private static let new = image(2, size: 1200, counter: 1)

  /// The first start after a cut; more cuts come before it.
  private func recover(_ flash: MemoryFlash, _ numbers: inout SeededNumbers) throws -> FirmwareUpdater {
    // Early cuts matter most: they hit what mends the first.
    for limit in [4, 30].prefix(effort > 1 ? 2 : 1 + numbers.below(2)) {
      flash.cutPower(after: numbers.below(limit), numbers.tears()[numbers.below(5)])
      let updater = try? flash.boot()
      let wasCut = !flash.hasPower
      flash.restorePower()
      if !wasCut { return try #require(updater) }
    }
    return try flash.boot()
  }

  private func run(
    _ name: String, from flash: MemoryFlash, _ body: (MemoryFlash) throws -> Void,
    expect: (MemoryFlash, FirmwareUpdater) throws -> Bool
  ) throws {
    var numbers = SeededNumbers.forTest(name)
    var later = SeededNumbers(seed: numbers.next())
    for _ in 0..<effort {
      try flash.cutEverywhere(&numbers, body) { flash, place in
        let updater = try recover(flash, &later)
        #expect(try expect(flash, updater), "\(place): 1.\(updater.minor), \(updater.state)")
      }
    }
  }

  private func onTrial(_ new: FirmwareFile = new) throws -> MemoryFlash {
    let flash = try MemoryFlash(running: Self.old)
    try flash.boot().stage(new)
    _ = try flash.boot()
    return flash
  }

  private func holds(_ flash: MemoryFlash, _ primary: FirmwareFile, _ secondary: FirmwareFile) throws -> Bool {
    try flash.read(primary.bytes.count, at: tiny.primary.offset) == primary.bytes
      && flash.read(secondary.bytes.count, at: tiny.secondary.offset) == secondary.bytes
  }

  @Test(arguments: [false, true]) func duringTheDownload(asDelta: Bool) throws {
    let bytes = asDelta ? try Self.new.delta(from: Self.old).bytes : Self.new.bytes
    try run("duringTheDownload", from: try MemoryFlash(running: Self.old)) { flash in
      let updater = try FirmwareUpdater(flash, tiny, verify: check)
      try updater.receive(bytes)
      try updater.requestSwap(permanent: false, confirmsManually: false)
    } expect: { flash, updater in
      if updater.minor == 2 { return try updater.isOnTrial && holds(flash, Self.new, Self.old) }
      try updater.receive(bytes)
      return try holds(flash, Self.old, Self.new)
    }
  }

  @Test(arguments: [false, true]) func duringTheSwap(permanent: Bool) throws {
    let flash = try MemoryFlash(running: Self.old)
    try flash.boot().stage(Self.new, permanent: permanent)
    try run("duringTheSwap", from: flash) {
      _ = try $0.boot()
    } expect: { flash, updater in
      // A start that was counted and did not happen ends the trial.
      if updater.minor == 1 { return try !permanent && updater.rejected != nil && holds(flash, Self.old, Self.new) }
      return try updater.isOnTrial != permanent && updater.previous != nil && holds(flash, Self.new, Self.old)
    }
  }

  @Test func duringTheConfirmation() throws {
    try run("duringTheConfirmation", from: try onTrial(image(2, counter: 2))) {
      try FirmwareUpdater($0, tiny, verify: check).confirm()
    } expect: { _, updater in
      !updater.isOnTrial && updater.securityCounter == updater.minor
        && (updater.rejected != nil) == (updater.minor == 1)
    }
  }

  @Test func duringTheRevert() throws {
    try run("duringTheRevert", from: try onTrial()) { flash in
      try FirmwareUpdater(flash, tiny, verify: check).rollBack(.unhealthy)
      _ = try flash.boot()
    } expect: { flash, updater in
      try !updater.isOnTrial && updater.rejected?.release.version.minor == 2 && holds(flash, Self.old, Self.new)
    }
  }

  @Test func duringTheWithdrawal() throws {
    let flash = try onTrial()
    try FirmwareUpdater(flash, tiny, verify: check).confirm()
    try run("duringTheWithdrawal", from: flash) {
      try FirmwareUpdater($0, tiny, verify: check).rollBack(.manually)
    } expect: { _, updater in
      !updater.isOnTrial && !updater.isLeaving
        && (updater.minor == 1 ? updater.rejected != nil : updater.previous != nil)
    }
  }
}
