import Update

extension FirmwareFile {
  /// A delta that makes this image on a device that runs `base`.
  public func delta(from base: FirmwareFile) throws(FirmwareFileError) -> FirmwareFile {
    guard let old = base.imageBytes, let new = imageBytes else {
      throw FirmwareFileError("a delta is made from two images or bundles, not from deltas")
    }
    // The digest does not cover the TLVs, so those on the device may be others, such as with another signature.
    var encoder = DeltaEncoder(base: Array(old[..<(base.image.headerSize + base.image.codeSize)]), target: new)
    return try FirmwareFile(DeltaHeader.encode(base: base.image.release, target: image, new) + encoder.instructions())
  }

  /// The image that this delta makes out of `base`, as a device does it.
  public func applied(to base: FirmwareFile) throws(FirmwareFileError) -> FirmwareFile {
    guard format == .delta, let old = base.imageBytes else {
      throw FirmwareFileError("a delta is applied to an image or a bundle")
    }
    var (decoder, input, output) = (ImageDecoder(), bytes[...], [UInt8]())
    do { try decoder.decode(&input, into: &output, limit: .max, base: base.image) { Array(old[$0]) } } catch {
      throw FirmwareFileError(error)
    }
    guard decoder.isComplete else { throw FirmwareFileError("the delta is truncated") }
    let result = try FirmwareFile(output)
    guard result.image == image else { throw FirmwareFileError("the delta does not produce the image that it names") }
    return result
  }
}

/// Finds the instructions of a delta. Recompiled code mostly stays in order and differs in addresses, so it keeps its
/// place in the base across short differences, and moves only for a match that is clearly better.
private struct DeltaEncoder {
  /// The bytes by which positions of the base are found.
  private static let window = 8
  private static let candidatesMax = 32
  /// A shorter copy costs more than it saves.
  private static let copyMin = 3
  /// By how many bytes a match elsewhere must be better: moving there and back takes about 6.
  private static let advantageMin = 8

  private let base: [UInt8]
  private let target: [UInt8]
  /// The first position in the base for each hash, and for each position the next with the same hash; -1 for none.
  private var first: [Int32]
  private var next: [Int32]
  private var output: [UInt8] = []

  init(base: [UInt8], target: [UInt8]) {
    self.base = base
    self.target = target
    first = [Int32](repeating: -1, count: 2 * base.count + 1)
    next = [Int32](repeating: -1, count: base.count)
    for position in stride(from: base.count - Self.window, through: 0, by: -1) {
      let slot = hash(base, at: position)
      next[position] = first[slot]
      first[slot] = Int32(position)
    }
  }

  mutating func instructions() -> [UInt8] {
    // The target before `done` has been encoded; `cursor` is the place in the base that corresponds to `position`.
    var (done, position, cursor) = (0, 0, 0)
    while position < target.count {
      var (start, length) = (cursor, matchLength(cursor, position))
      if length < Self.advantageMin, let better = betterMatch(for: position, than: cursor) { (start, length) = better }
      guard length >= Self.copyMin else {
        position += 1
        cursor += 1
        continue
      }
      replace(done..<position)
      put(start > cursor ? .forward : .back, abs(start - cursor))
      put(.copy, length)
      position += length
      (done, cursor) = (position, start + length)
    }
    replace(done..<position)
    return output
  }

  private func betterMatch(for position: Int, than cursor: Int) -> (start: Int, length: Int)? {
    guard position + Self.window <= target.count else { return nil }
    var best = (start: 0, length: 0)
    var candidate = Int(first[hash(target, at: position)])
    var tried = 0
    while candidate >= 0, tried < Self.candidatesMax {
      let length = matchLength(candidate, position)
      if length > best.length || length == best.length && abs(candidate - cursor) < abs(best.start - cursor) {
        best = (candidate, length)
      }
      candidate = Int(next[candidate])
      tried += 1
    }
    guard best.length >= Self.window else { return nil }
    // Looking no further keeps the time linear; so long a match is worth the move anyway.
    guard best.length < 256 else { return best }
    let here = (0..<best.length).count { cursor + $0 < base.count && base[cursor + $0] == target[position + $0] }
    return best.length - here >= Self.advantageMin ? best : nil
  }

  private func matchLength(_ start: Int, _ position: Int) -> Int {
    let limit = min(base.count - start, target.count - position)
    var length = 0
    while length < limit, base[start + length] == target[position + length] { length += 1 }
    return length
  }

  private func hash(_ bytes: [UInt8], at position: Int) -> Int {
    let word = bytes.withUnsafeBytes { $0.loadUnaligned(fromByteOffset: position, as: UInt64.self) }
    return Int((word &* 0x9E37_79B9_7F4A_7C15) >> 32) % first.count
  }

  private mutating func replace(_ range: Range<Int>) {
    put(.replace, range.count)
    output += target[range]
  }

  private mutating func put(_ instruction: DeltaHeader.Instruction, _ count: Int) {
    guard count > 0 else { return }
    var word = count << 2 | Int(instruction.rawValue)
    while word >= 0x80 {
      output.append(UInt8(word & 0x7F) | 0x80)
      word >>= 7
    }
    output.append(UInt8(word))
  }
}
