import DataItems
import DeviceRuntime
import Flash

/// The folder of an app in the device's flash, where a folder is an empty file whose name ends with a slash.
///
/// Flash files can only be replaced whole. So consecutive writes to one file are collected, and merged with the old
/// content when the file is closed or something else is done. After a power cut a file is as one such merge left it.
struct AppFiles {
  /// What each file and folder costs besides its content.
  static var entryBytes: Int { 512 }
  static var entriesMax: Int { 48 }
  static var openMax: Int { 8 }
  static var pendingBytesMax: Int { 8192 }

  struct Access {
    var reads = false
    var writes = false
    var appends = false
    var creates = false
    var truncates = false
    /// Handles of `storage_open` and `fs_open` have different capabilities, so they are not interchangeable.
    var isStorage = false
  }

  struct OpenFile {
    var name: [UInt8]
    var access: Access
    var position = 0
  }

  private struct Change {
    var name: [UInt8]
    /// How much of the old content stays.
    var kept: Int
    var offset = 0
    var bytes: [UInt8] = []

    var size: Int { max(kept, offset + bytes.count) }
  }

  private let flash: FlashFiles
  private let root: [UInt8]
  private let quota: Int
  private var handles: [OpenFile?] = []
  private var pending: Change?
  /// Set when flash is written.
  var hasWritten = false

  init(_ flash: FlashFiles, of app: App) {
    self.flash = flash
    root = app.path("files")
    quota = app.record.storageBytes
  }

  private var entries: [FlashFiles.Entry] { flash.list(prefix: root + [0x2F]) }

  var bytesUsed: Int {
    entries.reduce(pending.map { $0.size + Self.entryBytes } ?? 0) {
      $1.name == pending?.name ? $0 : $0 + $1.size + Self.entryBytes
    }
  }

  /// The name in flash. No path leaves the app's folder.
  func resolve(_ path: [UInt8]) throws(Errno) -> [UInt8] {
    guard !path.isEmpty, !path.contains(where: { $0 < 0x20 }) else { throw .invalid }
    var name = root
    for level in path.pieces(where: { $0 == 0x2F }) where !level.isEmpty && !level.spells(".") {
      guard !level.spells("..") else { throw .denied }
      name += [0x2F] + level
    }
    guard name.count < FlashStorage.nameBytesMax else { throw .nameTooLong }
    return name
  }

  /// `nil` unless it is a file.
  func size(of name: [UInt8]) -> Int? { pending?.name == name ? pending?.size : flash.size(of: name) }

  func isFolder(_ name: [UInt8]) -> Bool { name == root || flash.size(of: name + [0x2F]) != nil }

  private mutating func prepareEntry(_ name: [UInt8]) throws(Errno) {
    try flush()
    let parent = Array(name[..<(name.lastIndex(of: 0x2F) ?? 0)])
    guard isFolder(parent) else { throw size(of: parent) == nil ? .notFound : .notFolder }
    guard entries.count < Self.entriesMax, bytesUsed + Self.entryBytes <= quota else { throw .noSpace }
  }

  mutating func flush() throws(Errno) {
    guard let change = pending else { return }
    (pending, hasWritten) = (nil, true)
    do throws(StorageError) {
      let writer = try flash.create(change.name, size: change.size)
      for start in stride(from: 0, to: change.size, by: 1024) {
        let end = min(start + 1024, change.size)
        var piece = start < change.kept ? try flash.read(change.name, at: start, count: end - start) : []
        piece += [UInt8](repeating: 0, count: end - start - piece.count)
        var index = max(start, change.offset)
        while index < min(end, change.offset + change.bytes.count) {
          piece[index - start] = change.bytes[index - change.offset]
          index += 1
        }
        try writer.append(piece)
      }
      try writer.commit()
    } catch { throw Errno(error) }
  }

  // MARK: Open files

  mutating func open(_ name: [UInt8], _ access: Access) throws(Errno) -> Int32 {
    guard !isFolder(name) else { throw .isFolder }
    let index = handles.firstIndex { $0 == nil } ?? handles.count
    guard index < Self.openMax else { throw .tooManyHandles }
    let exists = size(of: name) != nil
    guard exists || access.creates else { throw .notFound }
    if !exists { try prepareEntry(name) }
    if !exists || access.truncates {
      try flush()
      pending = Change(name: name, kept: 0)
    }
    if index == handles.count { handles.append(nil) }
    handles[index] = OpenFile(name: name, access: access)
    return Int32(index)
  }

