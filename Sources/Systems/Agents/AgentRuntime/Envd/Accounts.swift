import Glibc
import System

/// A user of the sandbox.
struct Account {
  /// The user of requests that name none.
  static let usual = "user"

  var name: String
  var id: uid_t
  /// The primary one first.
  var groups: [gid_t]
  var home: String
  var shell: String

  var variables: [String: String] { ["HOME": home, "USER": name, "LOGNAME": name] }

  /// Absolute, and without `.` and `..`. Others are relative to the home directory.
  func resolve(_ path: String) throws -> String {
    guard !path.utf8.contains(0), path.utf8.count < 4096 else {
      throw Failure("path has a NUL, or more than 4095 bytes")
    }
    var parts = path.utf8.split(separator: 47).map(\.text)
    if path.utf8.first != 47 {
      parts = home.utf8.split(separator: 47).map(\.text) + parts.dropFirst(parts.first == "~" ? 1 : 0)
    }
    let clean = parts.reduce(into: [String]()) { clean, part in
      if part == ".." { _ = clean.popLast() } else if part != "." { clean.append(part) }
    }
    return "/" + clean.joined(separator: "/")
  }

  /// Those that were missing become the user's.
  ///
  /// - Returns: whether the last one was missing.
  @discardableResult
  func makeDirectories(_ path: String) throws -> Bool {
    if Files.isDirectory(path) { return false }
    try makeDirectories(path.parent)
    guard try Files.makeDirectory(path, mode: 0o755) else {
      // Another request may have made it meanwhile.
      if Files.isDirectory(path) { return false }
      throw SystemError("mkdir", path, errno: ENOTDIR)
    }
    if chown(path, id, groups[0]) != 0 { throw SystemError("chown", path, errno: errno) }
    return true
  }
}

/// `/etc/passwd` and `/etc/group` as they are now. A static program cannot ask NSS.
struct Accounts {
  private struct Row {
    var fields: [String]
    var id: UInt32
  }

  private let users = rows("/etc/passwd", fields: 7)
  private let groups = rows("/etc/group", fields: 4)

  /// An image may lack the file.
  private static func rows(_ path: String, fields count: Int) -> [Row] {
    ((try? Files.read(path)) ?? []).split(separator: 10).compactMap { line in
      let fields = line.split(separator: 58, omittingEmptySubsequences: false).map(\.text)
      return fields.count < count ? nil : UInt32(fields[2]).map { Row(fields: fields, id: $0) }
    }
  }

  /// The first number from 1000 that no user and no group has.
  var freeID: UInt32 {
    let taken = Set((users + groups).map(\.id))
    return (1000...).first { !taken.contains($0) } ?? 1000
  }

  func userName(_ id: uid_t) -> String { users.first { $0.id == id }?.fields[0] ?? "\(id)" }
  func groupName(_ id: gid_t) -> String { groups.first { $0.id == id }?.fields[0] ?? "\(id)" }
  func hasUser(_ name: String) -> Bool { users.contains { $0.fields[0] == name } }
  func groupID(_ name: String) -> gid_t? { groups.first { $0.fields[0] == name }?.id }

  /// - Parameter text: `USER` or `USER:GROUP`, each a name or a number.
  func named(_ text: String) throws -> Account {
    let parts = text.split(separator: ":", maxSplits: 1).map(String.init)
    let found = users.first { $0.fields[0] == parts.first } ?? users.first { $0.fields[2] == parts.first }
    guard let user = found,
      let primary = parts.count == 2 ? groupID(parts[1]) ?? gid_t(parts[1]) : gid_t(user.fields[3])
    else {
      throw Failure(.unauthenticated, "there is no user \"\(text.prefix(80))\"; accepted: a name in /etc/passwd")
    }
    let name = user.fields[0]
    let others = groups.filter { $0.id != primary && $0.fields[3].split(separator: ",").contains(name[...]) }
    return Account(
      name: name, id: user.id, groups: [primary] + others.map(\.id), home: user.fields[5], shell: user.fields[6])
  }
}

extension String {
  /// Of an absolute path.
  var parent: String {
    let slash = utf8.lastIndex(of: 47) ?? startIndex
    return slash == startIndex ? "/" : utf8[..<slash].text
  }

  var lastComponent: String { utf8.split(separator: 47).last?.text ?? "/" }

  func child(_ name: String) -> String { (self == "/" ? "" : self) + "/" + name }
}
