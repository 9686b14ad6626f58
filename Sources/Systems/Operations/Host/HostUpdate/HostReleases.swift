import Records
import Signing
import System
import Glibc
import HostPackages

/// The stored releases of a host.
///
///     record                          which version starts next; replaced atomically
///     versions/<id>/bin/aetherd       and its other files, with manifest.json
///     incoming/                       the current download
///     partial/                        releases being unpacked or removed; emptied at start
///     keys/*.pem                      public keys that may sign updates
///
/// Every change is prepared elsewhere, synced, and moved into place with one `rename`: a process killed at any point
/// leaves either the old or the new state.
public struct HostReleases: Sendable {
  public let root: String
  let files: FileSteps

  public init(root: String, faults: FaultPoint? = nil) {
    self.root = root
    files = FileSteps(before: faults)
  }

  public var keys: String { "\(root)/keys" }
  var versions: String { "\(root)/versions" }
  var incoming: String { "\(root)/incoming" }
  private var partial: String { "\(root)/partial" }
  private var recordPath: String { "\(root)/record" }

  public func folder(_ release: HostRelease) -> String { "\(versions)/\(release.hex)" }
  public func program(_ release: HostRelease) -> String { "\(folder(release))/\(HostManifest.program)" }

  /// Creates the directories, and removes incomplete changes.
  func open() throws(SystemError) {
    try Files.makeDirectories(root, mode: 0o700)
    for path in [keys, versions, incoming, partial] { try files.makeDirectory(path) }
    for name in try Files.names(in: partial).sorted() { try files.removeTree("\(partial)/\(name)") }
  }

  // MARK: The record

  /// The record of which version starts next; the default without one. An unusable record is renamed, and the installed
  /// version starts.
  public func record() throws(SystemError) -> (record: HostRecord, damage: RecordError?) {
    let bytes: [UInt8]
    do throws(SystemError) {
      bytes = try Files.read(recordPath, limit: HostRecord.bytesMax + 1)
    } catch {
      if error.errno == ENOENT { return (HostRecord(), nil) }
      throw error
    }
    do throws(RecordError) {
      return (try HostRecord(encoded: bytes), nil)
    } catch {
      try files.rename(recordPath, "\(recordPath).damaged")
      return (HostRecord(), error)
    }
  }

  public func write(_ record: HostRecord) throws(SystemError) {
    try files.replace(recordPath, record.encoded(), in: root)
  }

  // MARK: Releases

  /// Reads a package completely without storing any of it.
  func validate(_ package: String, _ trust: TrustedKeys) throws(HostUpdateProblem) -> HostRelease {
    do throws(HostPackageError) { return try read(package, trust) { _ in } } catch { throw HostUpdateProblem(error) }
  }

  /// Installs the release from a package durably. It is verified again while it is unpacked.
  func install(_ package: String, _ trust: TrustedKeys) throws(HostUpdateProblem) -> HostRelease {
    do throws(HostPackageError) {
      let staging = "\(partial)/release"
      let writer = try HostPackageError.wrapping { () throws(SystemError) in
        try files.removeTree(staging)
        return try ReleaseWriter(staging, files)
      }
      let release = try read(package, trust) { (output) throws(HostPackageError) in
        try HostPackageError.wrapping { () throws(SystemError) in try writer.take(output) }
      }
      try HostPackageError.wrapping { () throws(SystemError) in
        try writer.finish()
        // An existing directory with this id is complete, and may be the running release, so it is not touched.
        if Files.exists(folder(release)) { return }
        try files.rename(staging, folder(release))
        try files.sync(directory: versions)
      }
      return release
    } catch {
      throw HostUpdateProblem(error)
    }
  }

  /// Removes all other releases. Those that cannot be removed now are removed the next time.
  func keep(_ releases: Set<HostRelease>) {
    let kept = Set(releases.map(\.hex))
    for name in (try? Files.names(in: versions).sorted()) ?? [] where !kept.contains(name) {
      let away = "\(partial)/removed-\(name)"
      do throws(SystemError) {
        // Renamed first, so that `versions` never contains a partial release.
        try files.removeTree(away)
        try files.rename("\(versions)/\(name)", away)
        try files.removeTree(away)
      } catch { continue }
    }
    try? files.removeTree("\(partial)/release")
  }

  private static let chunkSize = 1 << 20

  private func read(
    _ package: String, _ trust: TrustedKeys, _ hand: (HostPackageReader.Output) throws(HostPackageError) -> Void
  ) throws(HostPackageError) -> HostRelease {
    var reader = HostPackageReader(trust)
    var release: HostRelease?
    let file = try HostPackageError.wrapping { () throws(SystemError) in try FileDescriptor.open(package) }
    while true {
      let chunk = try HostPackageError.wrapping { () throws(SystemError) in try file.readAll(limit: Self.chunkSize) }
      if chunk.isEmpty { break }
      try reader.take(chunk) { (output) throws(HostPackageError) in
        if case .opened(let manifest, let bytes) = output {
          try manifest.checkMachine()
          release = HostRelease(manifest: bytes, version: manifest.version)
        }
        try hand(output)
      }
    }
    try reader.finish()
    guard let release else { throw .truncated }
    return release
  }
}

/// Writes the files of a package to a directory.
private final class ReleaseWriter {
  private let folder: String
  private let files: FileSteps
  private var folders: Set<String> = []
  private var path = ""
  private var file: FileDescriptor?

  init(_ folder: String, _ files: FileSteps) throws(SystemError) {
    self.folder = folder
    self.files = files
    try makeFolder(folder)
  }

  private func makeFolder(_ path: String) throws(SystemError) {
    guard folders.insert(path).inserted else { return }
    try files.makeDirectory(path)
  }

  func take(_ output: HostPackageReader.Output) throws(SystemError) {
    switch output {
    case .opened(_, let manifest): try files.write("\(folder)/\(HostManifest.memberName)", manifest)
    case .begin(let entry):
      var parent = folder
      for name in entry.path.split(separator: "/").dropLast() {
        parent += "/\(name)"
        try makeFolder(parent)
      }
      path = "\(folder)/\(entry.path)"
      files.announce(.create, path)
      file = try FileDescriptor.open(
        path, O_WRONLY | O_CREAT | O_TRUNC, mode: entry.isExecutable ? 0o755 : 0o644)
    case .bytes(let bytes):
      files.announce(.append, path)
      do throws(SystemError) { try file?.writeAll(bytes) } catch {
        throw SystemError(error.call, path, errno: error.errno)
      }
    case .end:
      files.announce(.sync, path)
      if let raw = file?.raw, fsync(raw) != 0 { throw SystemError("fsync", path, errno: errno) }
      file = nil
    }
  }

  /// Makes the directory entries durable.
  func finish() throws(SystemError) {
    for path in folders.sorted() { try files.sync(directory: path) }
  }
}

extension HostUpdateProblem {
  init(_ error: SystemError) {
    self.init([ENOSPC, EDQUOT].contains(error.errno) ? .noSpace : .failed, error.description)
  }

  init(_ error: HostPackageError) {
    switch error {
    case .trust: self.init(.notTrusted, error.description)
    case .file(let error): self.init(error)
    case .archive, .layout, .manifest, .otherProduct, .otherArchitecture, .digest, .truncated:
      self.init(.invalidPackage, error.description)
    }
  }
}
