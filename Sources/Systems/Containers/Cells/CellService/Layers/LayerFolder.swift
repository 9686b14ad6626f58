import Archive
import ContainersSchema
import Control
import Glibc
import Images
import JSON
import Model
import System

/// The folder with a cell's writable layer, and a record of the cell and its processes. All functions block.
public struct LayerFolder: Sendable {
  struct Record: Sendable, Equatable {
    var cell: Typed<V1.Cell>
    /// The digest of the image below the layer. The files fit no other image.
    var image: String
    /// The fingerprint of the spec that the cell was created from.
    var fingerprint: String
  }

  let path: String

  private var recordFile: String { "\(path)/\(ImageStore.snapshotRecord)" }
  private var processesFolder: String { path + "/processes" }
  /// Whether the layer has a record, and so outlasts its cell on the node. It is also true if that cannot be
  /// determined.
  var isKept: Bool { access(recordFile, F_OK) == 0 || errno != ENOENT }

  /// Returns the record, or `nil` if the layer is not kept.
  func read() throws -> Record? {
    guard isKept else { return nil }
    guard let json = try? JSON.parse(Files.read(recordFile, limit: .max)), let record = try Record(json) else {
      throw APIError(.failedPrecondition, "\(recordFile) is unreadable, or of a later version")
    }
    return record
  }

  func write(_ record: Record) throws {
    try Files.replace(recordFile, with: record.json.bytes(), mode: 0o600, durable: true)
  }

  /// Records a process of the cell, or removes its record if `process` is `nil`.
  func note(_ process: Typed<V1.Process>?, uid: String) throws {
    guard let process else { return try Files.removeTree("\(processesFolder)/\(uid)") }
    try Files.makeDirectory(processesFolder, mode: 0o700)
    try Files.replace("\(processesFolder)/\(uid)", with: process.untyped.json.bytes(), mode: 0o600, durable: false)
  }

  /// Returns the recorded processes, with names relative to the cell's. Those that do not always restart are marked as
  /// stopped.
  public func parts() -> [Resource] {
    let uids = ((try? Files.names(in: processesFolder)) ?? []).filter { !$0.hasSuffix(".new") }
    // These files are not synced, so a power cut may have damaged one.
    let found = uids.compactMap { try? Resource(json: JSON.parse(Files.read("\(processesFolder)/\($0)", limit: .max))) }
    let latest = Dictionary(
      found.compactMap(Typed<V1.Process>.init(_:)).map { (ResourceName.leaf($0.metadata.name), $0) }
    ) {
      $0.metadata.createdAt > $1.metadata.createdAt ? $0 : $1
    }
    return latest.map { name, process in
      let alwaysRestarts = process.spec.restart.policy == .always
      let metadata = Metadata(
        name: name, owner: process.metadata.owner, labels: process.metadata.labels,
        finalizers: process.metadata.finalizers)
      var spec = process.spec
      if !alwaysRestarts { spec.stopped = true }
      return Typed<V1.Process>(metadata: metadata, spec: spec).untyped
    }
  }

  /// Whether the layer has only folders and what creating a cell leaves behind: mount points and some files in `/etc`.
  var isBlank: Bool {
    var record = stat()
    guard Files.exists(path + "/upper"), stat(recordFile, &record) == 0 else { return false }
    let createdAt = (record.st_mtim.tv_sec, record.st_mtim.tv_nsec)
    let provided = Set(["hosts", "hostname", "resolv.conf"].map { TreePath(Array("etc/\($0)".utf8)) })
    let mountTable = TreePath(Array("etc/mtab".utf8))
    let marker = TreePath(Array(".dockerenv".utf8))
    let walked: Void? = try? FolderArchive.walk(path + "/upper") { path, status, _ in
      let isMountPoint = status.st_size == 0 && (status.st_ctim.tv_sec, status.st_ctim.tv_nsec) <= createdAt
      let type = status.st_mode & S_IFMT
      // The node writes these two each time that it creates the cell.
      let isEngineFile =
        (path == mountTable && type == S_IFLNK) || (path == marker && type == S_IFREG && status.st_size == 0)
      guard type == S_IFDIR || isMountPoint || isEngineFile || provided.contains(path) else {
        throw CancellationError()
      }
      return true
    }
    return walked != nil
  }

  /// Prepares the layer for mounting. Version 0.1.0 mounted it as volatile, which leaves a marker that makes overlayfs
  /// refuse it.
  func prepare() throws { try Files.removeTree(path + "/work/work/incompat") }
}

extension LayerFolder {
  public init(ofCell uid: String, state: String) { path = ImageStore.snapshot(of: uid, in: state + "/images") }
}

extension LayerFolder.Record {
  /// Returns `nil` if a field is missing or the format is unknown.
  fileprivate init?(_ json: JSON) throws {
    guard json["format"] == 1, let image = json["image"]?.stringValue,
      let fingerprint = json["fingerprint"]?.stringValue,
      let cell = Typed<V1.Cell>(try Resource(json: json["cell"] ?? .null))
    else { return nil }
    self.init(cell: cell, image: image, fingerprint: fingerprint)
  }

  fileprivate var json: JSON {
    ["format": 1, "cell": cell.untyped.json, "image": .string(image), "fingerprint": .string(fingerprint)]
  }
}

extension Typed<V1.Cell> {
  /// Whether this cell is a part of a pod or deployment.
  var isPartOfReplica: Bool { untyped.replicated != nil || spec.mounts.contains { $0.emptyDir != nil } }

  /// A cell that has only the root, isolation and limits of this one, so that it can exist beside its successor.
  var bareCell: Typed<V1.Cell> {
    var bareMetadata = Metadata(
      name: metadata.name, owner: metadata.owner, uid: metadata.uid, generation: 1, createdAt: metadata.createdAt,
      finalizers: CellKind.definition.finalizers)
    bareMetadata.approval = metadata.approval
    var bareSpec = spec.only(.root, .isolation, .limits)
    if spec.has(.namespaces) { bareSpec.namespaces = spec.namespaces.only(.user) }
    return Typed(metadata: bareMetadata, spec: bareSpec)
  }

  /// The name for ``bareCell``. For example, `db/v1-1/main` becomes `db-v1-1-main-files`.
  var bareName: String { untyped.bareName }
}

/// The same properties for the code that handles the data of all kinds.
extension Resource {
  /// Whether this is a cell that is a part of a pod or deployment.
  public var isPartOfReplica: Bool { Typed<V1.Cell>(self)?.isPartOfReplica == true }

  /// This cell with only its root, isolation and limits. A resource of another kind is returned unchanged.
  public var bareCell: Resource { Typed<V1.Cell>(self)?.bareCell.untyped ?? self }

  /// The name for ``bareCell``.
  public var bareName: String { metadata.name.replacing("/", with: "-").prefix(57) + "-files" }
}
