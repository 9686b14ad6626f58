/// Whole sectors of a flash.
public struct FlashRegion: Sendable, Equatable {
  public var offset: Int
  public var size: Int

  public init(offset: Int, size: Int) {
    self.offset = offset
    self.size = size
  }

  public var end: Int { offset + size }
}

/// What is where in the flash of a device. Bootloader and firmware must agree on it.
public struct FlashLayout: Sendable, Equatable {
  public let sectorSize: Int
  /// What is erased at once where the slots hold images: a sector, or several.
  public let blockSize: Int
  public let bootloader: FlashRegion
  /// The public keys that may sign firmware. Written with the bootloader, and never by the firmware.
  public let keys: FlashRegion
  /// The boot record.
  public let record: FlashRegion
  /// The image that runs, a spare block through which it is moved in a swap, and a trailer.
  public let primary: FlashRegion
  /// The next or the previous image, and a trailer.
  public let secondary: FlashRegion
  /// Settings and files.
  public let storage: FlashRegion
  /// The seed of random numbers.
  public let seed: FlashRegion
  /// Images that name another board are refused; empty: none is.
  public var board: [UInt8] = []
  /// Otherwise an image must name ``board``.
  public var acceptsUnnamedImages = true

  public init(
    sectorSize: Int, blockSize: Int, bootloader: FlashRegion, keys: FlashRegion, record: FlashRegion,
    primary: FlashRegion, secondary: FlashRegion, storage: FlashRegion, seed: FlashRegion, board: [UInt8]
  ) {
    self.sectorSize = sectorSize
    self.blockSize = blockSize
    self.bootloader = bootloader
    self.keys = keys
    self.record = record
    self.primary = primary
    self.secondary = secondary
    self.storage = storage
    self.seed = seed
    self.board = board
    // The images of version 0.1 have no name, and are all for that board.
    let first: StaticString = "mps2-an386"
    acceptsUnnamedImages = board.isEmpty || first.withUTF8Buffer { board.elementsEqual($0) }
  }

  /// - Parameters:
  ///   - sectorSize: from 1 to 64 KiB.
  ///   - bootloader: sectors, like the others.
  public init(sectorSize: Int, bootloader: Int, slot: Int, storage: Int) {
    self.sectorSize = sectorSize
    blockSize = sectorSize
    self.bootloader = FlashRegion(offset: 0, size: bootloader * sectorSize)
    keys = FlashRegion(offset: self.bootloader.end, size: sectorSize)
    record = FlashRegion(offset: keys.end, size: 4 * sectorSize)
    primary = FlashRegion(offset: record.end, size: slot * sectorSize)
    secondary = FlashRegion(offset: primary.end, size: slot * sectorSize)
    self.storage = FlashRegion(offset: secondary.end, size: storage * sectorSize)
    seed = FlashRegion(offset: self.storage.end, size: 8 * sectorSize)
  }

  /// The board mps2-an386: the primary slot at 0x40000; slots and storage of 1 MiB each.
  public static var standard: Self { Self(sectorSize: 4096, bootloader: 59, slot: 256, storage: 256) }
  /// Simulated devices: slots of 64 KiB, storage of 256 KiB.
  public static var small: Self { Self(sectorSize: 4096, bootloader: 0, slot: 16, storage: 64) }

  public var size: Int { storage.end }
  /// Not where another system boots and updates the board.
  public var hasSlots: Bool { primary.size > 0 }
}
