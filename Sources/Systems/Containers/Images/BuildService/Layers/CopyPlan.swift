import Archive
import Containerfile
import Images
import Model
import System

/// The layer that a `COPY`, `ADD` or `WORKDIR` adds. It is worked out without writing anything, so that no link in an
/// image can lead a write astray.
struct CopyPlan {
  private enum Content {
    case folder
    case file(LayerFile)
    case text([UInt8])
  }

  private static let countMax = 3_000_000

  private let root: LayerFile
  private let cancellation: Cancellation
  private let owner: (user: UInt32, group: UInt32)?
  private let mode: ModeChange?
  private let now = Timestamp.now().milliseconds / 1000
  private var planned: [TreePath: (content: Content, attributes: FileAttributes)] = [:]
  /// Folders of the image that were looked up.
  private var folders: [TreePath: LayerFile?] = [:]

  /// - Parameter root: of the image so far.
  init(over root: LayerFile, owner: String?, mode: ModeChange? = nil, _ cancellation: Cancellation) throws {
    self.root = root
    self.mode = mode
    self.cancellation = cancellation
    self.owner = try owner.map { try Self.ids(of: $0, in: root) }
  }

  func write(to sink: @escaping Workspace.Sink) throws {
    try LayerArchive.write(to: sink, cancellation) { archive in
      for (path, item) in planned.sorted(by: { $0.key.bytes.lexicographicallyPrecedes($1.key.bytes) }) {
        switch item.content {
        case .folder: try archive.add(folder: path, item.attributes)
        case .file(let file): try archive.add(file, as: path, item.attributes)
        case .text(let bytes): try archive.add(bytes, as: path, item.attributes)
        }
      }
    }
  }

  // MARK: Instructions

  /// `WORKDIR`
  mutating func add(folder path: String) throws {
    let path = try resolve(path.utf8)
    if try kind(at: path) != .folder { try makeFolders(path) }
  }

  mutating func add(_ step: CopyStep, _ sources: CopySources, _ workspace: Workspace) throws {
    let destination = try resolve(step.destination.utf8)
    let isIntoFolder = try step.isIntoFolder || step.keepsParents || kind(at: destination) == .folder
    let count = sources.all.count + step.texts.count
    guard isIntoFolder || count <= 1 || sources.all.contains(where: { $0.file.kind == .folder }) else {
      throw APIError(.invalid, "\(count) files cannot be copied to one; end the destination with a /")
    }
    func place(_ name: ArraySlice<UInt8>) -> [UInt8] {
      Array(step.destination.utf8) + (isIntoFolder || count > 1 ? [0x2F] + name : [])
    }
    for source in sources.all {
      if source.unpacks, source.file.kind == .file,
        let archive = try workspace.unpack(
          try source.file.open(), size: source.file.size, proceeds: { [cancellation] in cancellation.proceeds })
      {
        try makeFolders(destination)
        try add(contentsOf: LayerFile(layers: [archive.files]), to: destination, sources, sources.exclusions.top) {
          archive.implied.contains($0.place) ? nil : try $0.attributes()
        }
      } else if source.file.kind == .folder, !step.keepsParents || source.path.isTop {
        try makeFolders(destination)
        try add(contentsOf: source.file, to: destination, sources, sources.exclusions.top, sources.attributes)
      } else {
        let path = try parentMade(place(step.keepsParents ? source.path.bytes : source.path.name))
        try add(source.file, at: path, sources, sources.exclusions.top, sources.attributes)
      }
    }
    for text in step.texts {
      let path = try parentMade(place(ArraySlice(text.name.utf8)))
      try put(.text(Array(text.contents.utf8)), at: path, changed(FileAttributes(mode: 0o644, seconds: now), .file))
    }
  }

  // MARK: Files

  /// The attributes of a source; `nil` for a folder that has none of its own.
  private typealias Attributes = (LayerFile) throws -> FileAttributes?

  private mutating func add(
    contentsOf folder: LayerFile, to target: TreePath, _ sources: CopySources, _ place: IgnoreRules.Place,
    _ attributes: Attributes
  ) throws {
    for (file, place) in try sources.children(of: folder, place) {
      if let path = target.appending(file.place.name) { try add(file, at: path, sources, place, attributes) }
    }
  }

