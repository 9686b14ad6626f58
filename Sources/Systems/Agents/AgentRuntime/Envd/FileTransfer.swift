import CAgent
import Glibc
import HTTP
import JSON
import System

/// `/files`: the contents of files, of any size.
struct FileTransfer {
  private static let filesMax = 100_000

  let call: EnvdCall
  let account: Account
  let agent: Agent

  private var path: String? { call.head.query("path").first.flatMap { $0.isEmpty ? nil : $0 } }

  func download() throws {
    guard let path = try path.map(account.resolve) else { throw Failure("path is missing") }
    guard access(path, F_OK) == 0 else { throw Failure(.notFound, "path '\(path)' does not exist") }
    let (file, size) = try Workspace.open(Files.resolved(path))
    var headers: HTTPHeaders = [
      "content-type": "application/octet-stream",
      "content-disposition": "inline; filename*=utf-8''" + PercentCoding.encode(path.lastComponent),
    ]
    var next: () throws -> [UInt8]? = file.read
    // Most clients accept it among others without wanting it, and it is slower than the way to the node.
    let compresses = call.head.headers["accept-encoding"] == "gzip"
    if compresses {
      headers.add("content-encoding", "gzip")
      next = try Gzip(compresses: true, file.read).next
    }
    // Files in /proc and /sys do not have the size that they state.
    var first: [UInt8] = []
    while first.count < 65_536, let piece = try next() { first += piece }
    let length = first.count < 65_536 ? first.count : compresses || size < first.count ? nil : size
    try call.begin(
      .ok, headers, length.map { .length($0) } ?? .chunked, with: length == nil ? HTTP1Writer.chunk(first) : first)
    var remaining = (length ?? .max) - first.count
    while remaining > 0, var piece = try next() {
      piece.removeLast(max(0, piece.count - remaining))
      remaining -= piece.count
      try call.request.stream.write(length == nil ? HTTP1Writer.chunk(piece) : piece)
    }
    if length == nil { try call.request.stream.write(HTTP1Writer.chunk(nil)) }
  }

  func upload() throws {
    let metadata = try Metadata(call.head.headers)
    var next: () throws -> [UInt8]? = call.request.next
    switch call.head.headers["content-encoding"]?.lowercased() ?? "identity" {
    case "identity": break
    case "gzip": next = try Gzip(compresses: false, call.request.next).next
    case let other: throw Failure("Content-Encoding is \"\(other.prefix(80))\"; accepted: gzip, identity")
    }
    var written: [JSON] = []
    switch call.mediaType {
    case "application/octet-stream":
      guard let path else { throw Failure("path is missing") }
      written = [try write(path, metadata, next)]
    case "multipart/form-data":
      let form = try Multipart(type: call.head.headers["content-type"] ?? "", next)
      while let part = try form.nextPart() {
        guard part["name"] == "file" else { continue }
        guard let name = path ?? part["filename"], !name.isEmpty else { throw Failure("path and filename are missing") }
        guard written.count < (path == nil ? Self.filesMax : 1) else {
          throw Failure("there are too many files; accepted: one with path, \(Self.filesMax) without")
        }
        written.append(try write(name, metadata, form.nextPiece))
      }
    case let other:
      throw Failure("Content-Type is \"\(other.prefix(80))\"; accepted: application/octet-stream, multipart/form-data")
    }
    try agent.syncOwnDisk()
    try call.respond(JSON.array(written).bytes())
  }

  /// In place, as watchers, links and programs that have it open expect. An upload that breaks off changes no file.
  private func write(_ name: String, _ metadata: Metadata, _ next: () throws -> [UInt8]?) throws -> JSON {
    let path = try account.resolve(name)
    try account.makeDirectories(path.parent)
    var status = stat()
    let isNew = stat(path, &status) != 0
    guard isNew || status.st_mode & S_IFMT == S_IFREG else { throw Failure("path '\(path)' is not a regular file") }
    let file = try FileDescriptor.open(path, O_WRONLY | O_CREAT | O_NONBLOCK, mode: 0o644)
    do {
      if isNew {
        while let piece = try next() { try file.writeAll(piece) }
      } else {
        let staged = try unnamedFile()
        while let piece = try next() { try staged.writeAll(piece) }
        try overwrite(file, with: staged, path)
      }
      // Some file systems have no owners.
      if isNew || status.st_uid != account.id { fchown(file.raw, account.id, account.groups[0]) }
      try metadata.replace(at: path)
      // Files in /proc and /sys cannot be synced.
      if !agent.ownsDisk, fsync(file.raw) != 0, errno != EINVAL { throw SystemError("write", path, errno: errno) }
    } catch {
      if isNew { unlink(Files.resolved(path)) }
      throw error
    }
    return [
      "name": .string(path.lastComponent), "path": .string(path), "type": "file", "metadata": JSON(metadata.values),
    ]
  }

  /// Not by O_TMPFILE, which overlayfs lacks before Linux 6.10.
  private func unnamedFile() throws -> FileDescriptor {
    // On the sandbox's disk, where no client watches.
    let path = "\(agent.directory)/upload-\(UInt64.random(in: 0 ... .max))"
    defer { unlink(path) }
    return try FileDescriptor.open(path, O_RDWR | O_CREAT | O_EXCL, mode: 0o600)
  }

  private func overwrite(_ file: borrowing FileDescriptor, with staged: borrowing FileDescriptor, _ path: String) throws
  {
    let size = lseek(staged.raw, 0, SEEK_END)
    // A full disk is found before the old contents are touched.
    if size > 0, cagent_reserve(file.raw, 0, size) != 0, errno == ENOSPC {
      throw SystemError("write", path, errno: errno)
    }
    var offset: off_t = 0
    while offset < size {
      guard sendfile(file.raw, staged.raw, &offset, size - offset) > 0 else {
        throw SystemError("write", path, errno: errno)
      }
    }
    if ftruncate(file.raw, size) != 0 { throw SystemError("write", path, errno: errno) }
  }
}
