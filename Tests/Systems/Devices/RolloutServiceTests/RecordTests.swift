import JSON
import Model
import Testing

@testable import RolloutService

@Suite struct RecordTests {
  private let now = Timestamp(milliseconds: 1_700_000_000_000)

  @Test func aHeadNeedsTheFieldsThatEveryReleaseWrote() {
    let release = Release(artifact: "a", identity: "b", version: "1.0.0")
    let record = HeadRecord(head: .init(release: release, targets: [1, 3], startedAt: now), memberCount: 3)
    #expect(HeadRecord(record.json) == record)
    #expect(HeadRecord(record.json.with(["joined": .none])) == record)
    #expect(HeadRecord(record.json.with(["stage": -1])) == nil)
    for name in ["release", "targets", "startedAt", "phase", "stage", "reason", "cause", "members"] {
      #expect(HeadRecord(record.json.with([name: .none])) == nil, "without \(name)")
    }
  }

  @Test func aTargetNeedsEveryField() throws {
    let offer: JSON = ["version": "1", "sha256": "b", "size": 9, "artifact": "a", "name": "os", "fileName": "os.img"]
    var target = Target(key: ResourceKey(owner: "ada", kind: "Device", name: "lamp"), uid: "u1")
    target.assign(try #require(Offer(stored: offer)))
    #expect(target.action?.offer.json.bytes() == offer.bytes())
    #expect(Target(uid: "u1", stored: target.json) == target)
    #expect(Target(uid: "u1", stored: target.json.with(["action": ["id": 1]])) == nil)
    for member in target.json.objectValue?.members ?? [] {
      #expect(Target(uid: "u1", stored: target.json.with([member.name: .none])) == nil, "without \(member.name)")
    }
  }

  @Test func aDamagedDeviceTokenDoesNotBecomeAGatewayToken() {
    let gateway = Grant(digest: "d", owner: "ada", labels: ["site": "a"], createdAt: now).stored
    let device = Grant(digest: "d", owner: "ada", device: ("lamp", "u1"), createdAt: now).stored
    for stored in [gateway, device] { #expect(Grant(digest: "d", stored: stored)?.stored == stored) }
    for name in ["owner", "uid", "device", "createdAt"] {
      #expect(Grant(digest: "d", stored: device.with([name: .none])) == nil, "without \(name)")
    }
  }
}
