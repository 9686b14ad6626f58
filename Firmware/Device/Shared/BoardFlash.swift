import Flash
import Port

/// The port's flash. Every operation feeds the watchdog, since checking or swapping an image is many of them.
final class BoardFlash: Flash {
  let size = Int(port_flash_size())
  let sectorSize = Int(port_flash_sector_size())

  func read(at offset: Int, into buffer: UnsafeMutableRawBufferPointer) throws(FlashError) {
    try begin(offset, buffer.count, unit: 1)
    port_flash_read(UInt32(offset), buffer.baseAddress, buffer.count)
  }

  func write(_ bytes: UnsafeRawBufferPointer, at offset: Int) throws(FlashError) {
    try begin(offset, bytes.count, unit: 8)
    guard port_flash_write(UInt32(offset), bytes.baseAddress, bytes.count) else { throw .failed }
  }

  func erase(sectorAt offset: Int) throws(FlashError) {
    try begin(offset, sectorSize, unit: sectorSize)
    guard port_flash_erase(UInt32(offset)) else { throw .failed }
  }

  private func begin(_ offset: Int, _ count: Int, unit: Int) throws(FlashError) {
    guard offset >= 0, count <= size - offset, offset % unit == 0, count % unit == 0 else { throw .outOfRange }
    port_feed_watchdog()
  }
}
