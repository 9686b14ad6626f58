import Flash

/// Takes an image, in order. An error ends the upload.
public protocol ImageReceiver: AnyObject {
  /// The bytes of the current upload that have arrived, and their total.
  var progress: (received: Int, size: Int)? { get }
  /// Whether it has yet to work off what it has received.
  var hasWork: Bool { get }
  /// - Returns: how many of the bytes it has from before.
  func begin(size: Int, source: [UInt8]) throws(FirmwareError) -> Int
  func write(_ bytes: [UInt8]) throws(FirmwareError)
  func finish() throws(FirmwareError) -> FirmwareRelease
}

/// Writes an image straight into the primary slot, for a bootloader that has nothing to start or is told to wait. Keys
/// and security counter apply as always.
public final class Recovery: ImageReceiver {
  public let slots: Slots
  private var download: Download?

  public init(_ slots: Slots) { self.slots = slots }

  public var progress: (received: Int, size: Int)? { download.map { ($0.received, $0.size) } }
  public var hasWork: Bool { false }

  public func begin(size: Int, source: [UInt8]) throws(FirmwareError) -> Int {
    guard size > 0 else { throw .wrongLength }
    guard size <= slots.layout.primary.size + FirmwareBundle.headerSize else { throw .tooLarge }
    download = Download(source: source, size: size)
    return 0
  }

  public func write(_ bytes: [UInt8]) throws(FirmwareError) {
    guard var current = download.take() else { throw .notReceiving }
    try current.take(bytes)
    while try current.fillSector(slots, base: nil) { try writeSector(of: &current) }
    download = current
  }

  public func finish() throws(FirmwareError) -> FirmwareRelease {
    guard var current = download.take() else { throw .notReceiving }
    try current.checkComplete()
    if !current.sector.isEmpty { try writeSector(of: &current) }
    let floor: UInt32
    do { floor = try BootRecordStore(slots.flash, slots.layout).record.securityCounter } catch { throw .flash }
    return try slots.verifiedImage(in: slots.layout.primary, floor: floor).release
  }

  private func writeSector(of download: inout Download) throws(FirmwareError) {
    if download.written == 0 {
      _ = try FirmwareImage.Header(download.sector, capacity: slots.layout.imageBytesMax)
      do {
        try slots.eraseTrailer(of: slots.layout.secondary)
        try slots.flash.erase(sectorAt: slots.layout.primary.offset)
        try BootRecordStore(slots.flash, slots.layout).change { ($0.swap, $0.update.trial) = (nil, nil) }
        try slots.eraseTrailer(of: slots.layout.primary)
      } catch {
        throw .flash
      }
    }
    try download.writeSector(slots, to: slots.layout.primary)
  }
}
