import Glibc
import GuestProtocol
import Hypervisors
import Protobuf
import System

/// The files of a machine or a snapshot; the latter is a hibernated machine that never wakes.
///
/// Files that nobody writes are hard links, so each lasts exactly as long as somebody needs it. The folder is closed to
/// other accounts; modes inside of it say what the hypervisor may do.
struct Folder: Sendable {
  static let version: UInt32 = 1
  static let guestFiles = ["vmlinux", "initrd", "root.img", "preload.so"]
  static let image = "image.img"

  let path: String
  /// What the jail sees.
  var files: String { path + "/files" }
  var memory: String { files + "/memory" }
  var saved: String { files + "/saved" }
  /// ``WrittenPages`` of a hibernated clone.
  var pages: String { path + "/pages" }
  /// The last lines of its console when it is not running.
  var console: String { path + "/console" }
  subscript(name: String) -> String { "\(files)/\(name)" }
  static func disk(_ number: UInt32) -> String { "disk.\(number)" }

  func create() throws {
    try Files.removeTree(path)
    try Files.makeDirectories(saved, mode: 0o700)
    for folder in [files, saved] { chmod(folder, 0o755) }
  }

  /// The record goes first: a folder without one is incomplete.
  func remove() throws {
    unlink(path + "/record")
    try Files.removeTree(path)
  }

  /// - Returns: `nil` for an incomplete folder.
  func read() throws -> Wire.Record? {
    guard let bytes = try Files.readIfPresent(path + "/record", limit: 256 << 20) else { return nil }
    var record = try Wire.Record(serialized: bytes)
    // The record of a snapshot has the state that its machine was in.
    if !record.digests.isEmpty { record.state = .hibernated }
    guard record.version == Folder.version else {
      throw MachineError("its format is version \(record.version); this daemon reads version \(Folder.version)")
    }
    return record
  }

  /// - Parameter isDurable: otherwise a loss of power may bring back the earlier record, but never a broken one.
  func write(_ record: Wire.Record, isDurable: Bool) throws {
    try Files.replace(
      path + "/record", with: record.serialized(), mode: 0o600, durable: true, syncsDirectory: isDurable)
  }

  func discardSaved() throws {
    unlink(pages)
    for name in try Files.names(in: saved) { try Files.removeTree("\(saved)/\(name)") }
  }

  /// Links the files of a machine that do not change.
  func linkBase(of other: Folder, _ record: Wire.Record) throws {
    for name in Folder.guestFiles + (record.layerCount > 0 ? [Folder.image] : [])
      + (0..<record.topDisk).map(Folder.disk)
    {
      try SparseFile.link(other[name], to: self[name])
    }
  }
}

extension Hypervisor {
  /// What continues a machine, besides its disks.
  var savedFiles: [String] { stateFiles.map { "saved/" + $0 } + (features.contains(.memoryFile) ? ["memory"] : []) }
}