  func file(_ handle: Int32, isStorage: Bool) throws(Errno) -> OpenFile {
    guard handle >= 0, Int(handle) < handles.count, let file = handles[Int(handle)], file.access.isStorage == isStorage
    else { throw .badHandle }
    return file
  }

  // The following take handles that ``file(_:isStorage:)`` has checked.

  mutating func close(_ handle: Int32) throws(Errno) {
    let name = handles[Int(handle)]?.name
    handles[Int(handle)] = nil
    if pending?.name == name { try flush() }
  }

  mutating func seek(_ handle: Int32, to position: Int) { handles[Int(handle)]?.position = position }

  mutating func read(_ handle: Int32, into target: UnsafeMutableRawBufferPointer) throws(Errno) -> Int {
    guard let file = handles[Int(handle)], file.access.reads else { throw .badHandle }
    if pending?.name == file.name { try flush() }
    let count = min(target.count, max(0, (size(of: file.name) ?? 0) - file.position))
    for done in stride(from: 0, to: count, by: 1024) {
      do throws(StorageError) {
        let piece = try flash.read(file.name, at: file.position + done, count: min(1024, count - done))
        UnsafeMutableRawBufferPointer(rebasing: target[done...]).fill(with: piece)
      } catch { throw Errno(error) }
    }
    seek(handle, to: file.position + count)
    return count
  }

  mutating func write(_ handle: Int32, _ bytes: UnsafeMutableRawBufferPointer) throws(Errno) {
    guard let file = handles[Int(handle)], file.access.writes || file.access.appends else { throw .badHandle }
    guard let size = size(of: file.name) else { throw .notFound }
    guard !bytes.isEmpty else { return }
    let start = file.access.appends ? size : file.position
    // The new file is written before the old one is dropped.
    guard start <= min(quota, flash.free) - bytes.count, max(0, start + bytes.count - size) <= quota - bytesUsed else {
      throw .noSpace
    }
    var done = 0
    while done < bytes.count {
      if let change = pending,
        change.name != file.name || change.offset + change.bytes.count != start + done
          || change.bytes.count == Self.pendingBytesMax
      {
        try flush()
      }
      if pending == nil {
        pending = Change(name: file.name, kept: flash.size(of: file.name) ?? 0, offset: start + done)
      }
      let count = min(bytes.count - done, Self.pendingBytesMax - (pending?.bytes.count ?? 0))
      pending?.bytes += Array(UnsafeMutableRawBufferPointer(rebasing: bytes[done..<done + count]))
      done += count
    }
    seek(handle, to: start + done)
  }

  // MARK: Names

  mutating func makeFolder(_ name: [UInt8]) throws(Errno) {
    guard !isFolder(name), size(of: name) == nil else { throw .exists }
    try prepareEntry(name)
    pending = Change(name: name + [0x2F], kept: 0)
    try flush()
  }

  mutating func remove(_ name: [UInt8], mayBeFolder: Bool) throws(Errno) {
    try flush()
    let isFolder = isFolder(name)
    if isFolder {
      guard mayBeFolder else { throw .isFolder }
      guard name != root else { throw .denied }
      guard try list(name).isEmpty else { throw .notEmpty }
    }
    hasWritten = true
    do throws(StorageError) { try flash.delete(isFolder ? name + [0x2F] : name) } catch { throw Errno(error) }
  }

  /// The names in a folder; those of folders end with a slash.
  mutating func list(_ name: [UInt8]) throws(Errno) -> [[UInt8]] {
    try flush()
    guard isFolder(name) else { throw size(of: name) == nil ? .notFound : .notFolder }
    return flash.list(prefix: name + [0x2F]).map { Array($0.name[(name.count + 1)...]) }
      .filter { !$0.isEmpty && !$0.dropLast().contains(0x2F) }
  }
}

extension Errno {
  init(_ error: StorageError) { self = error == .noSpace ? .noSpace : error == .notFound ? .notFound : .io }
}
