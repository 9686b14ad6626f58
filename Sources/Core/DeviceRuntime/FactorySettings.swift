import Bytes
import DataItems
import Flash

/// A random seed and initial settings that are flashed with the bootloader, in the sector of its keys.
///
/// This lets a single file turn a blank board into a device, wherever the board keeps its settings.
public struct FactorySettings {
  /// The offset in the sector at which the data starts, after the keys.
  private static var offset: Int { 512 }
  public static var bytesMax: Int { 2048 }

  public var seed: [UInt8]
  public var settings: [DataItem.Member] = []

  public init(seed: [UInt8]) { self.seed = seed }

  /// Reads the factory settings from flash. Returns `nil` if there are none.
  public init?(_ flash: any Flash, _ layout: FlashLayout) {
    guard layout.keys.size > 0 else { return nil }
    var reader = ByteReader((try? flash.read(Self.bytesMax, at: layout.keys.offset + Self.offset)) ?? [])
    guard let seed = try? reader.bytes16() else { return nil }
    self.seed = seed
    // The loop ends at the erased bytes after the settings, which read as a length that is too large.
    while let name = try? reader.bytes16(), let value = try? reader.bytes16() {
      settings.append(DataItem.Member(name, .text(value)))
    }
  }

  /// Writes the seed and the settings into the sector of the keys, without erasing it first.
  public func write(to flash: any Flash, _ layout: FlashLayout) throws(FlashError) {
    var writer = ByteWriter()
    writer.put16(seed)
    for setting in settings {
      writer.put16(setting.name)
      writer.put16(setting.value.text ?? [])
    }
    guard writer.bytes.count <= Self.bytesMax else { throw .outOfRange }
    try flash.write(padding: writer.bytes, at: layout.keys.offset + Self.offset)
  }

  /// Applies the settings unless an earlier start has applied them, because they may have been changed since.
  ///
  /// - Parameter addSeed: Stores the seed, and returns whether it is in flash.
  public func apply(to device: Device, addSeed: ([UInt8]) -> Bool) {
    let name = [UInt8].text("sys.factory")
    let digest = SHA256.digest(seed)
    guard device.kept(name) != digest, addSeed(seed), case .done = device.configure(settings) else { return }
    _ = device.keep(name, digest)
  }
}
