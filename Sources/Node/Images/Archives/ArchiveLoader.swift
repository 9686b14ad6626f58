import Archive
import Bytes
import System

/// Reads an archive of images, or a root file system, in one pass and with little memory.
///
/// Which files are layers is known only at the end, since the manifest often comes last. So each file that is not a document
/// is unpacked as a layer at once.
struct ArchiveLoader {
  /// Files in an archive of images: three for each layer in its oldest form.
  private static let filesMax = 20_000

  private let archive: TarReader
  private let place: LayerPlace
  private let isKnown: @Sendable (String) -> Bool
  private var documents: [TreePath: [UInt8]] = [:]
  private var documentBytes = 0
  private var layers: [TreePath: Result<Member, ImageError>] = [:]
  /// `docker save` writes a layer that occurs in several images once, and then links to it.
  private var links: [TreePath: TreePath] = [:]
  private var fileCount = 0

  private struct Member {
    var layer: LoadedArchive.Layer
    /// Of the file in the archive, which may be compressed.
    var digest: String
  }

  /// - Parameters:
  ///   - place: for all its layers.
  ///   - isKnown: whether the owner has a layer, by the digits of its digest.
  static func load(
    _ content: ContentReader, into place: LayerPlace, isKnown: @escaping @Sendable (String) -> Bool
  ) throws(ImageError) -> LoadedArchive {
    let archive = try LayerWriter.reading { () throws(TarError) in try TarReader { content.next() } }
    var first: [TarEntry] = []
    while let entry = try LayerWriter.reading({ () throws(TarError) in try archive.nextEntry() }) {
      first.append(entry)
      guard let path = TreePath(entry.name), !path.isTop else { continue }
      if isPart(path, entry) {
        content.stopHashing()
        var loader = ArchiveLoader(archive: archive, place: place, isKnown: isKnown)
        return try loader.load(path, entry)
      }
      break
    }
    guard !first.isEmpty else { throw ImageError(.refused, "the archive is empty") }
    var contents = try LayerWriter.unpack(archive, first: first, into: place)
    contents.digest = content.finish()
    return LoadedArchive(layers: [LoadedArchive.Layer(contents: contents, folder: place.folder)])
  }

  private init(archive: TarReader, place: LayerPlace, isKnown: @escaping @Sendable (String) -> Bool) {
    self.archive = archive
    self.place = place
    self.isKnown = isKnown
  }

  /// Whether an archive that starts with this entry contains images, rather than a root file system.
  private static func isPart(_ path: TreePath, _ entry: TarEntry) -> Bool {
    let first = String(decoding: path.firstPart, as: UTF8.self)
    if ["blobs", "oci-layout", "repositories"].contains(first) || first.hasPrefix("sha256:") { return true }
    if first.utf8.count >= 64, first.utf8.prefix(64).allSatisfy({ Character(UnicodeScalar($0)).isHexDigit }) {
      return true
    }
    if path.depth == 2, path.bytes.suffix(10).elementsEqual("/layer.tar".utf8) { return true }
    let endings = [".json", ".tar", ".tar.gz", ".tgz"]
    return path.depth == 1 && entry.kind == .file && endings.contains { first.hasSuffix($0) }
  }

  // MARK: Files

  private mutating func load(_ path: TreePath, _ entry: TarEntry) throws(ImageError) -> LoadedArchive {
    try add(path, entry)
    while let entry = try LayerWriter.reading({ () throws(TarError) in try archive.nextEntry() }) {
      if let path = TreePath(entry.name) { try add(path, entry) }
    }
    let whole = self
    let images = try ImageLayout.images { name throws(ImageError) in
      TreePath(Array(name.utf8)).flatMap { whole.documents[whole.resolved($0)] }
    }
    var needed: [String: LoadedArchive.Layer] = [:]
    for image in images {
      for (file, digest) in zip(image.files, image.document.layers) { needed[digest] = try layer(file, digest) }
    }
    return LoadedArchive(images: images.map(LoadedArchive.Image.init), layers: Array(needed.values))
  }

