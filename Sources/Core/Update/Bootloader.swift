import Flash

/// Everything that a bootloader decides and writes. Power may be lost at any point, also while it recovers from that.
public struct Bootloader {
  private let slots: Slots
  private let store: BootRecordStore

  /// Completes, makes or reverts a swap, and checks the image in the primary slot.
  ///
  /// - Returns: the image to start, whose code is at `layout.primary.offset + headerSize`; `nil` if neither slot has one
  ///   that may run.
  public static func run(
    _ flash: any Flash, _ layout: FlashLayout, verify: @escaping SignatureCheck
  ) throws(FlashError) -> FirmwareImage? {
    let loader = Bootloader(slots: Slots(flash, layout, verify: verify), store: try BootRecordStore(flash, layout))
    try loader.completeSwap()
    try loader.followRequest()
    if let image = try loader.imageToStart() { return image }
    // A revert has been decided, if there is anything to revert to.
    guard loader.store.record.swap != nil else { return nil }
    try loader.completeSwap()
    return try loader.imageToStart()
  }

  /// Writes keys and first image, as a factory does. It resets the boot record, and leaves settings and files.
  ///
  /// The image is trusted by its digest, so it need not be signed.
  ///
  /// - Parameter keys: Ed25519, 32 bytes each; at most ``Slots/keysMax``.
  public static func install(
    _ bytes: [UInt8], keys: [[UInt8]], _ flash: any Flash, _ layout: FlashLayout
  ) throws(FirmwareError) {
    let image = try FirmwareImage(capacity: bytes.count) { Array(bytes[$0]) }
    guard image.size <= layout.imageBytesMax else { throw .tooLarge }
    guard keys.count <= Slots.keysMax, keys.allSatisfy({ $0.count == 32 }) else { throw .unsupported }
    do {
      for region in [layout.keys, layout.record, layout.primary, layout.secondary] { try flash.erase(region) }
      for (index, key) in keys.enumerated() { try flash.write(padding: key, at: layout.keys.offset + 32 * index) }
      try flash.write(padding: image.release.digest, at: layout.keys.end - 32)
      try flash.write(padding: Array(bytes[..<image.size]), at: layout.primary.offset)
    } catch {
      throw .flash
    }
  }

  private var layout: FlashLayout { slots.layout }

  private func completeSwap() throws(FlashError) {
    guard let swap = store.record.swap else { return }
    if !swap.hasBegun {
      try slots.prepareSwap(swap.kind, blocks: swap.blocks)
      try store.change { $0.swap?.hasBegun = true }
    }
    try slots.swap(blocks: swap.blocks)
    try store.change { $0.swap = nil }
  }

  private func followRequest() throws(FlashError) {
    guard let kind = try slots.requestedSwap() else { return }
    guard let image = try verified(layout.secondary) else {
      try store.change { $0.update.dropTrial(.damaged) }
      return try slots.eraseTrailer(of: layout.secondary)
    }
    try decideSwap(kind, for: image) { if kind == .test { $0.stage(image.release, starts: 1) } }
    try completeSwap()
  }

  /// - Returns: `nil` if the image in the primary slot must not start; a revert has then been decided, if possible.
  private func imageToStart() throws(FlashError) -> FirmwareImage? {
    let isUnconfirmed = try slots.isUnconfirmed()
    guard let image = try verified(layout.primary) else {
      guard let other = try verified(layout.secondary) else { return nil }
      try decideSwap(.revert, for: other) { update in
        guard let damaged = isUnconfirmed ? update.trial?.release : update.current.release else { return }
        _ = update.nextStart(insteadOf: damaged, .damaged)
      }
      return nil
    }
    if isUnconfirmed {
      var update = store.record.update
      if update.trial?.release == image.release, update.nextStart() == .release(image.release), update.trial != nil {
        try store.change { $0.update = update }
        return image
      }
      if let other = try verified(layout.secondary) {
        try decideSwap(.revert, for: other) { $0 = update }
        return nil
      }
      // With nothing to return to, this image is better than none.
      try slots.set(.imageOK, layout.primary)
    }
    try store.change { $0.settle(on: image.release) }
    return image
  }

  private func decideSwap(
    _ kind: SwapKind, for image: FirmwareImage, _ note: (inout UpdateRecord<FirmwareRelease>) -> Void
  ) throws(FlashError) {
    let running = try unlessInvalid { () throws(FirmwareError) in try slots.image(in: layout.primary) }
    let blocks = (max(image.size, running?.size ?? 0) + layout.blockSize - 1) / layout.blockSize
    try store.change { record in
      note(&record.update)
      record.swap = BootRecord.Swap(kind: kind, blocks: blocks)
      record.download = []
    }
  }

  private func verified(_ slot: FlashRegion) throws(FlashError) -> FirmwareImage? {
    try unlessInvalid { () throws(FirmwareError) in
      try slots.verifiedImage(in: slot, floor: store.record.securityCounter)
    }
  }

  /// An image that cannot be read is not thereby invalid.
  private func unlessInvalid(_ body: () throws(FirmwareError) -> FirmwareImage) throws(FlashError) -> FirmwareImage? {
    do { return try body() } catch {
      if error == .flash { throw .failed }
      return nil
    }
  }
}
