import Bytes
import Flash

/// What a port says about its board, in the code of its bootloader and its application (`port_description` of port.h).
public struct BoardDescription: Sendable, Equatable {
  /// What the board's programmer takes.
  public enum FileFormat: Sendable, Equatable {
    case binary, intelHex
    case uf2(family: UInt32)

    public var suffix: String {
      switch self {
      case .binary: "bin"
      case .intelHex: "hex"
      case .uf2: "uf2"
      }
    }
  }

  private static let mark = Array("Aether board 1\0\0".utf8)
  private static let nameBytes = 32
  private static let wordCount = 20

  public var format = FileFormat.binary
  public var hasNetwork = true
  /// Where the processor sees the start of the flash.
  public var address: UInt32 = 0
  /// How much of the flash a programmer can write.
  public var programmable = FlashLayout.standard.seed.end
  public var layout = FlashLayout.standard

  /// For code without a description, such as that of version 0.1.
  public init() {}

  /// `nil` if the code has none.
  public init?(in code: [UInt8]) throws(FirmwareFileError) {
    let size = Self.mark.count + Self.nameBytes + 4 * Self.wordCount
    let start = stride(from: 0, through: code.count - size, by: 4).first {
      code[$0] == Self.mark[0] && code[$0...].starts(with: Self.mark)
    }
    guard let nameStart = start.map({ $0 + Self.mark.count }) else { return nil }
    let name = Array(code[nameStart...].prefix(Self.nameBytes).prefix { $0 != 0 })
    let words = (0..<Self.wordCount).map { Int(code.little(4, at: nameStart + Self.nameBytes + 4 * $0)) }
    let regions = stride(from: 6, to: Self.wordCount, by: 2).map { FlashRegion(offset: words[$0], size: words[$0 + 1]) }
    format = words[0] == 0 ? .binary : words[0] == 1 ? .intelHex : .uf2(family: UInt32(words[0]))
    hasNetwork = words[1] != 0
    address = UInt32(words[2])
    programmable = words[3]
    layout = FlashLayout(
      sectorSize: words[4], blockSize: words[5], bootloader: regions[0], keys: regions[1], record: regions[2],
      primary: regions[3], secondary: regions[4], storage: regions[5], seed: regions[6], board: name)
    guard name.allSatisfy({ $0 > 0x20 && $0 < 0x7F }), layout.sectorSize >= 4096,
      layout.sectorSize.nonzeroBitCount == 1,
      layout.blockSize >= layout.sectorSize, words[2] + programmable <= 1 << 32, flashSize <= FirmwareFile.bytesMax,
      (regions.flatMap { [$0.offset, $0.size] } + [programmable]).allSatisfy({ $0.isMultiple(of: words[4]) })
    else {
      throw FirmwareFileError("the code has a description of its board that is not valid; check the port's layout.h")
    }
  }

  public var name: String { String(decoding: layout.board, as: UTF8.self) }

  /// Up to the end of the last region.
  public var flashSize: Int {
    let regions = [
      layout.bootloader, layout.keys, layout.record, layout.primary, layout.secondary, layout.storage, layout.seed,
    ]
    return regions.reduce(programmable) { max($0, $1.end) }
  }
}
