import Bytes
import Flash

/// The description of a board that a port embeds in its bootloader and its application (`port_description` in port.h).
public struct BoardDescription: Sendable, Equatable {
  /// The file format that the board's programmer accepts.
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

  /// The optional parts of an application that have settings. The values are the constants `FEATURE_*` in port.h.
  public struct Features: OptionSet, Sendable {
    public static let bluetooth = Features(rawValue: 1)
    public static let radio = Features(rawValue: 2)

    public let rawValue: UInt32

    public init(rawValue: UInt32) { self.rawValue = rawValue }
  }

  /// The bytes with which a description begins. They are followed by the board's name and `wordCount` 32-bit words.
  private static let mark = Array("Aether board 1\0\0".utf8)
  private static let nameBytes = 32
  private static let wordCount = 20
  /// The bytes that follow those words if the description lists features. One more word then holds the features.
  private static let featuresMark = Array("Feature\0".utf8)

  public var format = FileFormat.binary
  public var hasNetwork = true
  /// Whether that network is Wi-Fi.
  public var hasWiFi = false
  /// The features, or `nil` if the description does not list them, as in older firmware and in ports of others.
  public var features: Features?
  /// The address at which the processor sees the start of the flash.
  public var address: UInt32 = 0
  /// The number of bytes of the flash that a programmer can write.
  public var programmable = FlashLayout.standard.seed.end
  public var layout = FlashLayout.standard

  /// Creates the standard description, for code that has none, such as that of version 0.1.
  public init() {}

  /// Finds and validates the description in a firmware's code. Returns `nil` if the code has none.
  public init?(in code: [UInt8]) throws(FirmwareFileError) {
    let size = Self.mark.count + Self.nameBytes + 4 * Self.wordCount
    let start = stride(from: 0, through: code.count - size, by: 4).first {
      code[$0] == Self.mark[0] && code[$0...].starts(with: Self.mark)
    }
    guard let nameStart = start.map({ $0 + Self.mark.count }) else { return nil }
    let name = Array(code[nameStart...].prefix(Self.nameBytes).prefix { $0 != 0 })
    let words = (0..<Self.wordCount).map { Int(code.little(4, at: nameStart + Self.nameBytes + 4 * $0)) }
    // Six single values are followed by the offset and the size of each region.
    let regions = stride(from: 6, to: Self.wordCount, by: 2).map { FlashRegion(offset: words[$0], size: words[$0 + 1]) }
    switch words[0] {
    case 0: format = .binary
    case 1: format = .intelHex
    default: format = .uf2(family: UInt32(words[0]))
    }
    hasNetwork = words[1] != 0
    hasWiFi = words[1] == 2
    features = Self.features(in: code, at: nameStart + Self.nameBytes + 4 * Self.wordCount)
    address = UInt32(words[2])
    programmable = words[3]
    layout = FlashLayout(
      sectorSize: words[4], blockSize: words[5], bootloader: regions[0], keys: regions[1], record: regions[2],
      primary: regions[3], secondary: regions[4], storage: regions[5], seed: regions[6], board: name)
    let sectorSize = layout.sectorSize
    let hasValidName = name.allSatisfy { $0 > 0x20 && $0 < 0x7F }
    let hasValidSectors = sectorSize >= 4096 && sectorSize.nonzeroBitCount == 1 && layout.blockSize >= sectorSize
    let fitsAddressSpace = words[2] + programmable <= 1 << 32
    let boundaries: [Int] = regions.flatMap { [$0.offset, $0.size] } + [programmable]
    let isAligned = boundaries.allSatisfy { $0.isMultiple(of: sectorSize) }
    guard hasValidName, hasValidSectors, fitsAddressSpace, flashSize <= FirmwareFile.bytesMax, isAligned else {
      throw FirmwareFileError("the code has a description of its board that is not valid; check the port's layout.h")
    }
  }

  private static func features(in code: [UInt8], at offset: Int) -> Features? {
    let wordOffset = offset + featuresMark.count
    guard wordOffset + 4 <= code.count, code[offset...].starts(with: featuresMark) else { return nil }
    return Features(rawValue: UInt32(code.little(4, at: wordOffset)))
  }

  public var name: String { String(decoding: layout.board, as: UTF8.self) }

  /// The size of the flash up to the end of the last region.
  public var flashSize: Int {
    let regions = [
      layout.bootloader, layout.keys, layout.record, layout.primary, layout.secondary, layout.storage, layout.seed,
    ]
    return regions.reduce(programmable) { max($0, $1.end) }
  }
}
