import JSON
import Model

/// What one backup of a node consists of (docs/internals/backups.md). Paths are relative to the state folder.
public struct Manifest: Sendable {
  public static let fileName = "manifest.json"

  /// A folder as it was at one moment.
  public struct Folder: Sendable {
    public var path: String
    /// Its absolute path in the base snapshot.
    public var source: String
    /// The name of its ``Changes``; `nil`: the base snapshot is right.
    public var changes: String?
    /// The archives of shared files that these refer to.
    public var shared: [String] = []

    public init(path: String, source: String) {
      self.path = path
      self.source = source
    }
  }

  /// The ids of restic's snapshots besides the one with the manifest; the base snapshot is the first.
  public var snapshots: [String] = []
  /// Inner folders come before those around them.
  public var folders: [Folder] = []
  /// Folders that could not be copied.
  public var omitted: [String] = []
  public var resources: [(resource: Resource, files: [String: String])] = []
  /// What is missing.
  public var problems: [String] = []
  public var warnings: [String] = []

  public init() {}

  init(_ json: JSON) throws {
    guard json["format"] == 1 else {
      throw APIError(.failedPrecondition, "this backup was made by a newer version; upgrade aetherd")
    }
    snapshots = json["snapshots"].words
    folders = json["folders"].items.map { item in
      var folder = Folder(path: item["path"].text, source: item["source"].text)
      folder.changes = item["changes"]?.stringValue
      folder.shared = item["shared"].words
      return folder
    }
    omitted = json["omitted"].words
    resources = try json["resources"].items.map { (try Resource(json: $0["resource"] ?? .null), $0["files"].texts) }
    problems = json["problems"].words
    warnings = json["warnings"].words
  }

  public var json: JSON {
    let folders = folders.map { folder -> JSON in
      [
        "path": .string(folder.path), "source": .string(folder.source),
        "changes": folder.changes.map(JSON.string) ?? .null, "shared": JSON(texts: folder.shared),
      ]
    }
    return [
      "format": 1, "snapshots": JSON(texts: snapshots), "folders": .array(folders), "omitted": JSON(texts: omitted),
      "resources": .array(resources.map { ["resource": $0.resource.json, "files": JSON(texts: $0.files)] }),
      "problems": JSON(texts: problems), "warnings": JSON(texts: warnings),
    ]
  }
}

/// One of restic's snapshots that Aether has made.
public struct Snapshot: Sendable {
  public enum Role: String, Sendable {
    case base, changes
    /// These two have the manifest, and are written last.
    case complete, incomplete
  }

  public let id: String
  public let host: String
  /// The uid of the Backup resource.
  public let plan: String
  /// The start of the run in UTC, as in `20270131-020000`.
  public let run: String
  public let role: Role
  let path: String

  public var hasManifest: Bool { role == .complete || role == .incomplete }

  public static func tags(plan: String, run: String, _ role: Role) -> String {
    "aether,plan=\(plan),run=\(run),role=\(role.rawValue)"
  }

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
  /// The oldest first.
  public func snapshots() async throws -> [Snapshot] {
    try await run(["snapshots", "--json", "--no-lock", "--tag=aether"]).last.items.compactMap(Snapshot.init).sorted {
      $0.run < $1.run
    }
  }
}
