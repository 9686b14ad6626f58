import Logging
import Records
import System

/// Keeps the catalog on the disk. Every write replaces one file, so a crash leaves the catalog before or after it.
///
/// A small catalog is stored in the file `index` alone. A large one would take too long to write at every change, so
/// its `index` is a *base* with a generation, and the file `changes` holds everything that differs from that base. A
/// base is a different kind of record, so that an older daemon that does not read `changes` refuses it instead of
/// deleting the layers that only `changes` names.
///
/// Each write has a revision, which the file `revision` repeats afterwards. A crash can leave that file behind the
/// catalog, but it is ahead only if somebody has put an older catalog in place.
struct ImageIndex {
  private static let singleFileKind = "aether-images"
  private static let baseKind = "aether-images-base"
  private static let changesKind = "aether-images-changes"
  /// The maximum size of a file that `CheckedDocument` can read back. It is enough for some thousand images.
  private static let sizeMax = 16 << 20
  /// The number of images from which the index is written as a base with separate changes.
  private static let baseThreshold = 64

  private let folder: StoreFolder
  /// The generation of the latest base. No file has a later one.
  private var generation = 0
  /// The number of images that may differ from the base before it is rewritten. It is 0 if there is no base, or if the
  /// base is not known to be on the disk.
  private var changesMax = 0
  /// The revision of the catalog that was read or written last, or 0 if its files have none.
  private var revision = 0

  init(_ folder: StoreFolder) { self.folder = folder }

  /// Reads the catalog, together with the changes that apply to it if it is a base.
  mutating func read() throws(ImageError) -> (record: RecordReader, changes: RecordReader?) {
    let (index, changes) = try withDisk { [folder] () throws(SystemError) in
      (try Files.read(folder.index, limit: .max), try Files.readIfPresent(folder.changes, limit: .max))
    }
    let isBase = index.starts(with: Self.baseKind.utf8)
    let record = try reading(folder.index) { () throws(RecordError) in
      let record = try CheckedDocument.decode(isBase ? Self.baseKind : Self.singleFileKind, index)
      generation = isBase ? try record.int("generation") : 0
      revision = try Self.revision(of: record)
      return record
    }
    guard isBase else { return (record, nil) }
    guard let changes else { throw folder.indexFailure(folder.changes, "is missing") }
    let changesFile = try reading(folder.changes) { () throws(RecordError) in
      let record = try CheckedDocument.decode(Self.changesKind, changes)
      return (record: record, generation: try record.int("generation"), revision: try Self.revision(of: record))
    }
    guard changesFile.generation <= generation else {
      throw folder.indexFailure(folder.index, "is of an earlier generation than \(folder.changes)")
    }
    // Changes of an earlier generation are already in the base.
    guard changesFile.generation == generation else { return (record, nil) }
    revision = changesFile.revision
    return (record, changesFile.record)
  }

  /// Calls `read`, and reports a failure as damage to `file`.
  private func reading<Value>(_ file: String, _ read: () throws(RecordError) -> Value) throws(ImageError) -> Value {
    do { return try read() } catch { throw folder.indexFailure(file, "is damaged: \(error)") }
  }

  private static func revision(of record: RecordReader) throws(RecordError) -> Int {
    record.has("revision") ? try record.int("revision") : 0
  }

  /// Throws if the catalog is an older copy and layers would be deleted because of that. Otherwise, layers that the
  /// catalog does not name are left over from interrupted work.
  ///
  /// - Parameter unknownLayers: The number of layers that are about to be deleted because the catalog does not name
  ///   them.
  mutating func refuseOlderCopy(_ catalog: inout ImageCatalog, unknownLayers: Int) throws(ImageError) {
    let bytes = try withDisk { () throws(SystemError) in try Files.readIfPresent(folder.revision) }
    guard let latest = Int(String(decoding: bytes ?? [], as: UTF8.self)), latest > revision else { return }
    guard unknownLayers == 0 else {
      let files = generation == 0 ? folder.index : "\(folder.index) with \(folder.changes)"
      throw ImageError(
        .storage,
        "the index of images \(files) is an older copy, which does not know \(unknownLayers) of the layers. Put the "
          + "latest back, or remove \(folder.revision) to delete those layers and the images that came later")
    }
    // No layer is lost, so this catalog becomes the latest. If the disk is full, the next write records that.
    revision = latest
    try? write(&catalog)
  }

  /// Writes the catalog as the next revision.
  mutating func write(_ catalog: inout ImageCatalog) throws(ImageError) {
    revision += 1
    try store(&catalog)
    recordRevision()
  }

  /// Writes the file `revision`. If this fails or is lost, an older copy of the catalog may go unnoticed.
  private func recordRevision() {
    do {
      try Files.replace(folder.revision, with: Array(String(revision).utf8), mode: 0o600, durable: false)
    } catch {
      ImageStore.logger.warning("cannot record the revision of the index of images", ["error": LogValue(error)])
    }
  }

  /// Writes only the changes if they are few, and the full catalog otherwise.
  private mutating func store(_ catalog: inout ImageCatalog) throws(ImageError) {
    if changesMax > 0, !catalog.changes.hasSteps, catalog.changes.images.count <= changesMax, Files.exists(folder.index)
    {
      return try replace(
        folder.changes, Self.changesKind, catalog.encodeChanges(generation: generation, revision: revision))
    }
    let count = catalog.imageEntries.values.reduce(0) { $0 + $1.count }
    changesMax = 0
    if count < Self.baseThreshold {
      return try writeFullCatalog(&catalog, Self.singleFileKind, generation: nil)
    }
    // A base needs a file of changes. Before the first base, that file may be left over from a catalog that was once
    // large.
    if generation == 0 || !Files.exists(folder.changes) {
      try replace(folder.changes, Self.changesKind, ImageCatalog().encodeChanges(generation: 0, revision: 0))
    }
    generation += 1
    try writeFullCatalog(&catalog, Self.baseKind, generation: generation)
    // This limit balances the cost of writing the changes against that of rewriting the base.
    changesMax = Int(Double(2 * count).squareRoot())
  }

  private func writeFullCatalog(_ catalog: inout ImageCatalog, _ kind: String, generation: Int?) throws(ImageError) {
    try replace(folder.index, kind, catalog.encode(generation: generation, revision: revision))
    catalog.changes = ImageCatalog.Changes()
  }

  private func replace(_ file: String, _ kind: String, _ body: [UInt8]) throws(ImageError) {
    guard body.count < Self.sizeMax else {
      throw ImageError(.storage, "there are too many images for the index; remove some")
    }
    let bytes = CheckedDocument.encode(kind, body: body)
    try withDisk { () throws(SystemError) in try Files.replace(file, with: bytes, mode: 0o600, durable: true) }
  }
}

extension StoreFolder {
  /// Returns the error for a problem with a file of the index, with advice on how to recover.
  func indexFailure(_ file: String, _ problem: String) -> ImageError {
    let files = file == index ? "both it" : index
    return ImageError(
      .storage,
      "the index of images \(file) \(problem). Put it back, or remove \(files) and \(layers) to start without images")
  }
}
