import Bytes
import Flash

/// Makes an image out of the stream of an image, a bundle or a delta, in constant memory.
public struct ImageDecoder: Sendable {
  private enum Format: UInt8 { case unknown, image, delta }

  private var format = Format.unknown
  /// What has arrived while the format is unknown.
  private var start: [UInt8] = []
  /// Input that is of no use on a device: the rest of a bundle's header, or the summary of a delta.
  private var skip = 0
  /// Of the target of a delta.
  private var bytesLeft = 0
  private var cursor = 0
  /// What is left of the current instruction.
  private var count = 0
  private var isCopying = false
  /// The next instruction, as far as it has arrived.
  private var word: UInt32 = 0
  private var shift: UInt8 = 0

  public init() {}

  /// Whether the stream may end here.
  public var isComplete: Bool { format != .unknown && skip == 0 && bytesLeft == 0 }

  /// Appends to `output` until that has `limit` bytes or the input is used up.
  ///
  /// - Parameters:
  ///   - input: loses what was used.
  ///   - limit: at least 4.
  ///   - read: gives bytes of `base`.
  public mutating func decode(
    _ input: inout ArraySlice<UInt8>, into output: inout [UInt8], limit: Int, base: FirmwareImage?,
    read: (Range<Int>) throws(FirmwareError) -> [UInt8]
  ) throws(FirmwareError) {
    while output.count < limit {
      let room = limit - output.count
      if count > 0, isCopying {
        let part = min(count, room)
        guard cursor >= 0, cursor + part <= base?.size ?? 0 else { throw .malformedDelta }
        output += try read(cursor..<cursor + part)
        pass(part)
      } else if input.isEmpty {
        return
      } else if skip > 0 {
        let part = min(skip, input.count)
        input = input.dropFirst(part)
        skip -= part
      } else if format == .unknown {
        start.append(input.removeFirst())
        output += try recognize(base: base)
      } else if format == .image || count > 0 {
        let part = input.prefix(format == .image ? room : min(count, room))
        output += part
        input = input.dropFirst(part.count)
        if format == .delta { pass(part.count) }
      } else {
        try takeInstruction(input.removeFirst())
      }
    }
  }

  private mutating func pass(_ bytes: Int) {
    cursor += bytes
    count -= bytes
    bytesLeft -= bytes
  }

  /// - Returns: the bytes that have turned out to be part of the image.
  private mutating func recognize(base: FirmwareImage?) throws(FirmwareError) -> [UInt8] {
    guard start.count >= 4 else { return [] }
    if start.little(4, at: 0) == FirmwareImage.magic {
      format = .image
      return start
    } else if FirmwareBundle.begins(start) {
      guard start.count == 6 else { return [] }
      guard start.little(2, at: 4) == 1 else { throw .unsupported }
      // The image has its own digest and signature, which the bootloader needs anyway.
      (format, skip) = (.image, FirmwareBundle.headerSize - start.count)
    } else if start.starts(with: DeltaHeader.magic) {
      guard start.count == DeltaHeader.size else { return [] }
      let header = try DeltaHeader(start)
      guard header.baseDigest == base?.release.digest else { throw .wrongBase }
      (format, skip, bytesLeft) = (.delta, header.summarySize, header.targetSize)
    } else {
      throw .notAnImage
    }
    return []
  }

  private mutating func takeInstruction(_ byte: UInt8) throws(FirmwareError) {
    guard bytesLeft > 0, shift < 28 else { throw .malformedDelta }
    word |= UInt32(byte & 0x7F) << shift
    shift += 7
    guard byte < 0x80 else { return }
    let (instruction, number) = (DeltaHeader.Instruction(rawValue: word & 3), Int(word >> 2))
    (word, shift) = (0, 0)
    if instruction == .forward || instruction == .back {
      cursor += instruction == .forward ? number : -number
      guard cursor >= 0, cursor <= 2 * DeltaHeader.imageBytesMax else { throw .malformedDelta }
    } else {
      guard number <= bytesLeft else { throw .malformedDelta }
      (count, isCopying) = (number, instruction == .copy)
    }
  }

  // MARK: Checkpoints

  /// Only once there has been output.
  func save(to writer: inout ByteWriter) {
    writer.put(format.rawValue)
    for number in [bytesLeft, cursor, count] { writer.put(UInt32(number)) }
    writer.put(isCopying)
    writer.put(word)
    writer.put(shift)
  }

  init(from reader: inout SteadyReader) {
    format = Format(rawValue: reader.u8()) ?? .unknown
    (bytesLeft, cursor, count) = (reader.size(), reader.size(), reader.size())
    (isCopying, word, shift) = (reader.flag(), reader.u32(), reader.u8())
    reader.require(format != .unknown && count <= bytesLeft)
  }
}

extension SteadyReader {
  /// A u32 that can be added to others in 32 bits.
  mutating func size() -> Int {
    let number = u32()
    require(number <= 1 << 28)
    return isBroken ? 0 : Int(number)
  }
}
