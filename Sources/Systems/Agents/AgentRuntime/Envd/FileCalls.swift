import CAgent
import Glibc
import JSON
import System

/// The service `filesystem.Filesystem`. As in E2B it acts as root: the user decides only where relative paths begin,
/// and who owns what is new.
struct FileCalls {
  private static let entriesMax = 100_000

  let call: EnvdCall
  let account: Account

  private func path(_ request: JSON, _ name: String = "path") throws -> String {
    try account.resolve(request.string(name) ?? "")
  }

  /// An empty one would be the home directory.
  private func stated(_ request: JSON, _ name: String) throws -> String {
    guard try request.string(name)?.isEmpty == false, case let path = try path(request, name), path != "/" else {
      throw Failure("\(name) is empty or the root; accepted: a file or directory")
    }
    return path
  }

  func status(_ request: JSON) throws -> JSON { ["entry": try Accounts().entry(path(request))] }

  func makeDirectory(_ request: JSON) throws -> JSON {
    let path = try path(request)
    guard try account.makeDirectories(path) else { throw Failure(.alreadyExists, "directory \(path) already exists") }
    return ["entry": try Accounts().entry(path)]
  }

  func move(_ request: JSON) throws -> JSON {
    let (source, target) = (try stated(request, "source"), try stated(request, "destination"))
    _ = try Workspace.status(source)
    try account.makeDirectories(target.parent)
    if rename(source, target) != 0 {
      guard errno == EXDEV else { throw SystemError("move", "\(source) to \(target)", errno: errno) }
      try moveByCopy(source, to: target)
    }
    return ["entry": try Accounts().entry(target)]
  }

  /// `/tmp` and `/home` may be file systems of their own here, which they are not in E2B.
  private func moveByCopy(_ source: String, to target: String) throws {
    guard !Files.isDirectory(target) || rmdir(target) == 0 else { throw SystemError("move to", target, errno: errno) }
    let child = try Child(["mv", "-f", source, target], in: "/", environment: ["PATH": "/usr/bin:/bin"])
    var errors: [UInt8] = []
    while case .output(let bytes, _) = try child.next() { errors = (errors + bytes).suffix(1000) }
    guard case .exit(0) = try child.next() else { throw Failure(.internal, errors.text) }
  }

  func remove(_ request: JSON) throws -> JSON {
    try Files.removeTree(stated(request, "path"))
    return [:]
  }

  /// Sorted, each directory before its contents. Links below the path are not followed.
  func list() throws {
    let request = try call.message()
    let (root, depth, accounts) = (try path(request), try request.number("depth", upTo: .max) ?? 0, Accounts())
    func contents(_ folder: String, level: Int) throws -> [(path: String, level: Int)] {
      try Files.names(in: folder).sorted { $1.utf8.lexicographicallyPrecedes($0.utf8) }.map {
        (folder.child($0), level)
      }
    }
    var (pending, count, body) = (try contents(root, level: 1), 0, Array(#"{"entries":["#.utf8))
    while let (path, level) = pending.popLast() {
      // It may be gone, or its name not UTF-8.
      guard let entry = try? accounts.entry(path) else { continue }
      guard count < Self.entriesMax else {
        throw Failure("\(root) has more than \(Self.entriesMax) entries; accepted: a smaller depth")
      }
      if count > 0 { body.append(44) }
      entry.write(to: &body)
      count += 1
      if level < depth, entry["permissions"].text.hasPrefix("d") {
        pending += (try? contents(path, level: level + 1)) ?? []
      }
    }
    try call.respond(body + "]}".utf8)
  }
}

extension Accounts {
  /// An `EntryInfo`. That of a link has the type and mode of its target.
  func entry(_ path: String) throws -> JSON {
    var own = stat()
    guard lstat(path, &own) == 0 else { throw SystemError("stat", path, errno: errno == ENOTDIR ? ENOENT : errno) }
    var (followed, target) = (own, String?.none)
    if own.st_mode & S_IFMT == S_IFLNK {
      var text = [UInt8](repeating: 0, count: 4096)
      let count = max(0, readlink(path, &text, 4096))
      target = stat(path, &followed) == 0 ? Files.resolved(path) : text.prefix(count).text
    }
    let types: [mode_t: JSON] = [S_IFDIR: "FILE_TYPE_DIRECTORY", S_IFLNK: "FILE_TYPE_SYMLINK"]
    let letters = [S_IFDIR: "d", S_IFLNK: "L", S_IFIFO: "p", S_IFSOCK: "S", S_IFBLK: "D", S_IFCHR: "Dc"]
    let rights = "rwxrwxrwx".utf8.enumerated().map { own.st_mode & 0o400 >> $0 == 0 ? 45 : $1 }
    let entry: JSON = [
      "name": .string(path.lastComponent), "path": .string(path),
      "type": types[followed.st_mode & S_IFMT] ?? "FILE_TYPE_FILE", "size": .string("\(own.st_size)"),
      "mode": .whole(followed.st_mode & 0o777),
      "permissions": .string((letters[own.st_mode & S_IFMT] ?? "-") + rights.text),
      "owner": .string(userName(own.st_uid)), "group": .string(groupName(own.st_gid)),
      "modifiedTime": .string(Self.timestamp(own.st_mtim)), "metadata": JSON(Metadata(of: path).values),
    ]
    return entry.with(["symlinkTarget": target.map(JSON.string)])
  }

  /// RFC 3339. Clients refuse a whole list for one year that has not four digits.
  private static func timestamp(_ time: timespec) -> String {
    var (seconds, parts, text) = (
      min(max(time.tv_sec, -30_610_224_000), 253_402_300_799), tm(), [UInt8](repeating: 0, count: 32)
    )
    gmtime_r(&seconds, &parts)
    let count = strftime(&text, text.count, "%Y-%m-%dT%H:%M:%S.", &parts)
    return text.prefix(count).text + "\(1_000_000_000 + time.tv_nsec)".dropFirst() + "Z"
  }
}
