import Archive
import ContainersSchema
import Control
import Glibc
import Images
import JSON
import Model
import System

/// What a cell has written over its image, with a record of the cell and its processes. All functions block.
public struct LayerFolder: Sendable {
  struct Record: Sendable, Equatable {
    var cell: Resource
    /// The digest of the only image that the files fit.
    var image: String
    /// Of the specification that the cell was created from.
    var fingerprint: String
  }

  let path: String

  private var recordFile: String { "\(path)/\(ImageStore.snapshotRecord)" }
  private var processes: String { path + "/processes" }
  /// Whether it is to outlast its cell on the node. One that cannot be read may be.
  var isKept: Bool { access(recordFile, F_OK) == 0 || errno != ENOENT }

  /// `nil` unless it is kept.
  func read() throws -> Record? {
    guard isKept else { return nil }
    guard let json = try? JSON.parse(Files.read(recordFile, limit: .max)), json["format"] == 1 else {
      throw APIError(.failedPrecondition, "\(recordFile) is unreadable, or of a later version")
    }
    return Record(
      cell: try Resource(json: json["cell"] ?? .null), image: json["image"].text, fingerprint: json["fingerprint"].text)
  }

  func write(_ record: Record) throws {
    let json: JSON = [
      "format": 1, "cell": record.cell.json, "image": .string(record.image), "fingerprint": .string(record.fingerprint),
    ]
    try Files.replace(recordFile, with: json.bytes(), mode: 0o600, durable: true)
  }

  /// - Parameter process: `nil`: it is deleted.
  func note(_ process: Resource?, uid: String) throws {
    guard let process else { return try Files.removeTree("\(processes)/\(uid)") }
    try Files.makeDirectory(processes, mode: 0o700)
    try Files.replace("\(processes)/\(uid)", with: process.json.bytes(), mode: 0o600, durable: false)
  }

  /// With names relative to the cell's. Those that were meant to run once are stopped.
  public func parts() -> [Resource] {
    let uids = ((try? Files.names(in: processes)) ?? []).filter { !$0.hasSuffix(".new") }
    // These files are not synced, so a power cut may have damaged one.
    let found = uids.compactMap { try? Resource(json: JSON.parse(Files.read("\(processes)/\($0)", limit: .max))) }
    let latest = Dictionary(found.map { (ResourceName.leaf($0.metadata.name), $0) }) {
      $0.metadata.createdAt > $1.metadata.createdAt ? $0 : $1
    }
    return latest.map { name, process in
      let isServer = process.processSpec.restart.policy == .always
      let metadata = Metadata(
        name: name, owner: process.metadata.owner, labels: process.metadata.labels,
        finalizers: process.metadata.finalizers)
      var spec = process.processSpec
      if !isServer { spec.stopped = true }
      return Resource(kind: process.kind, metadata: metadata, spec: spec.json)
    }
  }

  /// Whether it has only folders, and what the creation of a cell leaves: mount points, and some files of /etc.
  var isBlank: Bool {
    var record = stat()
    guard Files.exists(path + "/upper"), stat(recordFile, &record) == 0 else { return false }
    let createdAt = (record.st_mtim.tv_sec, record.st_mtim.tv_nsec)
    let provided = Set(["hosts", "hostname", "resolv.conf"].map { TreePath(Array("etc/\($0)".utf8)) })
    let walked: Void? = try? FolderArchive.walk(path + "/upper") { path, status, _ in
      let isMountPoint = status.st_size == 0 && (status.st_ctim.tv_sec, status.st_ctim.tv_nsec) <= createdAt
      guard status.st_mode & S_IFMT == S_IFDIR || isMountPoint || provided.contains(path) else {
        throw CancellationError()
      }
      return true
    }
    return walked != nil
  }

  /// Version 0.1.0 mounted it as volatile, and overlayfs refuses to mount that again while this mark exists.
  func prepare() throws { try Files.removeTree(path + "/work/work/incompat") }
}

extension LayerFolder {
  public init(ofCell uid: String, state: String) { path = ImageStore.snapshot(of: uid, in: state + "/images") }
}

extension Resource {
  /// Whether this cell is a part of a pod or deployment.
  public var isPartOfReplica: Bool { replicated != nil || cellSpec.mounts.contains { $0.emptyDir != nil } }

  /// A cell that has only the root of this one, so that it can exist beside its successor.
  public var bareCell: Resource {
    var own = Metadata(
      name: metadata.name, owner: metadata.owner, uid: metadata.uid, generation: 1, createdAt: metadata.createdAt,
      finalizers: CellKind.definition.finalizers)
    own.approval = metadata.approval
    var root = cellSpec.only(.root, .isolation, .limits)
    if cellSpec.has(.namespaces) { root.namespaces = cellSpec.namespaces.only(.user) }
    return Resource(kind: kind, metadata: own, spec: root.json)
  }

  /// For ``bareCell``: `db/v1-1/main` becomes `db-v1-1-main-files`.
  public var bareName: String { metadata.name.replacing("/", with: "-").prefix(57) + "-files" }
}
