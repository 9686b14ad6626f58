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

  var headRecord: JSON {
    [
      "release": head.release.json, "targets": .array(head.targets.map { .integer(Int64($0)) }),
      "startedAt": .integer(head.startedAt.milliseconds),
      "finishedAt": head.finishedAt.map { .integer($0.milliseconds) } ?? .null, "phase": .string(head.phase.rawValue),
      "stage": .integer(Int64(head.stage)), "reason": .string(head.reason), "cause": .string(head.cause),
      "members": .integer(Int64(members.count)), "joined": head.joined.map { .integer(Int64($0)) } ?? .null,
    ]
  }

  init?(id: String, _ spec: RolloutSpec, approval: String?, head json: JSON, pages: [String: JSON], at now: Timestamp) {
    guard let phase = Phase(rawValue: json["phase"].text), !json["targets"].items.isEmpty else { return nil }
    let head = Head(
      release: Release(json["release"] ?? [:]), targets: json["targets"].items.map { Int($0.integerValue ?? 0) },
      startedAt: Timestamp(milliseconds: json["startedAt"].whole),
      finishedAt: json["finishedAt"]?.integerValue.map(Timestamp.init), phase: phase, stage: Int(json["stage"].whole),
      reason: json["reason"].text, cause: json["cause"].text, joined: json["joined"]?.integerValue.map { Int($0) })
    let members = stride(from: 0, to: Int(json["members"].whole), by: Self.pageMembers).flatMap { start in
      (pages["\(id)/\(start / Self.pageMembers)"]?["members"]).items.compactMap(Member.init)
    }
    // A page is stored before the head that counts its new member.
    guard members.count >= json["members"].whole else { return nil }
    self.init(id: id, spec, approval: approval, head, members, at: now)
  }
}

extension Release {
  var json: JSON {
    JSON.object([
      "artifact": .string(artifact), "sha256": .string(identity), "version": .string(version),
      "securityCounter": .integer(securityCounter), "format": isImage ? "image" : "file",
    ]).with(["board": board.map(JSON.string)])
  }

  init(_ json: JSON) {
    self.init(
      artifact: json["artifact"].text, identity: json["sha256"].text, version: json["version"].text,
      securityCounter: json["securityCounter"].whole, isImage: json["format"] == "image",
      board: json["board"]?.stringValue)
  }

  /// - Returns: `nil` until its file has been read.
  init?(firmware: Typed<V1.Firmware>) {
    guard firmware.status.sha256 != nil else { return nil }
    self.init(firmware.status.json.with(["artifact": .string(FirmwareKind.digest(of: firmware))]).json)
  }
}
