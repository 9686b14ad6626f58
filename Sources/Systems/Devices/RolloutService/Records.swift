import DevicesSchema
import JSON
import Model
import Store

/// What the service keeps in the store besides resources, so that it is synced and backed up with them. Its owner has a
/// control character, which no caller's name has: lists, watches and quotas do not see it.
struct Records: Sendable {
  enum Kind: String {
    /// By the uid of a rollout.
    case head = "RolloutHead"
    /// `UID/NUMBER`: consecutive members.
    case page = "RolloutPage"
    /// By the uid of a device.
    case target = "DDITarget"
    /// By its SHA-256.
    case token = "DDIToken"
  }

  private static let owner = "\u{1F}rollouts"
  private static let writesMax = 64

  let store: ResourceStore

  func all(_ kind: Kind) async throws(StoreError) -> [String: JSON] {
    try await store.all(kind: kind.rawValue, owner: Records.owner).reduce(into: [:]) { $0[$1.metadata.name] = $1.spec }
  }

  /// Writes in order, not atomically.
  func put(_ records: [(kind: Kind, name: String, value: JSON)]) async throws(StoreError) {
    for start in stride(from: 0, to: records.count, by: Records.writesMax) {
      _ = try await store.transaction(
        records[start...].prefix(Records.writesMax).map {
          .apply(
            Resource(kind: $0.kind.rawValue, metadata: Metadata(name: $0.name, owner: Records.owner), spec: $0.value))
        })
    }
  }

  func remove(_ kind: Kind, _ name: String) async throws(StoreError) {
    do { try await store.delete(ResourceKey(owner: Records.owner, kind: kind.rawValue, name: name)) } catch {
      guard case .notFound = error else { throw error }
    }
  }
}

extension RolloutCore {
  private static let pageMembers = 32

  var pageNames: [String] { stride(from: 0, to: members.count, by: Self.pageMembers).map(pageName) }

  private func pageName(of index: Int) -> String { "\(id)/\(index / Self.pageMembers)" }

  /// The pages with these members.
  func pages(of indexes: Set<Int>) -> [(kind: Records.Kind, name: String, value: JSON)] {
    Set(indexes.map { $0 - $0 % Self.pageMembers }).sorted().map { start in
      (.page, pageName(of: start), ["members": .array(members[start...].prefix(Self.pageMembers).map(\.record))])
    }
  }

  var headRecord: JSON { HeadRecord(head: head, memberCount: members.count).json }

  /// Continues a rollout from its records. Returns `nil` if one of them is missing or cannot be decoded.
  init?(id: String, _ spec: RolloutSpec, approval: String?, head json: JSON, pages: [String: JSON], at now: Timestamp) {
    guard let record = HeadRecord(json) else { return nil }
    var members: [Member] = []
    for start in stride(from: 0, to: record.memberCount, by: Self.pageMembers) {
      guard let page = pages["\(id)/\(start / Self.pageMembers)"]?["members"]?.arrayValue else { return nil }
      members += page.compactMap(Member.init)
    }
    // A page is stored before the head that counts its new member.
    guard members.count >= record.memberCount else { return nil }
    self.init(id: id, spec, approval: approval, record.head, members, at: now)
  }
}

/// The stored form of a rollout without its members.
struct HeadRecord: Equatable {
  let head: RolloutCore.Head
  let memberCount: Int

  var json: JSON {
    [
      "release": head.release.json, "targets": .array(head.targets.map { .integer(Int64($0)) }),
      "startedAt": .integer(head.startedAt.milliseconds),
      "finishedAt": head.finishedAt.map { .integer($0.milliseconds) } ?? .null, "phase": .string(head.phase.rawValue),
      "stage": .integer(Int64(head.stage)), "reason": .string(head.reason), "cause": .string(head.cause),
      "members": .integer(Int64(memberCount)), "joined": head.joined.map { .integer(Int64($0)) } ?? .null,
    ]
  }
}

extension HeadRecord {
  init?(_ json: JSON) {
    guard let release = json["release"].flatMap(Release.init(stored:)), let items = json["targets"]?.arrayValue,
      let startedAt = json["startedAt"]?.integerValue,
      let phase = json["phase"]?.stringValue.flatMap(RolloutCore.Phase.init), let stage = json["stage"]?.integerValue,
      let reason = json["reason"]?.stringValue, let cause = json["cause"]?.stringValue,
      let memberCount = json["members"]?.integerValue
    else { return nil }
    let targets = items.compactMap(\.integerValue).map { Int($0) }
    guard targets.count == items.count, targets.indices.contains(Int(stage)) else { return nil }
    let head = RolloutCore.Head(
      release: release, targets: targets, startedAt: Timestamp(milliseconds: startedAt),
      finishedAt: json["finishedAt"]?.integerValue.map(Timestamp.init), phase: phase, stage: Int(stage),
      reason: reason, cause: cause, joined: json["joined"]?.integerValue.map { Int($0) })
    self.init(head: head, memberCount: Int(memberCount))
  }
}

extension Release {
  var json: JSON {
    JSON.object([
      "artifact": .string(artifact), "sha256": .string(identity), "version": .string(version),
      "securityCounter": .integer(securityCounter), "format": isImage ? "image" : "file",
    ]).with(["board": board.map(JSON.string)])
  }

  init?(stored json: JSON) {
    guard let artifact = json["artifact"]?.stringValue, let identity = json["sha256"]?.stringValue,
      let version = json["version"]?.stringValue, let securityCounter = json["securityCounter"]?.integerValue,
      let format = json["format"]?.stringValue
    else { return nil }
    self.init(
      artifact: artifact, identity: identity, version: version, securityCounter: securityCounter,
      isImage: format == "image", board: json["board"]?.stringValue)
  }

  init(artifact: String, status: V1.Firmware.Status) {
    self.init(
      artifact: artifact, identity: status.sha256 ?? "", version: status.version ?? "",
      securityCounter: status.securityCounter, isImage: status.format == "image", board: status.board)
  }

  /// - Returns: `nil` until its file has been read.
  init?(firmware: Typed<V1.Firmware>) {
    guard firmware.status.sha256 != nil else { return nil }
    self.init(artifact: FirmwareKind.digest(of: firmware), status: firmware.status)
  }
}
