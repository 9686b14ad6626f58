import Containerfile
import Glibc
import Model
import Synchronization
import System

/// The context of a build as a tar archive in GNU's format, piece by piece. Symbolic links are sent as links, and
/// everything belongs to user 0.
struct ContextArchive: Sendable {
  let folder: String
  let rules: IgnoreRules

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

  func write(_ send: @escaping ([UInt8]) async throws -> Void) async throws {
    let writer = Writer(top: Array(folder.utf8), send: send)
    writer.addTop()
    try await writer.add(contentsOf: [], rules.top)
    try await send(writer.buffer + [UInt8](repeating: 0, count: 1024))
  }

  private final class Writer {
    private static let pieceBytes = 256 << 10

    let top: [UInt8]
    let send: ([UInt8]) async throws -> Void
    var buffer: [UInt8] = []
    /// Ignored folders above the present file; they are sent only if an exception applies to something in them.
    private var withheld: [(path: [UInt8], status: stat)] = []

    init(top: [UInt8], send: @escaping ([UInt8]) async throws -> Void) {
      self.top = top
      self.send = send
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

    /// Also keeps the name of a first file from being taken for the signature of a compressed archive.
    func addTop() {
      var status = stat()
      status.st_mode = 0o755
      addHeader(Array("./".utf8), "5", status)
    }

    func add(contentsOf folder: [UInt8], _ place: IgnoreRules.Place) async throws {
      for name in try names(in: folder) {
        let (path, place) = (folder.isEmpty ? name : folder + [0x2F] + name, place.entering(name))
        if place.isIgnored, !place.mayHaveExceptions { continue }
        var status = stat()
        guard lstat(whole(path), &status) == 0 else { throw failure(path) }
        let isFolder = status.st_mode & S_IFMT == S_IFDIR
        if !place.isIgnored {
          for (path, status) in exchange(&withheld, with: []) { try await add(path, status) }
          if name.starts(with: ".wh.".utf8) { throw failure(path, "images cannot have names that start with .wh.") }
          try await add(path, status)
        } else if isFolder {
          withheld.append((path, status))
        }
        guard isFolder else { continue }
        try await add(contentsOf: path, place)
        if withheld.last?.path == path { withheld.removeLast() }
      }
    }

    /// Sockets, pipes and devices are left out.
    private func add(_ path: [UInt8], _ status: stat) async throws {
      switch status.st_mode & S_IFMT {
      case S_IFDIR: addHeader(path, "5", status)
      case S_IFLNK:
        var target = [CChar](repeating: 0, count: Int(PATH_MAX))
        let count = readlink(whole(path), &target, target.count)
        guard count > 0 else { throw failure(path) }
        addHeader(path, "2", status, target: target.prefix(count).map { UInt8(bitPattern: $0) })
      case S_IFREG: try await add(file: path, status)
      default: break
      }
      try await sendIfFull()
    }

    private func add(file path: [UInt8], _ status: stat) async throws {
      let file = open(whole(path), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC)
      guard file >= 0 else { throw failure(path) }
      defer { close(file) }
      var rest = Int(status.st_size)
      addHeader(path, "0", status, size: rest)
      while rest > 0 {
        var count = 0
        let size = min(rest, Self.pieceBytes)
        buffer += [UInt8](unsafeUninitializedCapacity: size) { piece, used in
          count = read(file, piece.baseAddress, size)
          used = max(0, count)
        }
        if count < 0, errno == EINTR { continue }
        guard count > 0 else { throw count < 0 ? failure(path) : failure(path, "it changed while it was read") }
        rest -= count
        try await sendIfFull()
      }
      pad(Int(status.st_size))
    }

    private func sendIfFull() async throws {
      if buffer.count >= Self.pieceBytes { try await send(exchange(&buffer, with: [])) }
    }

    private func pad(_ size: Int) { buffer += [UInt8](repeating: 0, count: -size & 511) }

    private func addHeader(_ path: [UInt8], _ type: Unicode.Scalar, _ status: stat, size: Int = 0, target: [UInt8] = [])
    {
      for (text, type) in [(target, "K" as Unicode.Scalar), (path, "L")] where text.count > 100 {
        addHeader(Array("././@LongLink".utf8), type, status, size: text.count + 1)
        buffer += text + [0]
        pad(text.count + 1)
      }
      var header = [UInt8](repeating: 0, count: 512)
      var sum = 8 * 0x20
      func put(_ bytes: [UInt8], at offset: Int) {
        header.replaceSubrange(offset..<offset + bytes.count, with: bytes)
        for byte in bytes { sum += Int(byte) }
      }
      func octal(_ number: Int) -> [UInt8] { Array(String(number, radix: 8).utf8) }
      // Base 256, since eleven octal digits end at 8 GiB.
      func large(_ number: Int) -> [UInt8] {
        [0x80, 0, 0, 0] + withUnsafeBytes(of: Int64(number).bigEndian, Array.init)
      }
      put(Array(path.prefix(100)), at: 0)
      put(octal(Int(status.st_mode & 0o7777)), at: 100)
      put(large(size), at: 124)
      put(large(max(0, status.st_mtim.tv_sec)), at: 136)
      put([UInt8(ascii: type)] + target.prefix(100), at: 156)
      put(Array("ustar  ".utf8), at: 257)
      put(octal(sum), at: 148)
      buffer += header
    }
  }
}
