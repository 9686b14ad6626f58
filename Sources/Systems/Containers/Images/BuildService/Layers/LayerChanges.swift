import Archive
import Model

/// Turns the upper directory of an overlay into a layer (https://docs.kernel.org/filesystems/overlayfs.html).
struct LayerChanges {
  /// What the node has put there before a step started: files in /etc, mount points, and the folders above them.
  struct Scaffolding: Sendable {
    private var files: [TreePath: (inode: UInt64, kind: LayerFile.Kind, attributes: FileAttributes)] = [:]

    init() {}

    init(_ upper: LayerFile) throws(APIError) {
      var folders = [upper]
      while let folder = folders.popLast() {
        for file in try folder.children() {
          files[file.place] = (file.inode, file.kind, try file.attributes())
          if file.kind == .folder { folders.append(file) }
        }
      }
    }

    /// Such a file counts even if the step has changed it; a folder only while it is the same.
    fileprivate func has(_ file: LayerFile, _ attributes: FileAttributes) -> Bool {
      guard var known = files[file.place], known.kind == file.kind else { return false }
      known.attributes.seconds = attributes.seconds
      return file.kind != .folder || (known.inode == file.inode && known.attributes == attributes)
    }
  }

  private let archive: LayerArchive
  private let root: LayerFile?
  private let scaffolding: Scaffolding
  /// Folders of the scaffolding that are written only if something in them is.
  private var withheld: [(TreePath, FileAttributes)] = []

  /// - Parameter lower: the root of the layers below; `nil`: not known.
  static func write(
    _ upper: LayerFile, over lower: LayerFile?, without scaffolding: Scaffolding = Scaffolding(),
    to archive: LayerArchive
  ) throws {
    var changes = LayerChanges(archive: archive, root: lower, scaffolding: scaffolding)
    try changes.add(contentsOf: upper, over: lower, isMoved: false)
  }

  private init(archive: LayerArchive, root: LayerFile?, scaffolding: Scaffolding) {
    self.archive = archive
    self.root = root
    self.scaffolding = scaffolding
  }

  private mutating func addWithheld() throws {
    for (path, attributes) in exchange(&withheld, with: []) { try archive.add(folder: path, attributes) }
  }

  /// - Parameters:
  ///   - lower: the folder whose files show through.
  ///   - isMoved: that folder is elsewhere. Layers cannot say so, and get a copy of its files.
  private mutating func add(contentsOf folder: LayerFile, over lower: LayerFile?, isMoved: Bool) throws {
    let names = try folder.names()
    for name in names {
      guard let file = try folder.child(name, showsWhiteouts: true), file.kind != .other else { continue }
      let attributes = try file.attributes()
      if file.kind == .folder {
        try add(folder: file, attributes, in: lower, isMoved: isMoved)
      } else if file.kind == .whiteout {
        guard !isMoved, try root == nil || lower?.child(name) != nil else { continue }
        try addWithheld()
        try archive.hide(name[...], in: folder.place)
      } else if !scaffolding.has(file, attributes) {
        try addWithheld()
        try archive.add(file, as: file.place, attributes, contents: try contents(of: file, in: lower))
      }
    }
    guard isMoved, let lower else { return }
    let covered = Set(names)
    for file in try lower.children() where !covered.contains(Array(file.place.name)) {
      try copy(file, to: folder.place)
    }
  }

  private mutating func add(folder: LayerFile, _ attributes: FileAttributes, in lower: LayerFile?, isMoved: Bool) throws
  {
    let isOpaque = try folder.mark("opaque") == [UInt8(ascii: "y")]
    let redirect = isOpaque ? nil : try folder.mark("redirect")
    let before = try lower?.child(folder.place.name)
    let hides = (isOpaque || redirect != nil) && !isMoved && (root == nil || before?.kind == .folder)
    withheld.append((folder.place, attributes))
    if hides || isMoved || redirect != nil || !scaffolding.has(folder, attributes) { try addWithheld() }
    if hides { try archive.hide(nil, in: folder.place) }
    let merged = isOpaque ? nil : try redirect.map { try follow($0, in: lower) } ?? before
    try add(contentsOf: folder, over: merged, isMoved: isMoved || redirect != nil)
    _ = withheld.popLast()
  }

  /// A redirect is a path from the root, or a name in the same folder.
  private func follow(_ redirect: [UInt8], in lower: LayerFile?) throws -> LayerFile? {
    redirect.first == 0x2F ? try TreePath(redirect).flatMap { try root?.file(at: $0) } : try lower?.child(redirect)
  }

  /// With `metacopy`, a file whose attributes alone have changed has its contents in a layer below.
  private func contents(of file: LayerFile, in lower: LayerFile?) throws -> LayerFile? {
    guard file.kind == .file, root != nil, try file.mark("metacopy") != nil else { return nil }
    let origin = try follow(try file.mark("redirect") ?? Array(file.place.name), in: lower)
    guard origin?.kind == .file else { throw APIError(.internal, "the contents of /\(file.place) are in no layer") }
    return origin
  }

  private func copy(_ file: LayerFile, to folder: TreePath) throws {
    guard let path = folder.appending(file.place.name) else { return }
    try archive.add(file, as: path, try file.attributes())
    for child in try file.children() { try copy(child, to: path) }
  }
}
