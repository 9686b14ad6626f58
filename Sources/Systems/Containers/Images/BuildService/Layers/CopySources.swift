import Archive
import Containerfile
import Model

/// The files that the sources of a `COPY` name.
struct CopySources: Sendable {
  struct Source: Sendable {
    /// As it was matched; for `--parents`, the part that is kept.
    var path: TreePath
    /// What that leads to.
    var file: LayerFile
    /// If it is an archive.
    var unpacks: Bool
  }

  private static let countMax = 200_000

  private(set) var all: [Source] = []
  let exclusions: IgnoreRules
  /// Files of the context belong to user 0.
  let keepsOwners: Bool

  /// - Parameter root: of the context, stage or image.
  init(_ step: CopyStep, in root: LayerFile, _ cancellation: Cancellation) throws {
    (exclusions, keepsOwners) = (step.exclusions, step.from != nil)
    for source in step.sources {
      // `a/./b` keeps the parents from `b` on.
      let pivot = step.keepsParents ? source.firstRange(of: "/./") : nil
      let skipped = pivot.map { parts(ofPath: String(source[..<$0.lowerBound])).count } ?? 0
      let literal = parts(ofPath: source).joined(separator: "/").utf8
      // Names such as [id].tsx are not meant as patterns if they exist.
      let paths =
        try root.file(following: literal) != nil
        ? [TreePath(Array(literal)) ?? .top] : try Self.matches(source, in: root, step.keepsParents, cancellation)
      let before = all.count
      for path in paths {
        guard let file = try root.file(following: path.bytes) else { continue }
        let kept = path.bytes.split(separator: 0x2F).dropFirst(skipped).joined(separator: [0x2F])
        all.append(Source(path: TreePath(Array(kept)) ?? .top, file: file, unpacks: step.unpacks))
      }
      guard all.count <= Self.countMax else { throw Self.tooMany }
      // A pattern may match nothing, which is how files are made optional.
      guard all.count == before, parts(ofPath: source).allSatisfy({ Wildcard($0).literal != nil }) else { continue }
      let place = step.from ?? "the context, or is ignored, or is a link that points outside it"
      throw APIError(.invalid, "\(String(showing: source.utf8)) is not in \(place)")
    }
    all.removeAll { $0.file.kind != .folder && exclusions.top.entering(Array($0.path.name)).isIgnored }
  }

  /// Adds what was fetched for a remote source.
  mutating func add(_ file: LayerFile, of source: RemoteSource) {
    let name = source.repository == nil ? source.name : []
    guard name.isEmpty || !exclusions.top.entering(name).isIgnored else { return }
    all.append(Source(path: TreePath(name) ?? .top, file: file, unpacks: source.unpacks))
  }

  private static let tooMany = APIError(.invalid, "the sources match more than \(countMax) files; name their folder")

  /// - Parameter descends: `**` stands for any number of folders.
  private static func matches(
    _ pattern: String, in root: LayerFile, _ descends: Bool, _ cancellation: Cancellation
  ) throws -> [TreePath] {
    var paths: Set<TreePath> = [.top]
    for part in parts(ofPath: pattern) {
      let (wildcard, isRecursive) = (Wildcard(part), descends && part == "**")
      var (folders, found) = (Array(paths), isRecursive ? paths : [])
      while let path = folders.popLast() {
        try cancellation.check()
        guard let folder = try root.file(following: path.bytes) else { continue }
        for name in try wildcard.literal.map({ [Array($0.utf8)] }) ?? folder.names() where wildcard.matches(name) {
          guard let file = try folder.child(name), let next = path.appending(name[...]) else { continue }
          if found.insert(next).inserted, isRecursive, file.kind == .folder { folders.append(next) }
        }
        guard found.count <= countMax else { throw tooMany }
      }
      paths = found
    }
    return paths.sorted { $0.bytes.lexicographicallyPrecedes($1.bytes) }
  }

  func attributes(of file: LayerFile) throws -> FileAttributes {
    var attributes = try file.attributes()
    if !keepsOwners { (attributes.user, attributes.group) = (0, 0) }
    return attributes
  }

  /// The files in a folder that `--exclude` leaves.
  func children(of folder: LayerFile, _ place: IgnoreRules.Place) throws -> [(LayerFile, IgnoreRules.Place)] {
    try folder.children().map { ($0, place.entering(Array($0.place.name))) }
      .filter { !$1.isIgnored || ($0.kind == .folder && $1.mayHaveExceptions) }
  }

  /// A digest of names, attributes and contents, but not of times.
  func fingerprint(_ cancellation: Cancellation) throws -> String {
    try LayerArchive.measure(cancellation) { archive in
      func add(_ file: LayerFile, as path: TreePath, _ place: IgnoreRules.Place) throws {
        var attributes = try attributes(of: file)
        attributes.seconds = 0
        try archive.add(file, as: path, attributes)
        for (child, place) in try children(of: file, place) {
          if let path = path.appending(child.place.name) { try add(child, as: path, place) }
        }
      }
      for (index, source) in all.enumerated() {
        try add(source.file, as: TreePath(Array("\(index)/".utf8) + source.path.bytes) ?? .top, exclusions.top)
      }
    }.0
  }
}
