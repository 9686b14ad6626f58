import Archive
import Bytes
import Crypto
import Glibc
import JSON
import System

/// The files of a store. All functions may wait for the disk.
///
/// | path | contents |
/// |---|---|
/// | `index` | images, names, layers |
/// | `changes` | what differs from a large index; see ``ImageIndex`` |
/// | `revision` | that of the latest write to those two |
/// | `configurations/DIGITS` | configurations by their SHA-256 |
/// | `layers/NAME/files` | the files of a layer, as overlayfs reads them |
/// | `layers/NAME/implied`, `links` | what only the layers below can complete; see ``LayerWriter`` |
/// | `layers/NAME/owners` | see ``ImageUsers`` |
/// | `holders/DIGITS` | who holds an image |
/// | `snapshots/DIGITS` | what a holder has written over its image |
/// | `caches/DIGITS/DIGITS` | what builds mount as caches, by owner and id |
/// | `new/` | what is not finished, or about to be deleted; emptied at the next start |
/// | `lock` | locked while a daemon uses the store |
struct StoreFolder: Sendable {
  let path: String

  var index: String { "\(path)/index" }
  var changes: String { "\(path)/changes" }
  var revision: String { "\(path)/revision" }
  var configurations: String { "\(path)/configurations" }
  var layers: String { "\(path)/layers" }
  var holders: String { "\(path)/holders" }
  var snapshots: String { "\(path)/snapshots" }
  var unfinished: String { "\(path)/new" }

  func snapshot(of holder: String) -> String { "\(snapshots)/\(Hex.encode(Digest.sha256(holder.utf8)))" }

  /// The folder that is mounted.
  func files(of layer: String) -> String { "\(layers)/\(layer)/\(LayerWriter.filesName)" }

  /// Creates the folders, and locks them for this process.
  ///
  /// - Returns: holds the lock while it is open.
  func prepare() throws(SystemError) -> FileDescriptor {
    try Files.makeDirectories(path, mode: 0o700)
    // Layers have set-user-id programs, which no account of this machine may reach.
    if chmod(path, 0o700) != 0 { throw SystemError("chmod", path, errno: errno) }
    for folder in [configurations, layers, holders, snapshots, unfinished] {
      try Files.makeDirectory(folder, mode: 0o700)
    }
    let lock = try FileDescriptor.open("\(path)/lock", O_RDWR | O_CREAT, mode: 0o600)
    guard flock(lock.raw, LOCK_EX | LOCK_NB) == 0 else { throw SystemError("lock", path, errno: errno) }
    for name in try Files.names(in: unfinished) { try Files.removeTree("\(unfinished)/\(name)") }
    return lock
  }

  func temporaryName() -> String { "\(unfinished)/\(Hex.encode(SecureRandom.bytes(8)))" }

  /// A new empty folder for what is not finished.
  func makeTemporary() throws(SystemError) -> String {
    let folder = temporaryName()
    try Files.makeDirectory(folder, mode: 0o700)
    return folder
  }

  func move(_ folder: String, to new: String) throws(SystemError) {
    if rename(folder, new) != 0 { throw SystemError("rename", new, errno: errno) }
  }

  /// Waits until everything that was written is on the disk: one call for all files, however many they are.
  func sync() throws(SystemError) { try FileTree.syncFileSystem(of: path) }

  func write(configuration bytes: [UInt8], _ digest: String) throws(SystemError) {
    let file = "\(configurations)/\(Self.digits(digest))"
    if !Files.exists(file) { try Files.replace(file, with: bytes, mode: 0o600, durable: true) }
  }

  /// `nil` if it is missing or damaged.
  func configuration(_ digest: String) throws(SystemError) -> ImageConfiguration? {
    let file = "\(configurations)/\(Self.digits(digest))"
    guard let bytes = try Files.readIfPresent(file, limit: Limits.configurationBytesMax) else { return nil }
    guard JSON.digest(bytes) == digest,
      let json = try? JSON.document(bytes, "configuration", sizeMax: bytes.count)
    else { return nil }
    return try? ImageConfiguration(image: json)
  }

  /// A configuration as it is written.
  func document(_ digest: String) throws(ImageError) -> JSON {
    let file = "\(configurations)/\(Self.digits(digest))"
    let bytes = try withDisk { () throws(SystemError) in try Files.read(file, limit: Limits.configurationBytesMax) }
    return try JSON.document(bytes, "configuration", sizeMax: bytes.count)
  }

  func removeConfiguration(_ digest: String) { unlink("\(configurations)/\(Self.digits(digest))") }

  func removeConfigurations(except digests: Set<String>) {
    let kept = Set(digests.map(Self.digits))
    for name in (try? Files.names(in: configurations)) ?? [] where !kept.contains(name) {
      unlink("\(configurations)/\(name)")
    }
  }

  /// The name of a layer's folder, or of a configuration's file.
  static func digits(_ digest: String) -> String { String(digest.dropFirst("sha256:".count)) }
}
