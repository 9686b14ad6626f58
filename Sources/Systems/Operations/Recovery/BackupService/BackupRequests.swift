import BackupFormat
import JSON
import Model

/// The part of every request to ``NodeBackups`` that says which repository to open, and for which Backup.
struct RepositoryRequest: Sendable {
  let restic: Restic
  /// The spec of the Backup, without its hooks.
  let spec: JSON
  /// The uid of the Backup.
  let plan: String

  var json: JSON { ["restic": restic.json, "spec": spec, "plan": .string(plan)] }
}

extension RepositoryRequest {
  init(_ json: JSON) throws(APIError) {
    guard let restic = json["restic"].flatMap(Restic.init), let spec = json["spec"],
      let plan = json["plan"]?.stringValue
    else { throw APIError(.invalid, "the request lacks its repository or its backup") }
    self.init(restic: restic, spec: spec, plan: plan)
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

  var json: JSON {
    repository.json.with(["run": .string(run), "creates": .bool(creates), "problems": JSON(texts: problems)])
  }
}

extension BackUpRequest {
  init(_ json: JSON) throws(APIError) {
    guard let run = json["run"]?.stringValue, let creates = json["creates"]?.boolValue,
      let problems = json["problems"]?.arrayValue
    else { throw APIError(.invalid, "the request for a backup is incomplete") }
    self.init(
      repository: try RepositoryRequest(json), run: run, creates: creates, problems: problems.compactMap(\.stringValue))
  }
}

/// A request to a node to download a copy of one resource.
struct FetchRequest: Sendable {
  let repository: RepositoryRequest
  let key: ResourceKey
  let copyName: String
  /// The run to restore from, if the user has named one.
  let run: String?

  var json: JSON {
    repository.json.with([
      "kind": .string(key.kind), "name": .string(key.name), "owner": .string(key.owner), "as": .string(copyName),
      "from": run.map(JSON.string),
    ])
  }
}

extension FetchRequest {
  init(_ json: JSON) throws(APIError) {
    guard let owner = json["owner"]?.stringValue, let kind = json["kind"]?.stringValue,
      let name = json["name"]?.stringValue, let copyName = json["as"]?.stringValue
    else { throw APIError(.invalid, "the request for a restore is incomplete") }
    self.init(
      repository: try RepositoryRequest(json), key: ResourceKey(owner: owner, kind: kind, name: name),
      copyName: copyName, run: json["from"]?.stringValue)
  }
}
