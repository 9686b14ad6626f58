import Bytes
import Crypto
import DeviceCrypto
import FirmwareFiles
import Flash
import Foundation
import PythonPeer
import Testing

@testable import Update

/// Multiplies the amount of random testing.
let effort = ProcessInfo.processInfo.environment["AETHER_SEEDS"].flatMap { Int($0) } ?? 1
/// Small sectors give many steps for few bytes.
let tiny = FlashLayout(sectorSize: 1024, bootloader: 0, slot: 20, storage: 24)
let releaseKey = try! PrivateKey.generate(.ed25519)
let otherKey = try! PrivateKey.generate(.ed25519)

func check(_ signature: [UInt8], _ message: [UInt8], _ key: [UInt8]) -> Bool {
  OpenSSLCryptography().verifies(signature, of: message, publicKey: key)
}

func bytes(_ text: String) -> [UInt8] { Array(text.utf8) }

extension SeededNumbers {
  mutating func bytes(_ count: Int) -> [UInt8] { (0..<count).map { _ in UInt8(truncatingIfNeeded: next()) } }
  mutating func below(_ limit: Int) -> Int { Int(next() % UInt64(limit)) }

  mutating func tears() -> [MemoryFlash.Tear] {
    [.notBegun, .firstHalf, .secondHalf, .scattered(seed: UInt32(truncatingIfNeeded: next())), .complete]
  }
}

/// Version `1.minor.0`. All have the same code but for a byte now and then, and so make short deltas.
func image(_ minor: UInt8, size: Int = 1500, counter: UInt32? = nil, key: PrivateKey = releaseKey) -> FirmwareFile {
  var numbers = SeededNumbers(seed: 1)
  var code = numbers.bytes(size)
  for index in stride(from: 0, to: size, by: 100) { code[index] = minor }
  return try! FirmwareFile.sign(
    code: code, version: FirmwareVersion(1, minor, 0), securityCounter: counter, headerSize: 32, key: key)
}

extension MemoryFlash {
  convenience init(running file: FirmwareFile, keys: [PrivateKey] = [releaseKey], _ layout: FlashLayout = tiny) throws {
    self.init(layout)
    try Bootloader.install(file.bytes, keys: keys.map { try $0.publicKey.firmwareKey() }, self, layout)
    _ = try boot(layout)
  }

  func boot(_ layout: FlashLayout = tiny) throws -> FirmwareUpdater {
    guard try Bootloader.run(self, layout, verify: check) != nil else { throw FirmwareError.notAnImage }
    return try FirmwareUpdater(self, layout, verify: check)
  }

  /// Changes a byte, against the rules.
  func damage(at offset: Int) throws {
    let start = offset / sectorSize * sectorSize
    var sector = try read(sectorSize, at: start)
    sector[offset - start] ^= 0x10
    try erase(sectorAt: start)
    try write(padding: sector, at: start)
  }

  /// Runs `body` on a copy for each of its operations and each way to tear it, and gives the copy to `then`.
  func cutEverywhere(
    _ numbers: inout SeededNumbers, _ body: (MemoryFlash) throws -> Void, then: (MemoryFlash, String) throws -> Void
  ) throws {
    let whole = copy()
    try body(whole)
    try #require(whole.operations > 0)
    for operation in 0..<whole.operations {
      for tear in numbers.tears() {
        let flash = copy()
        flash.cutPower(after: operation, tear)
        try? body(flash)
        try #require(!flash.hasPower)
        flash.restorePower()
        try then(flash, "operation \(operation), \(tear)")
        #expect(flash.violations == 0, "operation \(operation), \(tear)")
      }
    }
  }
}

extension FirmwareUpdater {
  var minor: UInt8 { running.release.version.minor }

  /// - Returns: the offset at which it began.
  @discardableResult func receive(_ bytes: [UInt8], chunk: Int = 700) throws -> Int {
    let start = try begin(size: bytes.count, source: Digest.sha256(bytes))
    for offset in stride(from: start, to: bytes.count, by: chunk) {
      try write(Array(bytes[offset...].prefix(chunk)))
    }
    try finish()
    return start
  }

  func stage(_ file: FirmwareFile, permanent: Bool = false) throws {
    try receive(file.bytes)
    try requestSwap(permanent: permanent, confirmsManually: false)
  }
}
