import Etcd
import JSON
import Model
import Synchronization
import Testing

@testable import EtcdStore
@testable import Store

@Suite struct EtcdFaultTests {
  let scratch = Scratch()

  @Test func aCommitWithoutAnAnswerIsMadeOnce() async throws {
    let etcd = try EtcdServers.shared.get()
    var settings = etcd.settings(scratch.path)
    let other = try await scratch.open("other", settings)
    settings.client.endpoints = ["http://127.0.0.1:\(try etcd.call("relay()"))"]
    let store = try await scratch.open("one", settings)

    try etcd.call("lose_answer(b'unanswered')")
    #expect(try await store.create(resource("unanswered")).metadata.revision == 1)
    #expect(try etcd.call("fault") == "None")

    // The first request arrives when the resource has been created by the second, and deleted again.
    try etcd.call("hold_request(b'delayed')")
    try await store.create(resource("delayed"))
    try await other.delete(key("delayed"))
    try etcd.call("release_request()")
    #expect(try await other.create(resource("last")).metadata.revision == 4)
    #expect(try await other.list(kind: "Cell").items.map(\.metadata.name) == ["last", "unanswered"])
  }

  /// Every store counts up by compare-and-set and notes that in the same transaction, so a commit that is lost, repeated
  /// or torn shows.
  @Test func membersDieAndFreezeWhileThreeStoresWrite() async throws {
    let etcd = try EtcdServers("members=3")
    var stores: [ResourceStore] = []
    for index in 0..<3 {
      var settings = etcd.settings()
      settings.client.endpoints = (0..<3).map { etcd.endpoints[(index + $0) % 3] }
      stores.append(try await scratch.open("\(index)", settings))
    }
    let acknowledged = [Count(), Count(), Count()]
    try await withThrowingTaskGroup { group in
      for (index, store) in stores.enumerated() {
        group.addTask {
          var counter = try await store.create(resource("\(index)", kind: "Counter", spec: 0))
          for count in Int64(1)..<1_000_000 where !Task.isCancelled {
            counter.spec = .integer(count)
            let outcomes = try await store.transaction([
              .update(counter, expected: counter.metadata.revision), .create(resource("\(index)-\(count)")),
            ])
            counter = try #require(outcomes.first?.resource)
            acknowledged[index].add()
          }
        }
      }
      for fault in ["kill(etcd.leader())", "start()", "freeze(etcd.leader())", "thaw()"] {
        let before = acknowledged.map(\.value)
        try await eventually { zip(before, acknowledged).allSatisfy { $0 + 3 <= $1.value } }
        try etcd.call(fault)
      }
      group.cancelAll()
      try await group.waitForAll()
    }
    let new = try await scratch.open("new", etcd.settings())
    let counts = acknowledged.map(\.value)
    #expect(try await new.all(kind: "Counter").map(\.spec) == counts.map { .integer(Int64($0)) })
    #expect(try await new.all(kind: "Cell").count == counts.reduce(0, +))
    #expect(new.revision == 3 + 2 * counts.reduce(0, +))
    for store in stores {
      try await store.catchUp()
      #expect(try await store.contents() == new.contents())
    }

    // Without a quorum everything fails, and a leader stops trusting its lease.
    let client = try #require(new.etcd).client
    let leadership = try await EtcdElection(client, key: "/leader", ttl: .seconds(3)).campaign([])
    var hasty = etcd.settings(timeout: .seconds(1))
    hasty.client.endpoints = [etcd.endpoints[2]]
    var opened: ResourceStore?
    try await eventually {
      opened = try? await scratch.open("hasty", hasty, follows: false)
      return opened != nil
    }
    let cutOff = try #require(opened)
    try etcd.call("kill(0, 1)")
    await withTaskGroup { group in
      group.addTask { await #expect(throws: StoreError.self) { try await cutOff.catchUp() } }
      for index in 0..<2000 {
        group.addTask { await #expect(throws: StoreError.self) { try await cutOff.create(resource("late\(index)")) } }
      }
      for await error in group { #expect(error?.apiError.code == .unavailable) }
    }
    await leadership.lost()
    #expect(try await cutOff.find(key("0", kind: "Counter")) != nil)
    try etcd.call("start()")
    try await new.create(resource("again"))
    #expect(!leadership.isHeld)
  }

  @Test func aRestoredEtcdIsNoticedEvenAtTheSameRevision() async throws {
    let etcd = try EtcdServers()
    let store = try await scratch.open("one", etcd.settings())
    try await store.create(resource("kept"))
    try etcd.call("save()")
    try await store.create(resource("lost"))
    let asleep = try await scratch.open("asleep", etcd.settings(), follows: false)
    let feed = try store.changes(since: 2)
    try etcd.call("restore()")
    await expect(.compacted(oldest: 1)) { _ = try await collect(feed, upTo: 3) }
    #expect(try await store.create(resource("new")).metadata.revision == 2)
    try await asleep.catchUp()
    #expect(try await asleep.list(kind: "Cell").items.map(\.metadata.name) == ["kept", "new"])
    await expect(.compacted(oldest: 2)) { _ = try asleep.changes(since: 1) }
  }

  @Test func aFullEtcdRefusesExactlyWhatItDidNotStore() async throws {
    let etcd = try EtcdServers("flags=['--quota-backend-bytes=2000000']")
    let store = try await scratch.open("one", etcd.settings())
    let spec = JSON.string(String(repeating: "x", count: 200_000))
    var stored = 0
    let refusal = await #expect(throws: StoreError.self) {
      for index in 0..<1000 {
        try await store.create(resource("n\(index)", spec: spec))
        stored += 1
      }
    }
    #expect(refusal?.apiError.code == .storageFull)
    #expect(try await scratch.open("new", etcd.settings()).all(kind: "Cell").count == stored)
    #expect(try await store.etcd?.client.status().errors.isEmpty == false)
  }

  @Test func theHistoryOfEtcdIsCompacted() async throws {
    var settings = try EtcdServers.shared.get().settings(scratch.path)
    settings.retention = Retention(historyBytes: 1, interval: .milliseconds(20))
    let store = try await scratch.open("one", settings)
    let log = try #require(store.etcd?.log)
    let first = try #require(try await log.client.get(log.head)).modRevision
    try await eventually {
      try await store.apply(resource("a", spec: .integer(store.revision)))
      do { _ = try await log.position(log.head, at: first) } catch EtcdError.compacted { return true }
      return false
    }
  }
}

private final class Count: Sendable {
  private let count = Atomic(0)

  var value: Int { count.load(ordering: .relaxed) }
  func add() { count.add(1, ordering: .relaxed) }
}
