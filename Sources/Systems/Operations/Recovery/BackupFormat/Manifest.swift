import JSON
import Model

/// The contents of one backup of a node (docs/internals/backups.md). Paths are relative to the state folder.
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

    public init(path: String, source: String) {
      self.path = path
      self.source = source
    }
  }

  /// The ids of restic's snapshots other than the one with the manifest. The base snapshot is the first.
  public var snapshots: [String] = []
  /// The folders in the backup. Inner folders come before those that contain them.
  public var folders: [Folder] = []
  /// Folders that could not be copied.
  public var omitted: [String] = []
  /// The resources, each with the paths of its folders by name.
  public var resources: [(resource: Resource, files: [String: String])] = []
  /// Descriptions of what is missing from the backup.
  public var problems: [String] = []
  public var warnings: [String] = []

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
      return (try Resource(json: resource), files)
    }
    // These two are only shown to the user, so a restore can do without them.
    problems = json["problems"]?.strings ?? []
    warnings = json["warnings"]?.strings ?? []
  }

  public var json: JSON {
    [
      "format": 1, "snapshots": JSON(texts: snapshots), "folders": .array(folders.map(\.json)),
      "omitted": JSON(texts: omitted),
      "resources": .array(resources.map { ["resource": $0.resource.json, "files": JSON(texts: $0.files)] }),
      "problems": JSON(texts: problems), "warnings": JSON(texts: warnings),
    ]
  }

  fileprivate static func damaged(_ reason: String) -> APIError {
    APIError(.internal, "the manifest of this backup is damaged: \(reason)")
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
  }

  fileprivate var json: JSON {
    [
      "path": .string(path), "source": .string(source), "changes": changes.map(JSON.string) ?? .null,
      "shared": JSON(texts: shared),
    ]
  }
}

/// One of restic's snapshots that Aether has made.
public struct Snapshot: Sendable {
  /// What a snapshot contributes to a backup.
  public enum Role: String, Sendable {
    case base, changes
    /// A snapshot with one of these two roles holds the manifest, and is written last.
    case complete, incomplete
  }

  public let id: String
  public let host: String
  /// The uid of the Backup resource.
  public let plan: String
  /// The start of the run in UTC, as in `20270131-020000`.
  public let run: String
  public let role: Role
  /// The first path that the snapshot holds. For a snapshot with a manifest, it is the folder of that file.
  let path: String

  public var hasManifest: Bool { role == .complete || role == .incomplete }

  /// Returns the value of restic's `--tag` option for a new snapshot.
  public static func tags(plan: String, run: String, _ role: Role) -> String {
    "aether,plan=\(plan),run=\(run),role=\(role.rawValue)"
  }

  /// Decodes an entry of `restic snapshots`. Returns `nil` if it lacks Aether's tags.
  public init?(_ json: JSON) {
    func tag(_ name: String) -> String? {
      json["tags"].words.first { $0.hasPrefix(name + "=") }.map { String($0.dropFirst(name.count + 1)) }
    }
    guard let plan = tag("plan"), let run = tag("run"), let role = tag("role").flatMap(Role.init) else { return nil }
    self.plan = plan
    self.run = run
    self.role = role
    id = json["id"].text
    host = json["hostname"].text
    path = json["paths"].words.first ?? ""
  }
}

extension Restic {
  /// Returns Aether's snapshots in the repository, oldest first.
  public func snapshots() async throws -> [Snapshot] {
    try await run(["snapshots", "--json", "--no-lock", "--tag=aether"]).last.items.compactMap(Snapshot.init).sorted {
      $0.run < $1.run
    }
  }
}
