import Archive
import Arguments
import Client
import Glibc
import Model
import NodeClient
import System
import TarStreams

/// `aether cp`: files between this machine and a cell.
package enum CopyCommand {
  package static let command = Command(
    "cp", "Copy files and directories into or out of a workload",
    discussion: """
      examples:
        aether cp report.csv shop/api:/data/
        aether cp web:/var/log/. ./logs
        aether cp web:/etc - | tar t
      One side is NAME:PATH, where NAME is that of a workload, KIND/NAME or POD/CONTAINER. If
      DESTINATION exists, a directory is copied into it; otherwise it is copied as DESTINATION. End SOURCE
      with /. to copy only its contents.
      Use - to read or write a tar archive. Write a local name that contains a colon as ./NAME.
      """,
    options: [
      .flag("archive", "a", "Preserve ownership and setuid and setgid bits"),
      .flag("follow-link", "L", "Follow SOURCE if it is a symbolic link"),
      .value("user", "u", "USER", "User, or USER:GROUP, to read or write as in the workload [default: user 0]"),
    ],
    operands: [
      Operand("SOURCE", "PATH, NAME:PATH, or - for standard input", completion: .files),
      Operand("DESTINATION", "PATH, NAME:PATH, or - for standard output", completion: .files),
    ]
  ) { arguments in
    let (source, destination) = (
      Place(arguments.operand("SOURCE") ?? ""), Place(arguments.operand("DESTINATION") ?? "")
    )
    guard let name = source.cell ?? destination.cell, source.cell == nil || destination.cell == nil else {
      let advice = source.cell == nil ? "" : "; start a local path that contains a colon with ./"
      throw UsageError("exactly one of SOURCE and DESTINATION must be NAME:PATH" + advice, path: arguments.path)
    }
    if source.path.isEmpty || destination.path.isEmpty { throw UsageError("a PATH is empty", path: arguments.path) }
    let client = try APIClient(arguments)
    let route = try await client.part(of: name, for: .copy).route
    let copy = Copy(route: route, source: source, destination: destination, arguments: arguments, client: client)
    try await Transfer.explaining { try await source.cell == nil ? copy.intoCell() : copy.outOfCell() }
    return 0
  }
}

/// An operand of `cp`.
private struct Place {
  var cell: String?
  var path: String

  init(_ text: String) {
    let name = String(decoding: text.utf8.prefix { $0 != UInt8(ascii: ":") }, as: UTF8.self)
    let isLocal = name == text || name.isEmpty || name.hasPrefix("/") || name.hasPrefix(".")
    cell = isLocal ? nil : name
    path = isLocal ? text : String(decoding: text.utf8.dropFirst(name.utf8.count + 1), as: UTF8.self)
  }

  init(path: String) { self.path = path }

  private var parts: [String] {
    path.utf8.split(separator: UInt8(ascii: "/")).map { String(decoding: $0, as: UTF8.self) }
  }
  /// The last part; `nil` where the path stands for the contents of a directory.
  var name: String? { parts.last.flatMap { $0 == "." || $0 == ".." ? nil : $0 } }
  var parent: String { (path.utf8.first == UInt8(ascii: "/") ? "/" : "./") + parts.dropLast().joined(separator: "/") }
}

private struct Copy {
  let route: String
  let source, destination: Place
  let arguments: ParsedArguments
  let client: APIClient

  private func transfer(_ query: [(String, String?)]) -> Transfer {
    let query = (query + [("user", arguments.value("user"))]).compactMap { name, value in
      value.map { "\(name)=\(APIClient.segment($0))" }
    }
    return Transfer(route + "?" + query.joined(separator: "&"), client)
  }

  func intoCell() async throws {
    let owners = ("keepOwners", arguments.flag("archive") ? "true" : nil)
    if source.path == "-" { return try await transfer([("path", destination.path + "/."), owners]).upload(file: "-") }
    var status = stat()
    let follows = arguments.flag("follow-link") || source.path.hasSuffix("/")
    guard (follows ? stat(source.path, &status) : lstat(source.path, &status)) == 0 else {
      throw APIError(.invalid, "\(source.path): \(SystemError.message(errno: errno))")
    }
    guard [S_IFREG, S_IFDIR, S_IFLNK, S_IFIFO].contains(status.st_mode & S_IFMT) else {
      throw APIError(.invalid, "\(source.path): devices and sockets are not copied")
    }
    let real = follows && source.name != nil ? Place(path: Files.resolved(source.path)) : source
    try await transfer([("path", destination.path), ("name", source.name), owners]).upload { sink in
      try await TarStream.write(
        { output in
          guard let name = real.name else { return try FolderArchive.write(real.path, to: output) }
          try FolderArchive.write(name, in: real.parent, to: output)
        }, to: sink)
    }
  }

  func outOfCell() async throws {
    let follows = ("followLink", arguments.flag("follow-link") ? "true" : nil)
    if destination.path == "-" {
      return try await transfer([("path", source.path), follows]).download(to: STDOUT_FILENO)
    }
    // A link to a file stands for that file.
    let target = Place(path: Files.resolved(destination.path))
    let isInto = Files.isDirectory(target.path) || target.name == nil
    let (folder, name) = isInto ? (target.path, source.name) : (target.parent, target.name)
    // Only a directory can become `new/`.
    let path = source.path + (!isInto && destination.path.hasSuffix("/") ? "/" : "")
    let (from, to, isExact) = (try Self.path(source.name), try Self.path(name), arguments.flag("archive"))
    try await transfer([("path", path), follows]).download { next in
      try await TarStream.read(from: next) { archive in
        try Extraction(into: folder, isExact: isExact).unpack(archive) { path in
          // The cell decides what the archive contains, and must not reach the neighbours of what was asked for.
          guard path.isWithin(from) else { throw APIError(.invalid, "the cell sent \(path), which was not asked for") }
          let placed = TreePath(to.bytes + [UInt8(ascii: "/")] + path.bytes.dropFirst(from.bytes.count))
          return placed?.isTop == true ? nil : placed
        }
      }
    }
  }

  private static func path(_ name: String?) throws(APIError) -> TreePath {
    guard let path = TreePath(Array((name ?? "").utf8)) else { throw APIError(.invalid, "a PATH is not valid") }
    return path
  }
}
