import Bytes
import Flash
import Update

/// The file that the programmer of a board takes, such as by its USB drive.
extension BoardDescription {
  /// - Parameter flash: of ``flashSize`` bytes.
  public func programmerFile(of flash: [UInt8]) -> [UInt8] {
    switch format {
    case .binary: return Array(flash[..<programmable])
    case .intelHex: return intelHex(pieces(of: flash, size: 16))
    case .uf2(let family): return uf2(pieces(of: flash, size: 256), family: family)
    }
  }

  private typealias Piece = (address: UInt32, bytes: ArraySlice<UInt8>)

  /// Of the sectors that have content, and of those where an earlier firmware may have left the state of an update.
  private func pieces(of flash: [UInt8], size: Int) -> [Piece] {
    let trailers = [layout.primary, layout.secondary].map { $0.offset + layout.imageBytesMax..<$0.end }
    let cleared = trailers + [layout.record.offset..<layout.record.end]
    return stride(from: 0, to: programmable, by: layout.sectorSize).filter { sector in
      cleared.contains { $0.contains(sector) } || flash[sector..<sector + layout.sectorSize].contains { $0 != 0xFF }
    }
    .flatMap { stride(from: $0, to: $0 + layout.sectorSize, by: size) }
    .map { (address + UInt32($0), flash[$0..<$0 + size]) }
  }

  /// Microsoft's USB Flashing Format: blocks of 512 bytes.
  private func uf2(_ pieces: [Piece], family: UInt32) -> [UInt8] {
    let hasFamily: UInt32 = 0x2000
    var file: [UInt8] = []
    for (number, piece) in pieces.enumerated() {
      let counts = [piece.bytes.count, number, pieces.count].map { UInt32($0) }
      for word in [0x0A32_4655, 0x9E5D_5157, hasFamily, piece.address] + counts + [family] { file.append(little: word) }
      file += piece.bytes
      file += [UInt8](repeating: 0, count: 476 - piece.bytes.count)
      file.append(little: 0x0AB1_6F30)
    }
    return file
  }

  private func intelHex(_ pieces: [Piece]) -> [UInt8] {
    enum Kind: UInt8 { case data, end, upperAddress = 4 }
    var file: [UInt8] = []
    func add(_ kind: Kind, at address: UInt32 = 0, _ bytes: ArraySlice<UInt8>) {
      let record = [UInt8(bytes.count), UInt8(address >> 8 & 0xFF), UInt8(address & 0xFF), kind.rawValue] + bytes
      file += ":\(Hex.encode(record + [record.reduce(0, &-)]).uppercased())\r\n".utf8
    }
    var upper: UInt32?
    for (address, bytes) in pieces {
      if address >> 16 != upper { add(.upperAddress, [UInt8(address >> 24), UInt8(address >> 16 & 0xFF)]) }
      upper = address >> 16
      add(.data, at: address, bytes)
    }
    add(.end, [])
    return file
  }
}
