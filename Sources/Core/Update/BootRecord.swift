import Bytes
import Flash

/// What bootloader and firmware remember besides the trailers.
struct BootRecord: Equatable {
  /// A swap that has been decided. It is noted here because erasing a trailer is not atomic: one that was cut short
  /// could ask for anything.
  struct Swap: Equatable {
    var kind: SwapKind
    var blocks: Int
    /// Whether the trailers have been prepared for it.
    var hasBegun = false
  }

  var update = UpdateRecord<FirmwareRelease>()
  /// The highest security counter of any image that was confirmed.
  var securityCounter: UInt32 = 0
  var swap: Swap?
  /// Whether the next trial waits for somebody to confirm it.
  var confirmsManually = false
  /// Where an unfinished download can continue; empty if there is none.
  var download: [UInt8] = []

  /// Takes note that an image is confirmed in the primary slot. The trailer is written first, so the record may lag.
  mutating func settle(on release: FirmwareRelease) {
    securityCounter = max(securityCounter, release.securityCounter)
    if update.trial?.release == release {
      update.confirmTrial()
    } else if update.current != .release(release), update.previous == .release(release) {
      update.goBack(to: .release(release), .manually)
    } else if update.current != .release(release) {
      update.stage(release, starts: 0)
      update.confirmTrial()
    }
  }
}

extension BootRecord {
  var encoded: [UInt8] {
    var writer = ByteWriter()
    func put(_ release: FirmwareRelease?) {
      writer.put(release != nil)
      guard let release else { return }
      writer.put(raw: release.digest + release.version.bytes)
      writer.put(release.securityCounter)
    }
    writer.put(securityCounter)
    writer.put(swap?.kind.rawValue ?? 0)
    writer.put(UInt16(swap?.blocks ?? 0))
    writer.put(swap?.hasBegun ?? false)
    put(update.current.release)
    put(update.previous?.release)
    put(update.trial?.release)
    writer.put(UInt8(update.trial?.startsLeft ?? 0))
    if case .rolledBack(let release, let reason)? = update.outcome {
      put(release)
      writer.put(reason.rawValue)
    } else {
      put(nil)
      writer.put(UInt8(0))
    }
    writer.put(confirmsManually)
    writer.put16(download)
    return writer.bytes
  }

  /// Bytes after the known fields are ignored, since the bootloader stays while the firmware moves on.
  init?(encoded bytes: [UInt8]) {
    var reader = SteadyReader(bytes)
    func release() -> FirmwareRelease? {
      guard reader.flag() else { return nil }
      let bytes = reader.take(40)
      guard !reader.isBroken else { return nil }
      return FirmwareRelease(
        digest: Array(bytes[..<32]), version: FirmwareVersion(bytes, at: 32), securityCounter: reader.u32())
    }
    securityCounter = reader.u32()
    let (kind, blocks, hasBegun) = (SwapKind(rawValue: reader.u8()), Int(reader.u16()), reader.flag())
    if let kind { swap = Swap(kind: kind, blocks: blocks, hasBegun: hasBegun) }
    if let current = release() { update.current = .release(current) }
    if let previous = release() { update.previous = .release(previous) }
    let (trial, starts) = (release(), Int(reader.u8()))
    if let trial { update.stage(trial, starts: starts) }
    let (rejected, reason) = (release(), RollbackReason(rawValue: reader.u8()))
    if let rejected { update.outcome = .rolledBack(rejected, reason: reason ?? .notConfirmed) }
    confirmsManually = reader.flag()
    let count = Int(reader.u16())
    download = reader.take(count)
    guard !reader.isBroken else { return nil }
  }
}

/// The boot record in its sectors.
final class BootRecordStore {
  private(set) var record: BootRecord
  private let files: FlashFiles
  private static var name: [UInt8] { [0x62] }

  init(_ flash: any Flash, _ layout: FlashLayout) throws(FlashError) {
    do throws(StorageError) {
      files = try FlashStorage(flash, layout.record).files
      let bytes = files.size(of: Self.name) == nil ? [] : try files.read(Self.name)
      record = BootRecord(encoded: bytes) ?? BootRecord()
    } catch {
      throw .failed
    }
    if let swap = record.swap, swap.blocks > layout.imageBytesMax / layout.blockSize { record.swap = nil }
  }

  /// Writes the record if `body` changes it.
  func change(_ body: (inout BootRecord) -> Void) throws(FlashError) {
    var next = record
    body(&next)
    let bytes = next.encoded
    if bytes != record.encoded {
      do { try files.write(Self.name, bytes) } catch { throw .failed }
    }
    record = next
  }
}
