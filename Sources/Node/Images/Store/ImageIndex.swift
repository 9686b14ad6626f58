import Records
import System

/// Keeps the catalog on the disk. Every write replaces one file, so a crash leaves the catalog before or after it.
///
/// A small catalog is the file `index` alone. A large one would take too long to write at every change: its `index` is
/// a *base* with a generation, and `changes` has all that differs from the base of that generation. A base is a record
/// of another kind, so that a daemon that knows no changes refuses it instead of deleting their layers.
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

  init(_ folder: StoreFolder) { self.folder = folder }

  mutating func read() throws(ImageError) -> (record: RecordReader, changes: RecordReader?) {
    let (index, changes) = try withDisk { [folder] () throws(SystemError) in
      (try Files.read(folder.index, limit: .max), try Files.readIfPresent(folder.changes, limit: .max))
    }
    var file = folder.index
    do throws(RecordError) {
      guard index.starts(with: Self.baseKind.utf8) else {
        return (try CheckedDocument.decode(Self.wholeKind, index), nil)
      }
      let base = try CheckedDocument.decode(Self.baseKind, index)
      generation = try base.int("generation")
      file = folder.changes
      let record = try CheckedDocument.decode(Self.changesKind, changes ?? [])
      // Those of an earlier generation are in the base.
      return (base, try record.int("generation", 0...Int64(generation)) == generation ? record : nil)
    } catch {
      throw folder.indexFailure(file, file == folder.changes && changes == nil ? "is missing" : "is damaged: \(error)")
    }
  }

  mutating func write(_ catalog: inout ImageCatalog) throws(ImageError) {
    if changesMax > 0, !catalog.changes.hasSteps, catalog.changes.images.count <= changesMax, Files.exists(folder.index)
    {
      return try replace(folder.changes, Self.changesKind, catalog.encodeChanges(generation: generation))
    }
    let count = catalog.imageEntries.values.reduce(0) { $0 + $1.count }
    changesMax = 0
    if count < Self.largeCount {
      return try writeWhole(&catalog, Self.wholeKind, generation: nil)
    }
    // A base needs that file. Before the first one, it may be left from a catalog that had been large.
    if generation == 0 || !Files.exists(folder.changes) {
      try replace(folder.changes, Self.changesKind, ImageCatalog().encodeChanges(generation: 0))
    }
    generation += 1
    try writeWhole(&catalog, Self.baseKind, generation: generation)
    // Balances the writes of the changes against those of the base.
    changesMax = Int(Double(2 * count).squareRoot())
  }

  private func writeWhole(_ catalog: inout ImageCatalog, _ kind: String, generation: Int?) throws(ImageError) {
    try replace(folder.index, kind, catalog.encode(generation: generation))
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
