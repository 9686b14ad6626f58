import Bytes
import Crypto
import Glibc
import JSON
import Model
import Records
import System

/// A record that a holder, such as a cell, needs an image. Each is a file in the store.
struct Hold: Sendable, Hashable {
  var holder: ExactString
  var owner: ExactString
  /// The digest of the image.
  var digest: String

  fileprivate static let recordKind = "aether-image-holder"

  fileprivate var record: JSON {
    ["holder": .string(holder.text), "owner": .string(owner.text), "image": .string(digest)]
  }

  fileprivate init(_ bytes: [UInt8]) throws(RecordError) {
    let record = try CheckedDocument.decode(Self.recordKind, bytes)
    holder = ExactString(try record.text("holder"))
    owner = ExactString(try record.text("owner"))
    digest = try record.text("image")
  }

  init(holder: String, owner: String, digest: String) {
    self.holder = ExactString(holder)
    self.owner = ExactString(owner)
    self.digest = digest
  }
}

/// All holds, indexed by holder and by image. There is one for every cell, so no lookup scans them all.
struct Holds: Sendable {
  private var byHolder: [ExactString: Set<Hold>] = [:]
  private var byImage: [ImageCatalog.Key: Set<ExactString>] = [:]

  var holders: some Collection<ExactString> { byHolder.keys }

  func holders(of digest: String, owner: ExactString) -> Set<ExactString> {
    byImage[ImageCatalog.Key(owner: owner, digest: digest)] ?? []
  }

  func holds(of holder: String) -> Set<Hold> { byHolder[ExactString(holder)] ?? [] }

  mutating func insert(_ hold: Hold) {
    byHolder[hold.holder, default: []].insert(hold)
    byImage[ImageCatalog.Key(owner: hold.owner, digest: hold.digest), default: []].insert(hold.holder)
  }

  mutating func remove(_ hold: Hold) {
    let image = ImageCatalog.Key(owner: hold.owner, digest: hold.digest)
    byHolder[hold.holder]?.remove(hold)
    byImage[image]?.remove(hold.holder)
    if byHolder[hold.holder]?.isEmpty == true { byHolder[hold.holder] = nil }
    if byImage[image]?.isEmpty == true { byImage[image] = nil }
  }
}

extension StoreFolder {
  private func file(of hold: Hold) -> String { "\(holders)/\(Hex.encode(Digest.sha256(hold.record.bytes())))" }

  /// Writes the file of a hold.
  ///
  /// - Parameter isDurable: Whether it must survive a power cut. It survives a killed daemon in any case.
  func add(_ hold: Hold, isDurable: Bool = false) throws(SystemError) {
    try Files.replace(
      file(of: hold), with: CheckedDocument.encode(Hold.recordKind, hold.record), mode: 0o600, durable: isDurable)
  }

  func remove(_ hold: Hold) { unlink(file(of: hold)) }

  /// Reads the holds that the daemon's last run has left, and deletes incomplete files.
  func holds() throws(SystemError) -> Holds {
    var holds = Holds()
    for name in try Files.names(in: holders) {
      let file = "\(holders)/\(name)"
      let bytes = try Files.read(file)
      if let hold = try? Hold(bytes), self.file(of: hold) == file {
        holds.insert(hold)
      } else {
        unlink(file)
      }
    }
    return holds
  }
}
