/// Settings and files in one region of flash. After a power cut, each change has been made completely or not at all.
public final class FlashStorage {
  public static var nameBytesMax: Int { 127 }

  public let settings: FlashSettings
  /// Like settings, for what must never be shown, such as the device's key.
  public let secrets: FlashSettings
  public let files: FlashFiles

  /// Reads what is there and writes nothing. A region that is erased or holds something else is an empty store.
  ///
  /// - Parameter region: at least two sectors.
  public init(_ flash: any Flash, _ region: FlashRegion) throws(StorageError) {
    let store: BlobStore
    do { store = try BlobStore(flash, region) } catch { throw .flash(error) }
    let tables = FlashFiles(store, space: 0, reserve: 0)
    settings = try FlashSettings(tables, name: [1])
    secrets = try FlashSettings(tables, name: [2])
    // Settings can still be changed when files have taken all that they can.
    files = FlashFiles(store, space: 1, reserve: min(store.capacity / 8, 2 * FlashSettings.bytesMax))
  }
}

/// Values by name. All are kept in memory, and written together.
public final class FlashSettings {
  public struct Setting: Sendable, Equatable {
    public var name: [UInt8]
    public var value: [UInt8]
  }

  /// For all names and values, and 3 bytes for each.
  public static var bytesMax: Int { 16_384 }

  /// Sorted by name.
  public private(set) var all: [Setting] = []
  private let files: FlashFiles
  private let name: [UInt8]

  init(_ files: FlashFiles, name: [UInt8]) throws(StorageError) {
    self.files = files
    self.name = name
    guard files.size(of: name) != nil else { return }
    let bytes = try files.read(name)
    var offset = 0
    while offset + 3 <= bytes.count {
      let middle = offset + 3 + Int(bytes[offset])
      let end = middle + Int(bytes.little(2, at: offset + 1))
      guard end <= bytes.count else { break }
      all.append(Setting(name: Array(bytes[offset + 3..<middle]), value: Array(bytes[middle..<end])))
      offset = end
    }
  }

  public subscript(name: [UInt8]) -> [UInt8]? { all.first { $0.name == name }?.value }

  /// - Parameter value: `nil` removes it.
  public func set(_ name: [UInt8], _ value: [UInt8]?) throws(StorageError) { try change([(name, value)]) }

  /// Makes all changes or none. A value of `nil` removes a setting.
  public func change(_ changes: [(name: [UInt8], value: [UInt8]?)]) throws(StorageError) {
    var next = all
    for (name, value) in changes {
      guard (1...FlashStorage.nameBytesMax).contains(name.count) else { throw .invalidName }
      next.removeAll { $0.name == name }
      guard let value else { continue }
      let position = next.firstIndex { name.lexicographicallyPrecedes($0.name) }
      next.insert(Setting(name: name, value: value), at: position ?? next.count)
    }
    guard next != all else { return }
    var bytes: [UInt8] = []
    for setting in next {
      guard bytes.count + 3 + setting.name.count + setting.value.count <= Self.bytesMax else { throw .noSpace }
      bytes.append(UInt8(setting.name.count))
      bytes.append(little: UInt32(setting.value.count), 2)
      bytes += setting.name
      bytes += setting.value
    }
    try files.write(name, bytes)
    all = next
  }
}
