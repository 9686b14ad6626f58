import Archive
import Containerfile
import Glibc
import Images
import Model
import System
import TarStreams

/// The files of a commit. They are deleted with the last copy of this value.
///
/// Paths are relative to the top of the repository. A path or a symbolic link that leads out of it is an error.
package struct RepositoryFiles: Sendable {
  /// A folder that a build gets as a context.
  package struct Context: Sendable {
    let path: String
    let rules: IgnoreRules
    let name: String

    /// - Parameter name: The name of the folder in the archive.
    package init(path: String, rules: IgnoreRules, name: String) {
      self.path = path
      self.rules = rules
      self.name = name
    }
  }

  private static let fileBytesMax = 4 << 20
  /// As many as Linux follows in one path.
  private static let linksMax = 40
  private static let slash = UInt8(ascii: "/")

  package let commit: String
  private let top: LayerFile
  private let workspace: Workspace

  init(_ top: LayerFile, commit: String, in workspace: Workspace) {
    self.top = top
    self.commit = commit
    self.workspace = workspace
  }

  /// Returns the content of a file, or `nil` if there is no file at this path. It blocks.
  package func read(_ path: String) throws(APIError) -> [UInt8]? {
    guard let file = try find(path), file.kind == .file else { return nil }
    guard file.size <= Self.fileBytesMax else {
      throw APIError(.tooLarge, "\(String(showing: path.utf8)) has more than \(Self.fileBytesMax >> 20) MiB")
    }
    let descriptor = try file.open()
    do { return try descriptor.readAll(limit: Self.fileBytesMax) } catch {
      throw APIError(.unavailable, "\(String(showing: path.utf8)): \(SystemError.message(errno: error.errno))")
    }
  }

  package func isFolder(_ path: String) throws(APIError) -> Bool { try find(path)?.kind == .folder }

  /// Follows a path part by part, so that the kernel follows no symbolic link.
  private func find(_ path: String) throws(APIError) -> LayerFile? {
    let outside = APIError(.invalid, "\(String(showing: path.utf8)) leads out of the repository")
    var trail: [LayerFile] = []
    var remainingParts = Array(Array(path.utf8).split(separator: Self.slash).reversed())
    var linkCount = 0
    while let part = remainingParts.popLast() {
      if part.elementsEqual(".".utf8) { continue }
      if part.elementsEqual("..".utf8) {
        guard trail.popLast() != nil else { throw outside }
        continue
      }
      guard !part.contains(0), let file = try (trail.last ?? top).child(part) else { return nil }
      guard let target = try file.target() else {
        trail.append(file)
        continue
      }
      linkCount += 1
      guard target.first != Self.slash else { throw outside }
      guard linkCount <= Self.linksMax else {
        throw APIError(.invalid, "\(String(showing: path.utf8)) passes through more than \(Self.linksMax) links")
      }
      remainingParts += target.split(separator: Self.slash).reversed()
    }
    return trail.last ?? top
  }

  // MARK: Build contexts

  /// Writes folders as a tar archive. Symbolic links stay links, which a build resolves inside their context.
  package func archive(_ contexts: [Context], to sink: @escaping @Sendable ([UInt8]) async throws -> Void) async throws
  {
    try await TarStream.write(
      { output in
        let writer = try TarWriter(output)
        for context in contexts {
          guard let folder = try find(context.path) else { continue }
          try Self.add(folder, as: context, to: writer)
        }
        try writer.finish()
      }, to: sink)
  }

  private static func add(_ top: LayerFile, as context: Context, to writer: TarWriter) throws {
    // An ignored folder is added only if an exception applies to something in it.
    var withheld: [TarEntry] = []
    var pending = [(file: top, name: Array(context.name.utf8), place: context.rules.top)]
    while let (file, name, place) = pending.popLast() {
      withheld.removeAll { !name.starts(with: $0.name + [slash]) }
      let entry = try entry(for: file, named: name)
      if place.isIgnored {
        guard file.kind == .folder, place.mayHaveExceptions else { continue }
        withheld.append(entry)
      } else {
        for folder in withheld { try writer.add(folder) }
        withheld = []
        try writer.add(entry)
        if file.kind == .file { try copy(file, to: writer) }
      }
      for childName in try file.names().reversed() {
        guard let child = try file.child(childName) else { continue }
        pending.append((child, name + [slash] + childName, place.entering(childName)))
      }
    }
  }

  /// Git records only whether a file is executable, so the entry has no owner and no time.
  private static func entry(for file: LayerFile, named name: [UInt8]) throws(APIError) -> TarEntry {
    let attributes = FileAttributes(mode: try file.attributes().mode)
    if let target = try file.target() {
      return TarEntry(name: name, kind: .symbolicLink(target), attributes: attributes)
    }
    guard file.kind == .file else { return TarEntry(name: name, kind: .folder, attributes: attributes) }
    return TarEntry(name: name, kind: .file, size: Int64(file.size), attributes: attributes)
  }

  private static func copy(_ file: LayerFile, to writer: TarWriter) throws {
    let descriptor = try file.open()
    var piece = [UInt8](repeating: 0, count: min(file.size, 256 << 10))
    var remaining = file.size
    while remaining > 0 {
      let count = Glibc.read(descriptor.raw, &piece, min(remaining, piece.count))
      if count < 0, errno == EINTR { continue }
      guard count > 0 else { throw SystemError("read", "\(file.place)", errno: count < 0 ? errno : EIO) }
      try piece[..<count].withUnsafeBytes(writer.write)
      remaining -= count
    }
  }
}
