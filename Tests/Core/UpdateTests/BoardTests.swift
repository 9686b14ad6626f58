import FirmwareFiles
import Flash
import PythonPeer
import Testing

@testable import Update

/// What differs between boards: the name in images, and how much is erased at once.
struct BoardTests {
  /// Erases blocks of 4 KiB where the slots hold images, as the NUCLEO-H753ZI does with 128 KiB.
  private final class Blocks: Flash {
    static let layout = FlashLayout(
      sectorSize: 1024, blockSize: 4096, bootloader: FlashRegion(offset: 0, size: 0),
      keys: FlashRegion(offset: 0, size: 1024), record: FlashRegion(offset: 1024, size: 2048),
      primary: FlashRegion(offset: 4096, size: 17 << 10), secondary: FlashRegion(offset: 24 << 10, size: 17 << 10),
      storage: FlashRegion(offset: 44 << 10, size: 4096), seed: FlashRegion(offset: 48 << 10, size: 2048),
      board: bytes("kit"))

    let memory: MemoryFlash
    var size: Int { memory.size }
    var sectorSize: Int { memory.sectorSize }

    init(_ memory: MemoryFlash) { self.memory = memory }

    func read(at offset: Int, into buffer: UnsafeMutableRawBufferPointer) throws(FlashError) {
      try memory.read(at: offset, into: buffer)
    }

    func write(_ bytes: UnsafeRawBufferPointer, at offset: Int) throws(FlashError) {
      try memory.write(bytes, at: offset)
    }

    func erase(sectorAt offset: Int) throws(FlashError) {
      let isBlock = [Self.layout.primary, Self.layout.secondary].contains {
        ($0.offset..<$0.end - 1024).contains(offset)
      }
      #expect(!isBlock || offset % 4096 == 0)
      for part in 0..<(isBlock ? 4 : 1) { try memory.erase(sectorAt: offset + part * 1024) }
    }

    func boot() throws -> FirmwareUpdater {
      guard try Bootloader.run(self, Self.layout, verify: check) != nil else { throw FirmwareError.notAnImage }
      return try FirmwareUpdater(self, Self.layout, verify: check)
    }
  }

  private func image(_ minor: UInt8, for board: String?) throws -> FirmwareFile {
    var numbers = SeededNumbers(seed: UInt64(minor))
    return try FirmwareFile.sign(
      code: numbers.bytes(3000 * Int(minor)), version: FirmwareVersion(1, minor, 0), headerSize: 32, board: board,
      key: releaseKey)
  }

  private func installed() throws -> Blocks {
    let flash = Blocks(MemoryFlash(Blocks.layout))
    try Bootloader.install(
      image(1, for: "kit").bytes, keys: [releaseKey.publicKey.firmwareKey()], flash.memory, Blocks.layout)
    return flash
  }

  @Test(arguments: ["other", "ki", nil]) func anImageMustNameTheBoard(_ board: String?) throws {
    let updater = try installed().boot()
    #expect(throws: FirmwareError.wrongBoard) { try updater.stage(image(2, for: board)) }
  }

  @Test func powerCutsDuringAnUpdateOfBlocks() throws {
    var numbers = SeededNumbers.forTest("blocks")
    let (flash, new) = (try installed(), try image(2, for: "kit"))
    _ = try flash.boot()
    try flash.memory.cutEverywhere(&numbers) { memory in
      try FirmwareUpdater(Blocks(memory), Blocks.layout, verify: check).stage(new, permanent: true)
      _ = try Blocks(memory).boot()
    } then: { memory, place in
      let updater = try Blocks(memory).boot()
      if updater.minor == 1 { try updater.stage(new, permanent: true) }
      #expect(try Blocks(memory).boot().minor == 2, "\(place)")
    }
  }
}
