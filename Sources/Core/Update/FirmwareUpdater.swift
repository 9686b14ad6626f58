import Flash

/// Updates the firmware that is running. ``UpdateCore`` makes the decisions; this class carries them out on flash. It
/// resets nothing.
public final class FirmwareUpdater: ImageReceiver {
  public typealias Core = UpdateCore<FirmwareRelease>

  /// After so many sectors, a download notes where it can continue.
  private static var checkpointSectors: Int { 4 }
  /// The most that one call writes. A few bytes of a delta can stand for a whole image.
  private static var sliceSectors: Int { 8 }

  public let slots: Slots
  public let running: FirmwareImage
  /// Whether received bytes wait for ``work()``.
  public private(set) var hasWork = false
  private let store: BootRecordStore
  private var core: Core
  private var download: Download?

  /// For the image that ``Bootloader`` has started.
  public init(_ flash: any Flash, _ layout: FlashLayout, verify: @escaping SignatureCheck) throws(FirmwareError) {
    slots = Slots(flash, layout, verify: verify)
    running = try slots.image(in: layout.primary)
    do {
      store = try BootRecordStore(flash, layout)
      let release = running.release
      if try !slots.isUnconfirmed() { try store.change { $0.settle(on: release) } }
    } catch {
      throw .flash
    }
    core = Core(store.record.update, running: .release(running.release), floor: store.record.securityCounter)
  }

  // MARK: State

  /// A download that has failed leaves the state as it was.
  public var state: Core.State {
    if case .failed = core.state { Core.resting(core.record, core.running) } else { core.state }
  }

  public var isOnTrial: Bool { core.isOnTrial }
  /// Whether the running image has been rolled back, and only waits for the reset.
  public var isLeaving: Bool { !isOnTrial && core.record.current != core.running }
  public var confirmsManually: Bool { store.record.confirmsManually }
  /// No image with a lower one is accepted.
  public var securityCounter: UInt32 { store.record.securityCounter }
  /// The bytes of the current download that have arrived, and their total.
  public var progress: (received: Int, size: Int)? { download.map { ($0.received, $0.size) } }

  /// The image to which a rollback returns.
  public var previous: FirmwareRelease? {
    guard let release = (isOnTrial ? core.record.current : core.record.previous)?.release else { return nil }
    return release.securityCounter >= securityCounter && secondary == release ? release : nil
  }

  /// The image that was rolled back last, unless another has been confirmed since.
  public var rejected: (release: FirmwareRelease, reason: RollbackReason)? {
    if case .rolledBack(let release, let reason)? = core.record.outcome { (release, reason) } else { nil }
  }

  /// What the secondary slot says that it holds; `nil` while it is being overwritten.
  public var secondary: FirmwareRelease? {
    guard store.record.download.isEmpty, download?.written ?? 0 == 0 else { return nil }
    return (try? slots.image(in: slots.layout.secondary))?.release
  }

  // MARK: Downloads

  /// Begins a download, in place of any other.
  ///
  /// - Parameter source: the SHA-256 of the bytes. Something shorter only identifies them; without it nothing is resumed.
  /// - Returns: how many of the bytes are there from before, also from before a reset.
  public func begin(size: Int, source: [UInt8]) throws(FirmwareError) -> Int {
    func isSame(_ other: Download) -> Bool { !source.isEmpty && other.source == source && other.size == size }
    if let download, isSame(download) { return download.received }
    // The secondary slot holds the image that is to run next.
    guard !isLeaving else { throw .busy }
    guard size > 0, source.count <= 32 else { throw .wrongLength }
    guard size <= slots.layout.secondary.size + FirmwareBundle.headerSize else { throw .tooLarge }
    guard try !slots.keys().isEmpty else { throw .noKeys }
    suspend()
    try send(.apply(source))
    if let saved = Download(checkpoint: store.record.download), isSame(saved),
      saved.written % slots.layout.blockSize == 0
    {
      download = saved
      return saved.received
    }
    download = Download(source: source, size: size)
    return 0
  }

  /// Takes the next bytes. To bound memory, callers wait while ``hasWork``. An error ends the download.
  public func write(_ bytes: [UInt8]) throws(FirmwareError) {
    try continueDownload { (download) throws(FirmwareError) in
      try download.take(bytes)
      try writeSlice(of: &download)
    }
  }

  public func work() throws(FirmwareError) { try write([]) }

  /// Verifies the image, which is then ready for ``requestSwap(permanent:confirmsManually:)``.
  @discardableResult public func finish() throws(FirmwareError) -> FirmwareRelease {
    while hasWork { try work() }
    var release = running.release
    try continueDownload { (download) throws(FirmwareError) in
      try download.checkComplete()
      if !download.sector.isEmpty || download.written == 0 { try writeSector(of: &download) }
      try send(.downloaded)
      // The core applies the security counter.
      release = try slots.verifiedImage(in: slots.layout.secondary, floor: 0).release
      try send(.validated(release))
    }
    download = nil
    return release
  }

  /// Ends the download and keeps its checkpoint.
  public func suspend() {
    (download, hasWork) = (nil, false)
    _ = core.step(.failed(.notReceiving))
  }