  private mutating func add(_ path: TreePath, _ entry: TarEntry) throws(ImageError) {
    fileCount += 1
    guard fileCount <= Self.filesMax else {
      throw ImageError(.refused, "an archive of images has more than \(Self.filesMax) files")
    }
    switch entry.kind {
    case .symbolicLink(let target):
      // `../ID/layer.tar`, from the folder of the link.
      let parent = target.starts(with: Array("../".utf8)) ? path.parent.parent : path.parent
      let rest = target.starts(with: Array("../".utf8)) ? Array(target.dropFirst(3)) : target
      links[path] = TreePath(Array(parent.bytes) + [UInt8(ascii: "/")] + rest)
    case .hardLink(let target): links[path] = TreePath(target)
    case .file: try addFile(path, entry)
    case .folder, .fifo, .device: break
    }
  }

  private mutating func addFile(_ path: TreePath, _ entry: TarEntry) throws(ImageError) {
    let first = try block()
    if Self.isDocument(first) {
      documentBytes += Int(entry.size)
      guard documentBytes <= Limits.documentsBytesMax else {
        throw ImageError(.refused, "the documents are longer than \(Limits.documentsBytesMax) bytes")
      }
      var bytes = Array(first ?? UnsafeRawBufferPointer(start: nil, count: 0))
      while let next = try block() { bytes += next }
      documents[path] = bytes
      return
    }
    // Shorter than any archive, such as the version that Docker once wrote beside each layer.
    if entry.size > 0, entry.size < 20 { return }
    do throws(ImageError) { layers[path] = .success(try unpack(path, first)) } catch {
      // It matters only if an image needs the file. After a fault of the archive itself the next entry fails, too.
      if error.kind == .storage { throw error }
      layers[path] = .failure(error)
    }
  }

  /// Whether a file starts like JSON, and not like a layer whose first file has such a name.
  private static func isDocument(_ start: UnsafeRawBufferPointer?) -> Bool {
    guard let start, let first = start.first(where: { ![0x20, 0x09, 0x0A, 0x0D].contains($0) }) else { return false }
    return (first == UInt8(ascii: "{") || first == UInt8(ascii: "["))
      && !start.dropFirst(257).starts(with: "ustar".utf8)
  }

  private func block() throws(ImageError) -> UnsafeRawBufferPointer? {
    try LayerWriter.reading { () throws(TarError) in try archive.nextBlock() }?.bytes
  }

  private func unpack(_ path: TreePath, _ first: UnsafeRawBufferPointer?) throws(ImageError) -> Member {
    let digits = String(decoding: path.name.prefix(64), as: UTF8.self)
    let target = isKnown(digits) ? nil : "\(place.folder)/\(fileCount)"
    if let target { try withDisk { () throws(SystemError) in try Files.makeDirectory(target, mode: 0o700) } }
    let stream = try DecodingStream("image-layer", isHashed: true) { [place] content throws(ImageError) in
      guard let target else { return LayerContents(digest: content.finish()) }
      return try LayerWriter.unpack(content, into: LayerPlace(folder: target, isStacked: true, reserve: place.reserve))
    }
    defer { stream.cancel() }
    if let first { try stream.write(first) }
    while let next = try block() { try stream.write(next) }
    let (contents, digest) = try stream.finish()
    if target == nil, StoreFolder.digits(contents.digest) != digits {
      throw ImageError(.refused, "its name does not match the digest of its contents")
    }
    return Member(layer: LoadedArchive.Layer(contents: contents, folder: target), digest: digest ?? contents.digest)
  }

  // MARK: Layers

  private func resolved(_ path: TreePath) -> TreePath {
    var path = path
    for _ in 0..<8 {
      guard let target = links[path] else { break }
      path = target
    }
    return path
  }

  private func layer(_ file: String, _ digest: String) throws(ImageError) -> LoadedArchive.Layer {
    let name = String(showing: file.utf8)
    guard let path = TreePath(Array(file.utf8)).map(resolved), let result = layers[path] else {
      throw ImageError(.refused, "the layer \(name) is missing")
    }
    let member: Member
    do throws(ImageError) { member = try result.get() } catch { throw error.about("layer \(name)") }
    let isBlob = path.parent.bytes.elementsEqual("blobs/sha256".utf8)
    guard !isBlob || path.name.elementsEqual(StoreFolder.digits(member.digest).utf8) else {
      throw ImageError(.refused, "layer \(name): its digest is \(member.digest)")
    }
    guard member.layer.contents.digest == digest else {
      throw ImageError(
        .refused,
        "layer \(name): its contents have the digest \(member.layer.contents.digest), but the configuration names \(digest)"
      )
    }
    return member.layer
  }
}
