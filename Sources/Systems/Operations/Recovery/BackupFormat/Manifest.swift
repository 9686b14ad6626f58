import Archive
import JSON
import Model

/// The contents of one backup of a node (docs/internals/backups.md). Relative paths start at the state folder.
public struct Manifest: Sendable {
  public static let fileName = "manifest.json"

  /// A folder as it was at one moment.
  public struct Folder: Sendable {
    public var path: String
    /// The folder's absolute path in the base snapshot.
    public var source: String
    /// The name of the folder's ``Changes``, or `nil` if the base snapshot is up to date.
    public var changes: String?
    /// The archives of shared files that the changes refer to.
    public var shared: [String] = []
    /// Descriptions of the paths in the folder that could not be saved.
    public var unsaved: [String] = []
    /// For a host path, the other paths under which workloads reach it through symbolic links.
    public var aliases: [String] = []

    /// Whether this is a single file of the host. Its source is then the folder that contains it.
    public var isHostFile: Bool { path.hasPrefix("/") && path != source }

    public init(path: String, source: String) {
      self.path = path
      self.source = source
    }
  }

  /// A resource that has data on the node. Its paths are listed by the names that its service gives them.
  public struct HeldResource: Sendable {
    public var resource: Resource
    /// The paths of its folders, each of which is in ``Manifest/folders``.
    public var folders: [String: String]
    /// The paths of its single files, which lie in folders of the daemon.
    public var singleFiles: [String: String]

    public init(resource: Resource, folders: [String: String], singleFiles: [String: String]) {
      self.resource = resource
      self.folders = folders
      self.singleFiles = singleFiles
    }
  }

  /// The ids of restic's snapshots other than the one with the manifest. The base snapshot is the first.
  public var snapshots: [String] = []
  /// The folders in the backup. Inner folders come before those that contain them.
  public var folders: [Folder] = []
  /// The directories and files outside the state folder, by their absolute paths. None lies in another.
  public var hostPaths: [Folder] = []
  /// The id of the base snapshot of the host paths, if there are any.
  public var hostSnapshot: String?
  /// Folders that could not be copied.
  public var omitted: [String] = []
  public var resources: [HeldResource] = []
  /// Descriptions of what is missing from the backup.
  public var problems: [String] = []
  public var warnings: [String] = []
  /// The mount points whose disks were not mounted. The host paths have what was in their place instead.
  public var missingDisks: [String] = []

  public init() {}

  init(_ json: JSON) throws {
    guard json["format"] == 1 else {
      throw APIError(.failedPrecondition, "this backup was made by a newer version; upgrade aetherd")
    }
    guard let snapshots = json["snapshots"]?.strings, let folders = json["folders"]?.arrayValue,
      let omitted = json["omitted"]?.strings, let resources = json["resources"]?.arrayValue
    else { throw Self.damaged("a list is missing") }
    self.snapshots = snapshots
    self.folders = try folders.map(Folder.init)
    self.omitted = omitted
    self.resources = try resources.map { item in
      guard let resource = item["resource"], let files = item["files"]?.stringsByName else {
        throw Self.damaged("a resource is incomplete")
      }
      let singleFiles = item["singleFiles"]?.stringsByName ?? [:]
      return HeldResource(resource: try Resource(json: resource), folders: files, singleFiles: singleFiles)
    }
    // These two are only shown to the user, so a restore can do without them.
    problems = json["problems"]?.strings ?? []
    warnings = json["warnings"]?.strings ?? []
    // Backups of version 0.2.0 have no host paths.
    hostPaths = try json["hostPaths"].items.map(Folder.init)
    hostSnapshot = json["hostSnapshot"]?.stringValue
    missingDisks = json["missingDisks"]?.strings ?? []
    try requireContainedPaths()
  }

  /// Throws if a name could lead a restore out of its own folders. A control plane also reads the backups that workers
  /// have written, and must not trust them that far.
  private func requireContainedPaths() throws {
    let allFolders = folders + hostPaths
    let paths = allFolders.flatMap { [$0.path, $0.source] } + omitted + resources.flatMap(\.singleFiles.values)
    let fileNames = allFolders.flatMap { $0.shared + [$0.changes].compactMap(\.self) }
    let hasValidNames =
      (snapshots + [hostSnapshot].compactMap(\.self)).allSatisfy { !$0.isEmpty && $0.allSatisfy(\.isHexDigit) }
      && paths.allSatisfy { TreePath($0) != nil } && fileNames.allSatisfy { TreePath($0)?.depth == 1 }
      && resources.allSatisfy { Self.areSeparatePaths(Array($0.folders.keys) + $0.singleFiles.keys) }
    guard hasValidNames else { throw Self.damaged("it has a name that is not valid") }
  }

  /// Returns whether all names are valid paths, and none lies in another.
  private static func areSeparatePaths(_ names: [String]) -> Bool {
    let paths = Set(names.compactMap { TreePath($0) })
    return paths.count == names.count
      && paths.allSatisfy { !$0.isTop && paths.isDisjoint(with: $0.parent.lineage) }
  }

  public var json: JSON {
    [
      "format": 1, "snapshots": JSON(texts: snapshots), "folders": .array(folders.map(\.json)),
      "hostPaths": .array(hostPaths.map(\.json)), "hostSnapshot": hostSnapshot.map(JSON.string) ?? .null,
      "omitted": JSON(texts: omitted),
      "resources": .array(resources.map(\.json)),
      "problems": JSON(texts: problems), "warnings": JSON(texts: warnings),
      "missingDisks": JSON(texts: missingDisks),
    ]
  }

  fileprivate static func damaged(_ reason: String) -> APIError {
    APIError(.internal, "the manifest of this backup is damaged: \(reason)")
  }
}

extension Manifest.HeldResource {
  fileprivate var json: JSON {
    ["resource": resource.json, "files": JSON(texts: folders), "singleFiles": JSON(texts: singleFiles)]
  }
}

extension Manifest.Folder {
  fileprivate init(_ json: JSON) throws(APIError) {
    guard let path = json["path"]?.stringValue, let source = json["source"]?.stringValue,
      let changes = json["changes"], changes.isNull || changes.stringValue != nil, let shared = json["shared"]?.strings
    else { throw Manifest.damaged("a folder is incomplete") }
    self.init(path: path, source: source)
    self.changes = changes.stringValue
    self.shared = shared
    unsaved = json["unsaved"]?.strings ?? []
    aliases = json["aliases"]?.strings ?? []
  }

  fileprivate var json: JSON {
    [
      "path": .string(path), "source": .string(source), "changes": changes.map(JSON.string) ?? .null,
      "shared": JSON(texts: shared), "unsaved": JSON(texts: unsaved), "aliases": JSON(texts: aliases),
    ]
  }
}

extension TreePath {
  /// Reads a path. Returns `nil` if it has the part `..`.
  public init?(_ text: String) { self.init(Array(text.utf8)) }
}
