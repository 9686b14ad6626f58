import Bytes
import JSON
import Model
import RocksDB
import System

/// A copy of a store in a directory: the files of the database, listed in `aether-backup.json`.
public struct StoreBackup: Sendable, Equatable {
  public static let manifestName = "aether-backup.json"
  static let format: Int64 = 1

  public struct File: Sendable, Equatable {
    public var name: String
    public var byteCount: Int64
    public var checksum: UInt32
  }

  public var revision: Int64
  public var createdAt: Timestamp
  public var files: [File]

  public var byteCount: Int64 { files.reduce(0) { $0 + $1.byteCount } }

  var json: JSON {
    [
      "format": .integer(StoreBackup.format), "revision": .integer(revision),
      "createdAt": .string(createdAt.description),
      "files": .array(
        files.map {
          ["name": .string($0.name), "bytes": .integer($0.byteCount), "crc32c": .integer(Int64($0.checksum))]
        }),
    ]
  }

  /// Reads the file list of a backup.
  ///
  /// - Throws: `noBackup` when it is missing, `corrupted` when it is damaged.
  public init(directory: String) throws(StoreError) {
    let path = "\(directory)/\(StoreBackup.manifestName)"
    guard Directory.exists(path) else { throw .noBackup(directory) }
    var bytes: [UInt8] = []
    try Directory.read(path) { (piece) throws(StoreError) in bytes += piece }
    guard let json = try? JSON.parse(bytes), let format = json["format"]?.integerValue,
      let revision = json["revision"]?.integerValue,
      let createdAt = json["createdAt"]?.stringValue.flatMap({ Timestamp($0) }), let list = json["files"]?.arrayValue
    else { throw .corrupted("\(path) cannot be read") }
    guard format == StoreBackup.format else { throw .corrupted("\(path) has the unsupported format \(format)") }
    var files: [File] = []
    for item in list {
      guard let name = item["name"]?.stringValue, !name.isEmpty, !name.contains("/"), name != "..",
        let byteCount = item["bytes"]?.integerValue,
        let checksum = item["crc32c"]?.integerValue.flatMap({ UInt32(exactly: $0) })
      else { throw .corrupted("\(path) lists an invalid file") }
      files.append(File(name: name, byteCount: byteCount, checksum: checksum))
    }
    self.init(revision: revision, createdAt: createdAt, files: files)
  }

  init(revision: Int64, createdAt: Timestamp, files: [File]) {
    self.revision = revision
    self.createdAt = createdAt
    self.files = files
  }
}

extension ResourceStore {
  /// Copies a consistent snapshot of the store to a directory that must not exist yet, and that only its owner can
  /// read. Writes continue meanwhile.
  ///
  /// On the same file system, large files are hard links to those of the store, so copy the directory elsewhere to
  /// protect it from a broken disk.
  @discardableResult
  public func backup(to directory: String) async throws(StoreError) -> StoreBackup {
    // While the shared store is away, a copy of the cache is worth more than none.
    try? await catchUp()
    let engine = engine
    let now = options.clock()
    var directory = directory[...]
    while directory.count > 1, directory.hasSuffix("/") { directory.removeLast() }
    let target = String(directory)
    return try await pool.run { () throws(StoreError) in
      guard !Directory.exists(target) else { throw .unavailable("\(target) already exists") }
      // A unique name, so that neither another directory nor a concurrent backup to the same place is touched.
      let folder = "\(target).partial-\(String(UInt64.random(in: 0 ... .max), radix: 36))"
      // RocksDB creates directories and files that everyone can read, so they are created inside a private directory.
      let partial = "\(folder)/copy"
      defer { try? Files.removeTree(folder) }
      do throws(StoreError) {
        try Directory.create(folder)
        try stored { () throws(RocksError) in try engine.database.checkpoint(to: partial) }
        let revision = try ResourceStore.revision(ofCopy: partial)
        try Directory.protect(partial)
        var files: [StoreBackup.File] = []
        for name in try Directory.names(partial) where StoreBackup.isKept(name) {
          let (byteCount, checksum) = try Directory.checksum("\(partial)/\(name)")
          files.append(StoreBackup.File(name: name, byteCount: byteCount, checksum: checksum))
        }
        let backup = StoreBackup(revision: revision, createdAt: now, files: files)
        try Directory.write(backup.json.bytes(.pretty), to: "\(partial)/\(StoreBackup.manifestName)")
        try Directory.sync(partial)
        try Directory.move(partial, target)
        return backup
      } catch {
        try? Files.removeTree("\(partial).tmp")
        try? Files.removeTree(partial)
        throw error
      }
    }
  }

  /// Restores a backup as a new store in `target`, which must be empty or not exist. Blocks.
  ///
  /// Every file is compared with the backup's list, and the indexes of the result with a full scan, before the store is
  /// renamed to `target`.
  /// - Throws: `noBackup`, `corrupted` (names the damaged file), `unavailable`, `storageFull`.
  @discardableResult
  public static func restore(from directory: String, to target: String) throws(StoreError) -> StoreVerification {
    let backup = try StoreBackup(directory: directory)
    if Directory.exists(target) {
      guard try Directory.names(target).isEmpty else {
        throw .unavailable("\(target) is not empty; restore to a new directory")
      }
    }
    let partial = "\(target).partial"
    try? Files.removeTree(partial)
    do throws(StoreError) {
      try Directory.create(partial)
      for file in backup.files {
        let (byteCount, checksum) = try Directory.copy("\(directory)/\(file.name)", "\(partial)/\(file.name)")
        guard byteCount == file.byteCount, checksum == file.checksum else {
          throw .corrupted("\(directory)/\(file.name) differs from the file that was backed up")
        }
      }
      try Directory.sync(partial)
      let engine = try StoreSchema.current.open(partial)
      try engine.dropPosition()
      let report = try engine.verify()
      engine.database.close()
      if let fault = report.faults.first { throw .corrupted("the backup is damaged: \(fault)") }
      guard report.revision == backup.revision else {
        throw .corrupted("the backup is at revision \(report.revision), not \(backup.revision)")
      }
      try Directory.move(partial, target)
      return report
    } catch {
      try? Files.removeTree(partial)
      throw error
    }
  }

  private static func revision(ofCopy path: String) throws(StoreError) -> Int64 {
    let engine = try StoreSchema.current.open(path, isReadOnly: true)
    defer { engine.database.close() }
    return try engine.revision()
  }
}

extension StoreBackup {
  /// RocksDB's info logs and its lock file are not part of the data.
  static func isKept(_ name: String) -> Bool { name != "LOCK" && !name.hasPrefix("LOG") && name != manifestName }
}
