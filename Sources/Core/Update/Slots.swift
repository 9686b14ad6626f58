import Flash

extension FlashLayout {
  /// MCUboot's trailer: three status units for each block, four flags and the magic.
  var trailerBytes: Int { primary.size / blockSize * 24 + 48 }
  private var trailerSize: Int { (trailerBytes + sectorSize - 1) / sectorSize * sectorSize }

  /// The size of the largest image: a slot without its trailer and the block for moving.
  public var imageBytesMax: Int { primary.size - trailerSize - blockSize }

  func trailer(of slot: FlashRegion) -> FlashRegion { FlashRegion(offset: slot.end - trailerSize, size: trailerSize) }
}

/// The numbers are MCUboot's.
public enum SwapKind: UInt8, Sendable {
  /// The new image is reverted unless it confirms itself.
  case test = 2
  case permanent, revert
}

/// The two slots of a flash: their images, their trailers, and who may sign for them.
public struct Slots {
  /// The fields of a trailer, by their distance from the end of the slot.
  enum Field: Int { case magic = 16, imageOK = 24, copyDone = 32, swapInfo = 40, swapSize = 48 }

  public static var keysMax: Int { 8 }
  private static var magic: [UInt8] {
    [0x77, 0xC2, 0x95, 0xF3, 0x60, 0xD2, 0xEF, 0x7F, 0x35, 0x52, 0x50, 0x0F, 0x2C, 0xB6, 0x79, 0x80]
  }

  public let flash: any Flash
  public let layout: FlashLayout
  private let verify: SignatureCheck

  public init(_ flash: any Flash, _ layout: FlashLayout, verify: @escaping SignatureCheck) {
    self.flash = flash
    self.layout = layout
    self.verify = verify
  }

  // MARK: Images

  /// What the image in a slot says of itself, unchecked.
  public func image(in slot: FlashRegion) throws(FirmwareError) -> FirmwareImage {
    try FirmwareImage(capacity: layout.imageBytesMax) { (range) throws(FirmwareError) in try read(range, of: slot) }
  }

  /// The image in a slot, if it is intact, trusted, for this board and not below `floor`.
  func verifiedImage(in slot: FlashRegion, floor: UInt32) throws(FirmwareError) -> FirmwareImage {
    let image = try image(in: slot)
    try image.checkDigest { (range) throws(FirmwareError) in try read(range, of: slot) }
    if try read(layout.keys.size - 32..<layout.keys.size, of: layout.keys) != image.release.digest {
      let keys = try keys()
      // Without keys, only somebody with access to the board can have put an image into the primary slot.
      if keys.isEmpty {
        guard slot == layout.primary else { throw .noKeys }
      } else {
        guard image.isSigned(byOneOf: keys, verify) else { throw .notTrusted }
      }
    }
    guard layout.board.isEmpty || (image.board.isEmpty ? layout.acceptsUnnamedImages : image.board == layout.board)
    else {
      throw .wrongBoard
    }
    if let problem = image.release.problem(below: floor) { throw problem }
    return image
  }

  public func keys() throws(FirmwareError) -> [[UInt8]] {
    var keys: [[UInt8]] = []
    while keys.count < Self.keysMax {
      let key = try read(32 * keys.count..<32 * keys.count + 32, of: layout.keys)
      if key.isErased { break }
      keys.append(key)
    }
    return keys
  }

  func read(_ range: Range<Int>, of region: FlashRegion) throws(FirmwareError) -> [UInt8] {
    do { return try flash.read(range.count, at: region.offset + range.lowerBound) } catch { throw .flash }
  }

  // MARK: Trailers

  /// The swap that the secondary slot asks for.
  public func requestedSwap() throws(FlashError) -> SwapKind? {
    guard try hasMagic(layout.secondary) else { return nil }
    return try isSet(.imageOK, layout.secondary) ? .permanent : .test
  }

  /// Whether the primary slot was swapped in for a test, and has not been confirmed.
  func isUnconfirmed() throws(FlashError) -> Bool {
    guard try hasMagic(layout.primary), try isSet(.copyDone, layout.primary) else { return false }
    return try !isSet(.imageOK, layout.primary)
  }

  func requestSwap(permanent: Bool) throws(FlashError) {
    try eraseTrailer(of: layout.secondary)
    if permanent { try set(.imageOK, layout.secondary) }
    try set(.magic, layout.secondary)
  }

  func eraseTrailer(of slot: FlashRegion) throws(FlashError) { try flash.erase(layout.trailer(of: slot)) }

  /// A flag counts as set as soon as any bit of it is: it is only written when it is true, and cannot be written twice.
  private func isSet(_ field: Field, _ slot: FlashRegion) throws(FlashError) -> Bool {
    try !flash.read(8, at: slot.end - field.rawValue).isErased
  }

  func set(_ field: Field, _ slot: FlashRegion, to value: [UInt8] = [1]) throws(FlashError) {
    guard try !isSet(field, slot) else { return }
    try flash.write(padding: field == .magic ? Self.magic : value, at: slot.end - field.rawValue)
  }

  private func hasMagic(_ slot: FlashRegion) throws(FlashError) -> Bool {
    try flash.read(16, at: slot.end - Field.magic.rawValue) == Self.magic
  }

  // MARK: Swapping

  /// Removes the request, and gives the primary slot the trailer of a swap that has made no step.
  func prepareSwap(_ kind: SwapKind, blocks: Int) throws(FlashError) {
    try eraseTrailer(of: layout.secondary)
    try eraseTrailer(of: layout.primary)
    var size: [UInt8] = []
    size.append(little: UInt32(blocks * layout.blockSize))
    try set(.swapSize, layout.primary, to: size)
    try set(.swapInfo, layout.primary, to: [kind.rawValue])
    if kind != .test { try set(.imageOK, layout.primary) }
    try set(.magic, layout.primary)
  }

  /// Makes the remaining steps of MCUboot's "swap using move": the primary image moves up by one block, and then the
  /// two change places block by block. A step leaves its source intact, so it can be repeated until it is marked.
  func swap(blocks: Int) throws(FlashError) {
    let (primary, secondary, size) = (layout.primary.offset, layout.secondary.offset, layout.blockSize)
    for step in 0..<3 * blocks {
      let mark = layout.primary.end - layout.trailerBytes + 8 * step
      guard try flash.read(8, at: mark).isErased else { continue }
      let offset = (step < blocks ? blocks - 1 - step : (step - blocks) / 2) * size
      if step < blocks {
        try copyBlock(primary + offset, to: primary + offset + size)
      } else if (step - blocks) % 2 == 0 {
        try copyBlock(secondary + offset, to: primary + offset)
      } else {
        try copyBlock(primary + offset + size, to: secondary + offset)
      }
      try flash.write(padding: [1], at: mark)
    }
    try set(.copyDone, layout.primary)
  }

  private func copyBlock(_ source: Int, to target: Int) throws(FlashError) {
    try flash.erase(sectorAt: target)
    for offset in stride(from: 0, to: layout.blockSize, by: 1024) {
      let bytes = try flash.read(1024, at: source + offset)
      if !bytes.isErased { try flash.write(padding: bytes, at: target + offset) }
    }
  }
}