  private mutating func add(
    _ file: LayerFile, at path: TreePath, _ sources: CopySources, _ place: IgnoreRules.Place, _ attributes: Attributes
  ) throws {
    let own = try attributes(file).map { changed($0, file.kind) }
    guard file.kind == .folder else { return try own.map { try put(.file(file), at: path, $0) } ?? () }
    // Such as /bin, which leads to usr/bin and has to stay a link.
    let target = try kind(at: path) == .link ? try resolve(path.bytes) : path
    try makeFolders(target)
    if let own, target == path { planned[path]?.attributes = own }
    try add(contentsOf: file, to: target, sources, place, attributes)
  }

  private mutating func put(_ content: Content, at path: TreePath, _ attributes: FileAttributes) throws {
    try cancellation.check()
    guard try kind(at: path) != .folder else { throw APIError(.invalid, "a file cannot replace the folder /\(path)") }
    guard planned.count < Self.countMax else { throw APIError(.invalid, "more than \(Self.countMax) files are copied") }
    planned[path] = (content, attributes)
  }

  /// With `--chown` and `--chmod`.
  private func changed(_ attributes: FileAttributes, _ kind: LayerFile.Kind) -> FileAttributes {
    var attributes = attributes
    if let owner { (attributes.user, attributes.group) = owner }
    if let mode, kind != .link { attributes.mode = mode.apply(to: attributes.mode, isFolder: kind == .folder) }
    return attributes
  }

  /// Puts a folder and those above it into the layer: as the image has them, or new.
  private mutating func makeFolders(_ path: TreePath) throws {
    for folder in path.lineage {
      guard [nil, .folder].contains(try kind(at: folder)) else {
        throw APIError(.invalid, "/\(folder) is not a folder")
      }
      guard planned[folder] == nil else { continue }
      try cancellation.check()
      let new = FileAttributes(mode: 0o755, user: owner?.user ?? 0, group: owner?.group ?? 0, seconds: now)
      planned[folder] = (.folder, try present(at: folder)?.attributes() ?? new)
    }
  }

  /// The place of a file. A link at the very end is replaced, not followed.
  private mutating func parentMade(_ name: [UInt8]) throws -> TreePath {
    guard let written = TreePath(name), !written.isTop,
      let path = try resolve(written.parent.bytes).appending(written.name)
    else { throw APIError(.invalid, "\(String(showing: name)) is not the name of a file") }
    try makeFolders(path.parent)
    return path
  }

  // MARK: The image with what is planned

  private mutating func present(at path: TreePath) throws(APIError) -> LayerFile? {
    if path.isTop { return root }
    if let known = folders[path] { return known }
    let file = try present(at: path.parent)?.child(path.name)
    if file?.kind == .folder || planned[path] != nil { folders[path] = .some(file) }
    return file
  }

  private mutating func kind(at path: TreePath) throws(APIError) -> LayerFile.Kind? {
    switch planned[path]?.content {
    case .folder: .folder
    case .text: .file
    case .file(let file): file.kind
    case nil: try present(at: path)?.kind
    }
  }

  private mutating func resolve(_ path: some Collection<UInt8>) throws(APIError) -> TreePath {
    try LayerFile.resolve(path) { path throws(APIError) in
      guard let item = planned[path] else { return try present(at: path)?.target() }
      if case .file(let file) = item.content { return try file.target() }
      return nil
    }
  }

  // MARK: Owners

  /// `USER` or `USER:GROUP`, each a number, or a name in the image. A number alone is the group, too.
  private static func ids(of owner: String, in root: LayerFile) throws -> (user: UInt32, group: UInt32) {
    func numbers(_ name: Substring, in path: String) throws -> (UInt32, UInt32) {
      if let number = UInt32(name), number != .max { return (number, number) }
      var bytes: [UInt8] = []
      if let file = try root.file(following: path.utf8), file.kind == .file { bytes = try file.open().readAll() }
      for line in String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isNewline) {
        let fields = line.split(separator: ":", omittingEmptySubsequences: false)
        if fields.count > 3, fields[0] == name, let id = UInt32(fields[2]) { return (id, UInt32(fields[3]) ?? id) }
      }
      if name == "root" || name.isEmpty { return (0, 0) }
      throw APIError(
        .invalid, "\(String(showing: name.utf8)) is not in \(path) of the image; add it first, or write a number")
    }
    let names = owner.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
    let (user, group) = try numbers(names[0], in: "/etc/passwd")
    return (user, names.count > 1 && !names[1].isEmpty ? try numbers(names[1], in: "/etc/group").0 : group)
  }
}
