import Archive
import Containerfile
import Glibc
import Model
import Synchronization
import System
import TarStreams

/// The contexts of a build as a tar archive piece by piece. Symbolic links are sent as links, and
/// everything belongs to user 0.
struct ContextArchive: Sendable {
  struct Folder: Sendable {
    var path: String
    var rules: IgnoreRules
    /// Its path in the archive.
    var place: String
  }

  let folders: [Folder]

  /// Keeps the reason why a file could not be sent, which the HTTP client reports only as a broken upload.
  final class Failure: Sendable {
    private let noted = Mutex<APIError?>(nil)

    var error: APIError? { noted.withLock { $0 } }

    func noting(_ work: () async throws -> Void) async throws {
      do { try await work() } catch let error as APIError {
        noted.withLock { $0 = error }
        throw error
      }
    }
  }

  func write(_ send: @escaping @Sendable ([UInt8]) async throws -> Void) async throws {
    try await TarStream.write(
      { output in
        let archive = try TarWriter(output)
        for folder in folders {
          // Also keeps the name of a first file from being taken for the signature of a compressed archive.
          let name = Array("\(folder.place)/".utf8)
          try archive.add(TarEntry(name: name, kind: .folder, attributes: FileAttributes(mode: 0o755)))
          try Writer(folder, archive: archive).add(contentsOf: [], folder.rules.top)
        }
        try archive.finish()
      }, to: send)
  }

  private final class Writer {
    let top: [UInt8]
    /// Goes in front of the names in the archive.
    let prefix: [UInt8]
    let archive: TarWriter
    private var piece = [UInt8](repeating: 0, count: 256 << 10)
    /// Ignored folders above the present file; they are sent only if an exception applies to something in them.
    private var withheld: [(path: [UInt8], status: stat)] = []

    init(_ folder: Folder, archive: TarWriter) {
      top = Array(folder.path.utf8)
      prefix = folder.place == "." ? [] : Array("\(folder.place)/".utf8)
      self.archive = archive
    }

    private func whole(_ path: [UInt8]) -> [CChar] { (top + [0x2F] + path + [0]).map { CChar(bitPattern: $0) } }

    private func failure(_ path: [UInt8], _ reason: String = SystemError.message(errno: errno)) -> APIError {
      let name = String(decoding: top + [0x2F] + path, as: UTF8.self)
      return APIError(.invalid, "\(name): \(reason); if the build does not need it, list it in .containerignore")
    }

    private func names(in path: [UInt8]) throws(APIError) -> [[UInt8]] {
      guard let stream = opendir(whole(path)) else { throw failure(path) }
      defer { closedir(stream) }
      var names: [[UInt8]] = []
      while let entry = readdir(stream) {
        let name = withUnsafePointer(to: &entry.pointee.d_name) {
          Array(
            UnsafeRawBufferPointer(start: $0, count: strlen(UnsafeRawPointer($0).assumingMemoryBound(to: CChar.self))))
        }
        if name != [0x2E], name != [0x2E, 0x2E] { names.append(name) }
      }
      return names
    }

    func add(contentsOf folder: [UInt8], _ place: IgnoreRules.Place) throws {
      for name in try names(in: folder) {
        let (path, place) = (folder.isEmpty ? name : folder + [0x2F] + name, place.entering(name))
        if place.isIgnored, !place.mayHaveExceptions { continue }
        var status = stat()
        guard lstat(whole(path), &status) == 0 else { throw failure(path) }
        let isFolder = status.st_mode & S_IFMT == S_IFDIR
        if !place.isIgnored {
          for (path, status) in exchange(&withheld, with: []) { try add(path, status) }
          if name.starts(with: ".wh.".utf8) { throw failure(path, "images cannot have names that start with .wh.") }
          try add(path, status)
        } else if isFolder {
          withheld.append((path, status))
        }
        guard isFolder else { continue }
        try add(contentsOf: path, place)
        if withheld.last?.path == path { withheld.removeLast() }
      }
    }

    /// Sockets, pipes and devices are left out.
    private func add(_ path: [UInt8], _ status: stat) throws {
      switch status.st_mode & S_IFMT {
      case S_IFDIR: try addEntry(path, .folder, status)
      case S_IFLNK:
        var target = [CChar](repeating: 0, count: Int(PATH_MAX))
        let count = readlink(whole(path), &target, target.count)
        guard count > 0 else { throw failure(path) }
        try addEntry(path, .symbolicLink(target.prefix(count).map { UInt8(bitPattern: $0) }), status)
      case S_IFREG: try add(file: path, status)
      default: break
      }
    }

    private func add(file path: [UInt8], _ status: stat) throws {
      let file = open(whole(path), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC)
      guard file >= 0 else { throw failure(path) }
      defer { close(file) }
      var rest = Int(status.st_size)
      try addEntry(path, .file, status, size: Int64(rest))
      while rest > 0 {
        let count = read(file, &piece, min(rest, 256 << 10))
        if count < 0, errno == EINTR { continue }
        guard count > 0 else { throw count < 0 ? failure(path) : failure(path, "it changed while it was read") }
        try piece[..<count].withUnsafeBytes(archive.write)
        rest -= count
      }
    }

    private func addEntry(_ path: [UInt8], _ kind: TarEntry.Kind, _ status: stat, size: Int64 = 0) throws {
      let attributes = FileAttributes(mode: status.st_mode & 0o7777, seconds: Int64(max(0, status.st_mtim.tv_sec)))
      try archive.add(TarEntry(name: prefix + path, kind: kind, size: size, attributes: attributes))
    }
  }
}
