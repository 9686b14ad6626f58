import Bytes
import Flash
import Update

/// Encodes flash contents for the programmer of a board, such as its USB drive.
extension BoardDescription {
  /// Returns the file in the board's ``format``.
  ///
  /// - Parameter flash: The contents of the flash, ``flashSize`` bytes long.
  public func programmerFile(of flash: [UInt8]) -> [UInt8] {
    switch format {
    case .binary: return Array(flash[..<programmable])
    case .intelHex: return intelHex(chunks(of: flash, size: 16))
    case .uf2(let family): return uf2(chunks(of: flash, size: 256), family: family)
    }
  }

  private typealias Chunk = (address: UInt32, bytes: ArraySlice<UInt8>)

  /// Returns the sectors to program, cut into chunks of `size` bytes: those with content, and those in which an earlier
  /// firmware may have left the state of an update.
  private func chunks(of flash: [UInt8], size: Int) -> [Chunk] {
    let trailers = [layout.primary, layout.secondary].map { $0.offset + layout.imageBytesMax..<$0.end }
    let cleared = trailers + [layout.record.offset..<layout.record.end]
    return stride(from: 0, to: programmable, by: layout.sectorSize).filter { sector in
      cleared.contains { $0.contains(sector) } || flash[sector..<sector + layout.sectorSize].contains { $0 != 0xFF }
    }
    .flatMap { stride(from: $0, to: $0 + layout.sectorSize, by: size) }
    .map { (address + UInt32($0), flash[$0..<$0 + size]) }
  }

  /// Encodes the chunks in Microsoft's USB Flashing Format, which has blocks of 512 bytes.
  private func uf2(_ chunks: [Chunk], family: UInt32) -> [UInt8] {
    let startMagic: [UInt32] = [0x0A32_4655, 0x9E5D_5157]
    let payloadBytes = 476
    let hasFamily: UInt32 = 0x2000
    var file: [UInt8] = []
    for (number, chunk) in chunks.enumerated() {
      let counts = [chunk.bytes.count, number, chunks.count].map { UInt32($0) }
      let header: [UInt32] = startMagic + [hasFamily, chunk.address] + counts + [family]
      for word in header { file.append(little: word) }
      file += chunk.bytes
      file += [UInt8](repeating: 0, count: payloadBytes - chunk.bytes.count)
      // This magic number ends a block.
      file.append(little: 0x0AB1_6F30)
    }
    return file
  }

  /// Encodes the chunks as Intel HEX, with an extended linear address record whenever the upper 16 bits change.
  private func intelHex(_ chunks: [Chunk]) -> [UInt8] {
    enum RecordType: UInt8 { case data, end, upperAddress = 4 }
    var file: [UInt8] = []
    func add(_ kind: RecordType, at address: UInt32 = 0, _ bytes: ArraySlice<UInt8>) {
      let record = [UInt8(bytes.count), UInt8(address >> 8 & 0xFF), UInt8(address & 0xFF), kind.rawValue] + bytes
      file += ":\(Hex.encode(record + [record.reduce(0, &-)]).uppercased())\r\n".utf8
    }
    var upper: UInt32?
    for (address, bytes) in chunks {
      if address >> 16 != upper { add(.upperAddress, [UInt8(address >> 24), UInt8(address >> 16 & 0xFF)]) }
      upper = address >> 16
      add(.data, at: address, bytes)
    }
    add(.end, [])
    return file
  }
}
