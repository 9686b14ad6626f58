import Bytes
import Flash

/// A transfer into a slot, which is erased and written one sector at a time.
struct Download {
  let source: [UInt8]
  let size: Int
  /// Including `pending`.
  private(set) var received = 0
  /// Whole sectors of the image.
  private(set) var written = 0
  private(set) var sector: [UInt8] = []
  /// Input that a delta has not got to yet.
  private var pending: ArraySlice<UInt8> = []
  /// Of the input before `pending`.
  private var hash = SHA256()
  private var decoder = ImageDecoder()

  init(source: [UInt8], size: Int) {
    self.source = source
    self.size = size
  }

  mutating func take(_ bytes: [UInt8]) throws(FirmwareError) {
    guard bytes.count <= size - received else { throw .wrongLength }
    pending = pending.isEmpty ? bytes[...] : pending + bytes
    received += bytes.count
  }

  /// - Returns: whether ``sector`` is full.
  mutating func fillSector(_ slots: Slots, base: FirmwareImage?) throws(FirmwareError) -> Bool {
    let before = pending
    sector.reserveCapacity(slots.layout.sectorSize)
    try decoder.decode(&pending, into: &sector, limit: slots.layout.sectorSize, base: base) {
      (range) throws(FirmwareError) in try slots.read(range, of: slots.layout.primary)
    }
    before.dropLast(pending.count).withUnsafeBufferPointer { hash.update($0) }
    return sector.count == slots.layout.sectorSize
  }

  mutating func writeSector(_ slots: Slots, to slot: FlashRegion) throws(FirmwareError) {
    guard written < slot.size else { throw .tooLarge }
    // What lies beyond can only be the padding and trailer of `imgtool sign --pad`.
    if written < slots.layout.imageBytesMax {
      do {
        if written % slots.layout.blockSize == 0 { try slots.flash.erase(sectorAt: slot.offset + written) }
        try slots.flash.write(padding: sector, at: slot.offset + written)
      } catch {
        throw .flash
      }
    }
    written += slots.layout.sectorSize
    sector.removeAll(keepingCapacity: true)
  }

  func checkComplete() throws(FirmwareError) {
    guard received == size else { throw .wrongLength }
    guard source.count != 32 || hash.finish() == source else { throw .corruptTransfer }
    guard decoder.isComplete else { throw .malformed }
  }

  /// Valid right after ``writeSector(_:to:)``.
  var checkpoint: [UInt8] {
    var writer = ByteWriter()
    writer.put16(source)
    for number in [size, received - pending.count, written] { writer.put(UInt32(number)) }
    writer.put16(hash.checkpoint)
    decoder.save(to: &writer)
    return writer.bytes
  }

  init?(checkpoint: [UInt8]) {
    var reader = SteadyReader(checkpoint)
    var count = Int(reader.u16())
    source = reader.take(count)
    (size, received, written) = (reader.size(), reader.size(), reader.size())
    count = Int(reader.u16())
    guard let hash = SHA256(checkpoint: reader.take(count)) else { return nil }
    self.hash = hash
    decoder = ImageDecoder(from: &reader)
    guard !reader.isBroken, reader.isAtEnd, received <= size else { return nil }
  }
}
