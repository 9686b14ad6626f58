import BackupFormat
import JSON
import Model

/// The part of every request to a node that says which repository to open, and for which Backup.
struct RepositoryRequest: Sendable {
  let restic: Restic
  /// The spec of the Backup, without its hooks.
  let spec: JSON
  /// The uid of the Backup.
  let plan: String
  /// The node whose backups are meant, if that is not the one that gets the request.
  var node: String?

  var json: JSON {
    JSON.object(["restic": restic.json, "spec": spec, "plan": .string(plan)]).with(["node": node.map(JSON.string)])
  }
}

extension RepositoryRequest {
  init(_ json: JSON) throws(APIError) {
    guard let restic = json["restic"].flatMap(Restic.init), let spec = json["spec"],
      let plan = json["plan"]?.stringValue
    else { throw APIError(.invalid, "the request lacks its repository or its backup") }
    self.init(restic: restic, spec: spec, plan: plan, node: json["node"]?.stringValue)
  }
}

/// A request to a node to make a backup.
struct BackUpRequest: Sendable {
  let repository: RepositoryRequest
  let run: String
  /// Whether a missing repository is created.
  let creates: Bool
  /// The problems that the run has had so far. No old backup is pruned if there are any.
  let problems: [String]
  /// The paths of the node that its workloads mount.
  let hostPaths: [MountedHostPath]
  /// Whether host paths and disks that only earlier backups have are given up.
  let acceptsMissing: Bool
  /// Whether no old backup is pruned, even though this one is complete.
  let keepsOldBackups: Bool

  var json: JSON {
    repository.json.with([
      "run": .string(run), "creates": .bool(creates), "problems": JSON(texts: problems),
      "hostPaths": .array(hostPaths.map(\.json)), "acceptMissing": .bool(acceptsMissing),
      "keepOldBackups": .bool(keepsOldBackups),
    ])
  }
}

extension BackUpRequest {
  init(_ json: JSON) throws(APIError) {
    guard let run = json["run"]?.stringValue, let creates = json["creates"]?.boolValue,
      let problems = json["problems"]?.arrayValue
    else { throw APIError(.invalid, "the request for a backup is incomplete") }
    self.init(
      repository: try RepositoryRequest(json), run: run, creates: creates, problems: problems.compactMap(\.stringValue),
      hostPaths: try json["hostPaths"].items.map(MountedHostPath.init), acceptsMissing: json["acceptMissing"] == true,
      keepsOldBackups: json["keepOldBackups"] == true)
  }
}

/// A request to a node to replace the previous password of a repository.
struct PasswordRequest: Sendable {
  let repository: RepositoryRequest
  let previous: String

  var json: JSON { repository.json.with(["previousPassword": .string(previous)]) }
}

extension PasswordRequest {
  init(_ json: JSON) throws(APIError) {
    guard let previous = json["previousPassword"]?.stringValue else {
      throw APIError(.invalid, "the request lacks the previous password")
    }
    self.init(repository: try RepositoryRequest(json), previous: previous)
  }
}

/// A node's answer to a ``BackUpRequest``.
struct BackUpResult: Sendable {
  var problems: [String] = []
  var warnings: [String] = []
  /// The host paths that are not in the backup. It is `nil` from a node of version 0.2.0, which saves none.
  var leftOut: [String]?
  /// The entries of `spec.include` that do not exist on the node.
  var missingInclusions: [String] = []
  var addedBytes: Int64 = 0
  var pauseMilliseconds: Int64 = 0

  var json: JSON {
    [
      "problems": JSON(texts: problems), "warnings": JSON(texts: warnings), "leftOut": JSON(texts: leftOut ?? []),
      "missingInclusions": JSON(texts: missingInclusions), "addedBytes": .integer(addedBytes),
      "pauseMilliseconds": .integer(pauseMilliseconds),
    ]
  }
}

extension BackUpResult {
  init(_ json: JSON) throws(APIError) {
    guard let problems = json["problems"]?.arrayValue, let addedBytes = json["addedBytes"]?.integerValue,
      let pauseMilliseconds = json["pauseMilliseconds"]?.integerValue
    else { throw APIError(.unavailable, "the node's answer is incomplete") }
    self.init(
      problems: problems.compactMap(\.stringValue), warnings: json["warnings"].words,
      leftOut: json["leftOut"]?.arrayValue?.compactMap(\.stringValue),
      missingInclusions: json["missingInclusions"].words,
      addedBytes: addedBytes, pauseMilliseconds: pauseMilliseconds)
  }
}

/// What a restore brings back, and under which name.
enum RestoreItem: Sendable {
  case resource(ResourceKey, copyName: String)
  case hostPath(String, target: String)

  /// The item as messages name it.
  var title: String {
    switch self {
    case .resource(let key, _): "\(key.label) of \(key.owner)"
    case .hostPath(let path, _): path
    }
  }

  /// Adds the fields that describe the item to a request.
  func added(to request: JSON) -> JSON {
    switch self {
    case .resource(let key, let copyName):
      request.with([
        "kind": .string(key.kind), "name": .string(key.name), "owner": .string(key.owner), "as": .string(copyName),
      ])
    case .hostPath(let path, let target): request.with(["path": .string(path), "as": .string(target)])
    }
  }

  init(_ json: JSON) throws(APIError) {
    let incomplete = APIError(.invalid, "the request for a restore is incomplete")
    guard let newName = json["as"]?.stringValue else { throw incomplete }
    if let path = json["path"]?.stringValue {
      self = .hostPath(path, target: newName)
      return
    }
    guard let owner = json["owner"]?.stringValue, let kind = json["kind"]?.stringValue,
      let name = json["name"]?.stringValue
    else { throw incomplete }
    self = .resource(ResourceKey(owner: owner, kind: kind, name: name), copyName: newName)
  }
}

/// A node's answer to the question whether its backups have an item.
enum ItemPresence: Sendable {
  case absent
  case inRequestedBackup
  /// Only the last backup of an earlier node with the same name has it.
  case inBackupOfPredecessor

  /// Version 0.2.0 answers with a Boolean.
  var json: JSON { self == .inBackupOfPredecessor ? "predecessor" : .bool(self == .inRequestedBackup) }

  init(_ json: JSON) {
    switch json {
    case .bool(true): self = .inRequestedBackup
    case .string("predecessor"): self = .inBackupOfPredecessor
    default: self = .absent
    }
  }
}

/// A request to a node to download one item, or to say whether a backup has it.
struct FetchRequest: Sendable {
  let repository: RepositoryRequest
  let item: RestoreItem
  /// The run to restore from, if the user has named one.
  let run: String?

  var json: JSON { item.added(to: repository.json).with(["from": run.map(JSON.string)]) }
}

extension FetchRequest {
  init(_ json: JSON) throws(APIError) {
    self.init(repository: try RepositoryRequest(json), item: try RestoreItem(json), run: json["from"]?.stringValue)
  }
}
