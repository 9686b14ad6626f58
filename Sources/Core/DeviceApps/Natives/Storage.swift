import DeviceRuntime
import Flash
import MicroWasm

/// Storage and files, two sets of functions for the same folder; and settings.
extension Guest {
  func storage(_ native: Native, _ call: Call) throws(Errno) -> Int32 {
    store.charge(10_000)
    defer {
      // Writing stalls the processor and wears the flash, so no app does it all the time.
      if files.hasWritten { sleep(20) }
      files.hasWritten = false
    }
    switch native {
    case .storage_open:
      let mode = call.uint(1)
      guard mode < 4 else { throw .invalid }
      try require(mode == 0 ? .storageRead : .storageWrite)
      let access = AppFiles.Access(
        reads: mode == 0 || mode == 3, writes: mode & 1 == 1, appends: mode == 2, creates: mode != 0,
        truncates: mode & 1 == 1, isStorage: true)
      return try files.open(try name(call), access)
    case .fs_open:
      let flags = call.uint(1)
      let access = AppFiles.Access(
        reads: flags & 7 == 0 || flags & 4 != 0, writes: flags & 5 != 0, appends: flags & 2 != 0,
        creates: flags & 8 != 0, truncates: flags & 16 != 0)
      guard flags < 32, !access.truncates || flags & 7 != 0 else { throw .invalid }
      try require(flags == 0 ? .fsRead : .fsWrite)
      return try files.open(try name(call), access)
    case .storage_delete, .fs_unlink: try files.remove(try name(call), mayBeFolder: native == .fs_unlink)
    case .fs_mkdir: try files.makeFolder(try name(call))
    case .storage_list, .fs_readdir:
      guard call.uint(0) != 0 else { throw .invalid }
      let folder = try files.resolve([0x2F] + (try call.text(0)))
      let (lines, bytes) = try call.answer(lines: try files.list(folder), in: 1)
      return native == .storage_list ? bytes : lines
    case .fs_stat:
      let (name, target) = (try name(call), try call.buffer(1, count: 16))
      guard let size = files.isFolder(name) ? 0 : files.size(of: name) else { throw .notFound }
      var status: [UInt8] = []
      for word in [UInt32(size), files.isFolder(name) ? 1 : 0, 0, 0] { status.append(little: word) }
      target.fill(with: status)
    case .settings_get, .settings_set, .settings_delete: try settings(native, call)
    default: return Int32(try access(native, call))
    }
    return 0
  }

  private func name(_ call: Call) throws(Errno) -> [UInt8] { try files.resolve(try call.text(0)) }

  private func access(_ native: Native, _ call: Call) throws(Errno) -> Int {
    let handle = call.int(0)
    let file = try files.file(handle, isStorage: native.rawValue < Native.fs_open.rawValue)
    switch native {
    case .storage_close, .fs_close: try files.close(handle)
    case .storage_read, .fs_read: return try files.read(handle, into: try call.buffer(1))
    case .fs_tell: return file.position
    case .fs_seek:
      let whence = call.uint(2)
      let base = whence == 0 ? 0 : whence == 1 ? file.position : files.size(of: file.name) ?? 0
      guard whence < 3, let position = Int32(exactly: Int64(base) + Int64(call.int(1))), position >= 0 else {
        throw .invalid
      }
      files.seek(handle, to: Int(position))
    default:
      try files.write(handle, try call.buffer(1))
      return Int(call.int(2))
    }
    return 0
  }

  /// They are one file, read for each call, so that they take no RAM.
  private func settings(_ native: Native, _ call: Call) throws(Errno) {
    let (key, path, flash) = (try call.text(0), app.path("settings"), part.device.files)
    guard !key.isEmpty else { throw .invalid }
    var kept = Pairs()
    do throws(StorageError) {
      if flash.size(of: path) != nil { kept.bytes = try flash.read(path, count: Pairs.bytesMax) }
    } catch { throw .io }
    if native == .settings_get {
      guard let value = kept[key] ?? app.record.environment[key] else { throw .notFound }
      return try call.answer(value, in: 1)
    }
    let value = native == .settings_set ? try call.text(1) : nil
    if let value {
      guard call.uint(1) != 0 else { throw .invalid }
      guard key.count <= 64 else { throw .invalid }
      guard value.count <= 1024 else { throw .messageSize }
    }
    guard kept[key] != value else {
      if value == nil { throw .notFound }
      return
    }
    kept[key] = value
    guard kept.bytes.count <= Pairs.bytesMax else { throw .noSpace }
    files.hasWritten = true
    do throws(StorageError) { try flash.write(path, kept.bytes) } catch { throw Errno(error) }
  }
}