  /// Empties the secondary slot of a download, or of a new or previous image.
  public func discard() throws(FirmwareError) {
    guard !isLeaving else { throw .busy }
    suspend()
    try send(.apply([]))
    defer { suspend() }
    try vacateSecondary()
    do { try slots.flash.erase(sectorAt: slots.layout.secondary.offset) } catch { throw .flash }
  }

  private func continueDownload(_ body: (inout Download) throws(FirmwareError) -> Void) throws(FirmwareError) {
    guard var current = download.take() else { throw .notReceiving }
    do {
      try body(&current)
      download = current
    } catch {
      suspend()
      // Bytes that were refused would be refused again. What the slot has of them must not look like an image.
      if error != .flash, current.written > 0 { try? discard() }
      throw error
    }
  }

  private func writeSlice(of download: inout Download) throws(FirmwareError) {
    for _ in 0..<Self.sliceSectors {
      hasWork = try download.fillSector(slots, base: running)
      guard hasWork else { break }
      try writeSector(of: &download)
      guard isCheckpoint(download.written) else { continue }
      let checkpoint = download.checkpoint
      try change { $0.download = checkpoint }
    }
    _ = core.step(.received(percent: Int(Int64(download.received) * 100 / Int64(download.size))))
  }

  /// The first one marks the slot as being overwritten. A download can only continue where a block is erased.
  private func isCheckpoint(_ written: Int) -> Bool {
    let layout = slots.layout
    guard layout.blockSize > layout.sectorSize else { return written / layout.sectorSize % Self.checkpointSectors == 1 }
    return written == layout.sectorSize || written % layout.blockSize == 0
  }

  private func writeSector(of download: inout Download) throws(FirmwareError) {
    if download.written == 0 {
      // The previous image is not given up for something that cannot be one.
      _ = try FirmwareImage.Header(download.sector, capacity: slots.layout.imageBytesMax)
      try vacateSecondary()
    }
    try download.writeSector(slots, to: slots.layout.secondary)
  }

  private func vacateSecondary() throws(FirmwareError) {
    do { try slots.eraseTrailer(of: slots.layout.secondary) } catch { throw .flash }
    _ = core.step(.overwriting)
    let update = core.record
    try change { ($0.update, $0.download) = (update, []) }
  }

  // MARK: Trials

  /// Has the bootloader swap in the image of the secondary slot at the next reset.
  ///
  /// - Parameters:
  ///   - permanent: without a trial.
  ///   - confirmsManually: kept for the image that is then on trial.
  public func requestSwap(permanent: Bool, confirmsManually: Bool) throws(FirmwareError) {
    guard !isOnTrial else { throw .onTrial }
    guard !isLeaving, download?.written ?? 0 == 0 else { throw .busy }
    guard secondary != nil else { throw .nothingReady }
    // A ready image was verified when it arrived, and the bootloader will do so again.
    if core.record.trial == nil { _ = try slots.verifiedImage(in: slots.layout.secondary, floor: securityCounter) }
    suspend()
    try change { $0.confirmsManually = confirmsManually }
    do { try slots.requestSwap(permanent: permanent) } catch { throw .flash }
  }

  /// Keeps the running image, and raises the security counter to its own. Does nothing if it is confirmed.
  public func confirm() throws(FirmwareError) {
    guard isOnTrial || isLeaving else { return }
    if isOnTrial {
      do { try slots.set(.imageOK, slots.layout.primary) } catch { throw .flash }
    }
    try send(.confirm)
    core = Core(core.record, running: core.running, floor: securityCounter)
  }

  /// Gives up the image that is ready, or else the running one; see ``isLeaving``.
  public func rollBack(_ reason: RollbackReason) throws(FirmwareError) {
    guard !isLeaving else { return }
    let isReady = !isOnTrial && core.record.trial != nil
    if !isReady {
      guard let release = (isOnTrial ? core.record.current : core.record.previous)?.release, secondary == release else {
        throw .noPreviousImage
      }
      _ = try slots.verifiedImage(in: slots.layout.secondary, floor: securityCounter)
    }
    suspend()
    do {
      // An image on trial needs no request: the bootloader reverts it unless the record grants it a start.
      if isReady {
        try slots.eraseTrailer(of: slots.layout.secondary)
      } else if !isOnTrial {
        try slots.requestSwap(permanent: true)
      }
    } catch {
      throw .flash
    }
    try send(.giveUp(reason))
  }

  // MARK: Effects

  private func send(_ event: Core.Event) throws(FirmwareError) {
    for effect in core.step(event) {
      switch effect {
      case .install: try send(.installed)
      case .store(let update):
        do {
          try change { record in
            record.update = update
            if update.trial != nil { record.download = [] }
            if update.current == core.running { record.settle(on: running.release) }
          }
        } catch {
          return try send(.notStored(error))
        }
        try send(.stored)
      case .discardDownload: try change { $0.download = [] }
      case .refuse(let problem): throw problem
      // Bytes are pushed to a device, and there is no place but the secondary slot.
      case .download, .validate, .keepReleases, .done: break
      }
    }
  }

  private func change(_ body: (inout BootRecord) -> Void) throws(FirmwareError) {
    do { try store.change(body) } catch { throw .flash }
  }
}
