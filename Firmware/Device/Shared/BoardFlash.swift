import Flash
import Port

/// The port's flash. Every operation feeds the watchdog, since checking or swapping an image is many of them.
final class BoardFlash: Flash {
  let size = Int(port_flash_size())
  let sectorSize = Int(port_flash_sector_size())
  /// The bootloader and its keys never change.
  private let protectedEnd = FlashLayout.ofPort.keys.end

  func read(at offset: Int, into buffer: UnsafeMutableRawBufferPointer) throws(FlashError) {
    try begin(offset, buffer.count, unit: 1)
    port_flash_read(UInt32(offset), buffer.baseAddress, buffer.count)
  }

  func write(_ bytes: UnsafeRawBufferPointer, at offset: Int) throws(FlashError) {
    guard offset >= protectedEnd else { throw .failed }
    try begin(offset, bytes.count, unit: 8)
    guard port_flash_write(UInt32(offset), bytes.baseAddress, bytes.count) else { throw .failed }
  }

  func erase(sectorAt offset: Int) throws(FlashError) {
    guard offset >= protectedEnd else { throw .failed }
    try begin(offset, sectorSize, unit: sectorSize)
    guard port_flash_erase(UInt32(offset)) else { throw .failed }
  }

  private func begin(_ offset: Int, _ count: Int, unit: Int) throws(FlashError) {
    guard offset >= 0, count <= size - offset, offset % unit == 0, count % unit == 0 else { throw .outOfRange }
    port_feed_watchdog()
  }
}

extension FlashLayout {
  static var ofPort: FlashLayout {
    let port = port_describe().pointee
    func region(_ own: port_region) -> FlashRegion { FlashRegion(offset: Int(own.offset), size: Int(own.size)) }
    return FlashLayout(
      sectorSize: Int(port.sector_size), blockSize: Int(port.block_size), bootloader: region(port.bootloader),
      keys: region(port.keys), record: region(port.record), primary: region(port.primary),
      secondary: region(port.secondary), storage: region(port.storage), seed: region(port.seed),
      board: withUnsafeBytes(of: port.name) { Array($0.prefix { $0 != 0 }) })
  }
}
