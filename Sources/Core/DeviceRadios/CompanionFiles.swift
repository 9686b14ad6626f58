import DataItems
import DeviceProtocol
import DeviceRuntime
import Flash

/// The files of the companion service: `/SD:/a/b` is the device's file `sd/a/b`. A directory exists if there is a file
/// below it; an empty one is kept as a file whose name ends with `/`.
extension BluetoothServices {
  private static var slash: UInt8 { UInt8(ascii: "/") }
  private static var root: [UInt8] { .text("sd") }

  func fileCommand(_ operation: [UInt8], _ parameters: DataItem, _ respond: (Outcome) -> Void) throws(UploadFailure) {
    switch DataItem.text(operation) {
    case "files.list":
      return respond(list(try name(parameters["path"], mayBeRoot: true), from: parameters["cursor"].integer ?? 0))
    case "files.read":
      let (name, count) = (try name(parameters["path"]), parameters["len"].integer ?? 2048)
      guard let offset = Int(exactly: parameters["offset"].integer ?? 0), offset >= 0, (0...2048).contains(count) else {
        throw UploadFailure(.error, "offset must be from 0, len from 0 to 2048")
      }
      guard let size = device.files.size(of: name) else { throw UploadFailure(.error, "not found") }
      let bytes: [UInt8]
      do { bytes = try device.files.read(name, at: offset, count: Int(count)) } catch { throw UploadFailure(error) }
      respond(.done(["size": .integer(Int64(size)), "len": .integer(Int64(bytes.count))]))
      return sendData(bytes, type: 2)
    case "files.write":
      let name = try name(parameters["path"])
      guard below(name).isEmpty else { throw UploadFailure(.error, "is a directory") }
      try beginUpload(.companionFile, parameters, name: name)
    case "files.write.end":
      guard let finished = receiving(.companionFile) else { throw UploadFailure(.error, "no active transfer") }
      upload = nil
      try finished.commit()
    case "files.mkdir":
      let name = try name(parameters["path"])
      guard device.files.size(of: name) == nil else { throw UploadFailure(.error, "already exists") }
      do { try device.files.write(name + [Self.slash], []) } catch { throw UploadFailure(error) }
    case "files.delete":
      let name = try name(parameters["path"])
      guard below(name).allSatisfy({ $0.name.count == name.count + 1 }) else {
        throw UploadFailure(.error, "not empty")
      }
      guard let entry = entries(name).first else { throw UploadFailure(.error, "not found") }
      do { try device.files.delete(entry) } catch { throw UploadFailure(error) }
    case "files.rename": try rename(try name(parameters["from"]), to: try name(parameters["to"]))
    default: return respond(.failed(.unsupported, reason: .text("unknown op: %", operation)))
    }
    respond(.done(.null))
  }

  private func name(_ path: DataItem, mayBeRoot: Bool = false) throws(UploadFailure) -> [UInt8] {
    guard let path = path.text else { throw UploadFailure(.error, "missing path") }
    let levels = path.split(separator: Self.slash).map { Array($0) }
    guard path.count <= 79, path.first == Self.slash, levels.first?.spells("SD:") == true,
      mayBeRoot || levels.count > 1,
      !levels.contains(where: { $0.spells("..") || $0.spells(".") }),
      !path.contains(where: { $0 < 0x20 || $0 == UInt8(ascii: "\"") || $0 == UInt8(ascii: "\\") })
    else { throw UploadFailure(.error, "a path is below /SD:, of up to 79 bytes, without .. \" and \\") }
    return levels.dropFirst().reduce(Self.root) { $0 + [Self.slash] + $1 }
  }

  private func below(_ name: [UInt8]) -> [FlashFiles.Entry] { device.files.list(prefix: name + [Self.slash]) }

  /// The file of that name, or all that makes up the directory.
  private func entries(_ name: [UInt8]) -> [[UInt8]] {
    device.files.size(of: name) != nil ? [name] : below(name).map { $0.name }
  }

  private func list(_ directory: [UInt8], from cursor: Int64) -> Outcome {
    let files = below(directory)
    guard !files.isEmpty || directory == Self.root else { return .refused(.notFound, "not found") }
    var entries: [DataItem] = []
    for file in files {
      let rest = file.name[(directory.count + 1)...]
      let name = Array(rest.prefix { $0 != Self.slash })
      let isFile = name.count == rest.count
      let entry: DataItem = [
        "name": .text(name), "type": isFile ? "file" : "dir", "size": .integer(isFile ? Int64(file.size) : 0),
      ]
      if !name.isEmpty, entries.last != entry { entries.append(entry) }
    }
    let start = Int(max(0, min(cursor, Int64(entries.count))))
    let end = min(start + 8, entries.count)
    return .done([
      "entries": .list(Array(entries[start..<end])), "cursor": end < entries.count ? .integer(Int64(end)) : .null,
    ])
  }

  /// Copies everything before it deletes anything, so that a power cut loses nothing.
  private func rename(_ old: [UInt8], to new: [UInt8]) throws(UploadFailure) {
    let (sources, files) = (entries(old), device.files)
    guard !sources.isEmpty else { throw UploadFailure(.error, "not found") }
    guard entries(new).isEmpty, !new.starts(with: old + [Self.slash]) else {
      throw UploadFailure(.error, "already exists")
    }
    do throws(StorageError) {
      for source in sources {
        let size = files.size(of: source) ?? 0
        let writer = try files.create(new + source[old.count...], size: size)
        for offset in stride(from: 0, to: size, by: 2048) {
          try writer.append(files.read(source, at: offset, count: 2048))
        }
        try writer.commit()
      }
    } catch {
      for copy in entries(new) { try? files.delete(copy) }
      throw UploadFailure(error)
    }
    do throws(StorageError) { for source in sources { try files.delete(source) } } catch { throw UploadFailure(error) }
  }
}
