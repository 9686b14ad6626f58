import Logging
import Records
import System

/// Keeps the catalog on the disk. Every write replaces one file, so a crash leaves the catalog before or after it.
///
/// A small catalog is the file `index` alone. A large one would take too long to write at every change: its `index` is
/// a *base* with a generation, and `changes` has all that differs from the base of that generation. A base is a record
/// of another kind, so that a daemon that knows no changes refuses it instead of deleting their layers.
///
/// Each write has a revision, which the file `revision` repeats afterwards. A crash can leave that file behind the
/// catalog, but it is ahead only if somebody has put an older catalog in place.
struct ImageIndex {
  private static let wholeKind = "aether-images"
  private static let baseKind = "aether-images-base"
  private static let changesKind = "aether-images-changes"
  /// What `CheckedDocument` reads again, enough for some thousand images.
  private static let sizeMax = 16 << 20
  /// From so many images on, the index is a base.
  private static let largeCount = 64

  private let folder: StoreFolder
  /// No file has a later one.
  private var generation = 0
  /// How many images may differ from the base; 0: there is none, or it is not known to be on the disk.
  private var changesMax = 0
  /// Of the catalog that was read or written last; 0 if its files have none.
  private var revision = 0

  init(_ folder: StoreFolder) { self.folder = folder }

  mutating func read() throws(ImageError) -> (record: RecordReader, changes: RecordReader?) {
    let (index, changes) = try withDisk { [folder] () throws(SystemError) in
      (try Files.read(folder.index, limit: .max), try Files.readIfPresent(folder.changes, limit: .max))
    }
    let isBase = index.starts(with: Self.baseKind.utf8)
    let record = try reading(folder.index) { () throws(RecordError) in
      let record = try CheckedDocument.decode(isBase ? Self.baseKind : Self.wholeKind, index)
      generation = isBase ? try record.int("generation") : 0
      revision = try Self.revision(of: record)
      return record
    }
    guard isBase else { return (record, nil) }
    guard let changes else { throw folder.indexFailure(folder.changes, "is missing") }
    let later = try reading(folder.changes) { () throws(RecordError) in
      let record = try CheckedDocument.decode(Self.changesKind, changes)
      return (record: record, generation: try record.int("generation"), revision: try Self.revision(of: record))
    }
    guard later.generation <= generation else {
      throw folder.indexFailure(folder.index, "is of an earlier generation than \(folder.changes)")
    }
    // Those of an earlier generation are in the base.
    guard later.generation == generation else { return (record, nil) }
    revision = later.revision
    return (record, later.record)
  }

  private func reading<Value>(_ file: String, _ read: () throws(RecordError) -> Value) throws(ImageError) -> Value {
    do { return try read() } catch { throw folder.indexFailure(file, "is damaged: \(error)") }
  }

  private static func revision(of record: RecordReader) throws(RecordError) -> Int {
    record.has("revision") ? try record.int("revision") : 0
  }

  /// Layers that the catalog does not name are left over from interrupted work, unless the catalog is an older copy.
  ///
  /// - Parameter unknownLayers: how many are about to be deleted for that reason.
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
    // Nothing is lost by it, so it becomes the latest. With a full disk, the next write does that.
    revision = latest
    try? write(&catalog)
  }

  mutating func write(_ catalog: inout ImageCatalog) throws(ImageError) {
    revision += 1
    try store(&catalog)
    noteRevision()
  }

  /// If this fails or is lost, an older copy of the catalog may go unnoticed.
  private func noteRevision() {
    do {
      try Files.replace(folder.revision, with: Array(String(revision).utf8), mode: 0o600, durable: false)
    } catch {
      ImageStore.logger.warning("cannot record the revision of the index of images", ["error": LogValue(error)])
    }
  }

  private mutating func store(_ catalog: inout ImageCatalog) throws(ImageError) {
    if changesMax > 0, !catalog.changes.hasSteps, catalog.changes.images.count <= changesMax, Files.exists(folder.index)
    {
      return try replace(
        folder.changes, Self.changesKind, catalog.encodeChanges(generation: generation, revision: revision))
    }
    let count = catalog.imageEntries.values.reduce(0) { $0 + $1.count }
    changesMax = 0
    if count < Self.largeCount {
      return try writeWhole(&catalog, Self.wholeKind, generation: nil)
    }
    // A base needs that file. Before the first one, it may be left from a catalog that had been large.
    if generation == 0 || !Files.exists(folder.changes) {
      try replace(folder.changes, Self.changesKind, ImageCatalog().encodeChanges(generation: 0, revision: 0))
    }
    generation += 1
    try writeWhole(&catalog, Self.baseKind, generation: generation)
    // Balances the writes of the changes against those of the base.
    changesMax = Int(Double(2 * count).squareRoot())
  }

  private func writeWhole(_ catalog: inout ImageCatalog, _ kind: String, generation: Int?) throws(ImageError) {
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
  func indexFailure(_ file: String, _ problem: String) -> ImageError {
    let files = file == index ? "both it" : index
    return ImageError(
      .storage,
      "the index of images \(file) \(problem). Put it back, or remove \(files) and \(layers) to start without images")
  }
}
