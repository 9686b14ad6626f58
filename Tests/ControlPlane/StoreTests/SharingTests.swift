import Etcd
import JSON
import Model
import PythonPeer
import Testing

@testable import EtcdStore
@testable import Store

/// Several stores on one etcd that works.
@Suite struct SharingTests {
  let scratch = Scratch()
  let etcd: EtcdServers
  var settings: EtcdSettings

  init() throws {
    etcd = try EtcdServers.shared.get()
    settings = etcd.settings(scratch.path)
  }

  private func text(_ count: Int) -> JSON { ["text": .string(String(repeating: "x", count: count))] }

  @Test func watchesResumeAtAnotherStoreAndQuotasCountItsWrites() async throws {
    let (one, two) = (try await scratch.open("one", settings), try await scratch.open("two", settings))
    _ = try await two.use(of: "ada")
    try await one.create(resource("a", labels: ["tier": "web"]))
    _ = try await one.transaction([.apply(resource("a")), .delete(key("a")), .create(resource("b"))])
    let filter = ChangeFilter(selector: try LabelSelector("tier=web"))
    for store in [one, two, try await scratch.open("new", settings)] {
      #expect(
        try await collect(try store.changes(since: 0), upTo: 4).map(\.type) == [.created, .updated, .deleted, .created])
      #expect(try await collect(try store.changes(since: 1, filter: filter), upTo: 2).map(\.type) == [.deleted])
    }
    let limits = try await two.use(of: "ada")
    #expect(try await one.use(of: "ada") == limits)
    let refusal = await #expect(throws: StoreError.self) {
      try await two.transaction([.create(resource("c"))], within: StoreQuota(owner: "ada", limits: limits))
    }
    #expect(Mirror(reflecting: try #require(refusal)).children.first?.label == "quotaExceeded")
  }

  @Test func aStaleCacheDecidesNothing() async throws {
    let one = try await scratch.open("one", settings)
    let stale = try await scratch.open("stale", settings, follows: false)
    try await one.create(resource("a"))
    #expect(try await stale.find(key("a")) == nil)
    #expect(try await stale.delete(key("a")).action == .removed)
    try await one.create(resource("a"))
    await expect(.alreadyExists(key("a"))) { try await stale.create(resource("a")) }
    try await one.create(resource("b"))
    try await stale.catchUp()
    #expect(try await stale.contents() == one.contents())
  }

  /// The large transaction is far beyond etcd's 128 operations and 1.5 MiB, and takes long to plan.
  @Test mutating func aBusyStoreStarvesNobody() async throws {
    let (busy, slow) = (try await scratch.open("busy", settings), try await scratch.open("slow", settings))
    let large =
      [Write.create(resource("large", spec: text(1_000_000)))]
      + (1..<StoreLimits.batchWritesMax).map { .create(resource("n\($0)", spec: text(6000))) }
    try await withThrowingTaskGroup { group in
      for writer in 0..<4 {
        group.addTask {
          for count in 0..<1_000_000 where !Task.isCancelled {
            try await busy.apply(resource("w\(writer)", kind: "Busy", spec: ["count": .integer(Int64(count))]))
            #expect([0, large.count].contains(try await busy.keysCount("Cell")))
          }
        }
      }
      for index in 0..<10 { try await slow.create(resource("s\(index)", kind: "Slow")) }
      let revisions = try await slow.transaction(large).compactMap(\.resource?.metadata.revision)
      #expect(revisions == (0..<256).map { revisions[0] + $0 })
      group.cancelAll()
      try await group.waitForAll()
    }
    for index in 10..<20 { try await slow.create(resource("s\(index)", kind: "Slow")) }
    settings.retention = Retention(changes: 5, interval: .milliseconds(50))
    let trimming = try await scratch.open("trimming", settings)
    let log = try #require(trimming.etcd?.log)
    try await eventually { try await log.read(log.parts).isEmpty }
    #expect(try await scratch.open("new", settings).contents() == trimming.contents())
  }

  @Test func storesThatRaceCountExactly() async throws {
    var stores: [ResourceStore] = []
    for index in 0..<3 { stores.append(try await scratch.open("\(index)", settings)) }
    try await stores[0].create(resource("counter", spec: 0))
    try await withThrowingTaskGroup { group in
      for store in stores {
        group.addTask {
          try await store.catchUp()
          var count = 0
          // Each conflict is the success of another one.
          for _ in 0..<30 where count < 10 {
            var counter = try await store.get(key("counter"))
            counter.spec = .integer((counter.spec.integerValue ?? 0) + 1)
            do { try await store.update(counter, expected: counter.metadata.revision) } catch StoreError.conflict {
              continue
            }
            count += 1
          }
        }
      }
      try await group.waitForAll()
    }
    try await stores[1].catchUp()
    #expect(stores[1].revision == 31)
    #expect(try await stores[1].get(key("counter")).spec == 30)
  }

  @Test func aDeadWritersTicketIsRemoved() async throws {
    let store = try await scratch.open("one", settings)
    let log = try #require(store.etcd?.log)
    try await log.client.txn(then: [.put(log.queue.start + "dead".utf8, [])])
    try await store.create(resource("a"))
    #expect(try await log.read(log.queue).isEmpty)
  }

  @Test mutating func aStoreBehindTheLogLoadsEverything() async throws {
    settings.retention = Retention(changes: 2, interval: .milliseconds(20))
    let one = try await scratch.open("one", settings)
    try await one.create(resource("gone", labels: ["tier": "web"]))
    let behind = try await scratch.open("behind", settings, follows: false)
    let feed = try behind.changes(since: 1)
    try await one.delete(key("gone"))
    for index in 0..<10 { try await one.create(resource("n\(index)")) }
    let log = try #require(one.etcd?.log)
    try await eventually { try await log.position(log.base)?.revision ?? 0 >= 10 }
    try await log.client.compact(to: try await log.client.txn(then: [.put(Array("/other".utf8), [])]).revision)
    #expect(try await behind.create(resource("gone")).metadata.revision == 13)
    await expect(.compacted(oldest: try behind.engine.compacted())) { _ = try await collect(feed, upTo: 12) }
    try await one.catchUp()
    #expect(try await behind.contents() == one.contents())
    #expect(try await behind.verifyIndexes().faults == [])
  }

  @Test func oneLeadsAndOnlyItsWritesPassTheFence() async throws {
    let (one, two) = (try await scratch.open("one", settings), try await scratch.open("two", settings))
    let elections = try [one, two].map {
      EtcdElection(try #require($0.etcd).client, key: settings.prefix + "leader", ttl: .seconds(60))
    }
    var seen = elections[1].observe().makeAsyncIterator()
    #expect(await seen.next() == .some(nil))
    let first = try await elections[0].campaign([1])
    #expect(await seen.next() == [1])
    #expect(try await elections[1].attempt([2]) == nil)
    one.fence(first)
    try await one.create(resource("a"))

    // Deposed without knowing it, as after a long pause.
    async let next = elections[1].campaign([2])
    try await one.etcd?.client.txn(then: [.delete(.key(first.key))])
    let second = try await next
    await expect(.unavailable("this daemon is no longer the leader")) { try await one.create(resource("b")) }
    await first.lost()
    #expect(!first.isHeld && second.isHeld)
    #expect(try await elections[0].leader() == [2])
    two.fence(second)
    #expect(try await two.create(resource("b")).metadata.revision == 2)
    await second.resign()
    #expect(try await elections[0].leader() == nil)
  }

  @Test func aCacheIsNoStoreButItsBackupIs() async throws {
    let own = try ResourceStore(path: "\(scratch.path)/own")
    try await own.create(resource("mine"))
    own.close()
    await expect(.foreignDirectory(own.path)) { _ = try await scratch.open("own", settings) }
    let cached = try await scratch.open("cache", settings)
    try await cached.create(resource("a"))
    let contents = try await cached.contents()
    try await cached.backup(to: "\(scratch.path)/backup")
    cached.close()
    await expect(.foreignDirectory(cached.path)) { _ = try ResourceStore(path: cached.path) }
    try ResourceStore.restore(from: "\(scratch.path)/backup", to: "\(scratch.path)/restored")
    #expect(try await ResourceStore(path: "\(scratch.path)/restored").contents() == contents)
  }

  @Test func anInterruptedMigrationIsRunAgain() async throws {
    let location = StoreLocation(state: scratch.path, etcd: settings)
    var source = try ResourceStore(path: location.own)
    _ = try await source.transaction((0..<250).map { .create(resource("n\($0)", spec: text(10_000))) })
    source.close()
    let interrupted = Task { try await location.migrateToEtcd { _ in withUnsafeCurrentTask { $0?.cancel() } } }
    await #expect(throws: EtcdError.cancelled) { try await interrupted.value }
    await #expect(throws: APIError.self) { try await scratch.open("early", settings) }

    source = try await StoreLocation(state: scratch.path, etcd: nil).open(name: "one")
    _ = try await source.transaction((0..<200).map { .delete(key("n\($0)")) })
    let contents = try await source.contents()
    source.close()
    try await location.migrateToEtcd { _ in }
    #expect(try await scratch.open("other", settings, follows: false).contents() == contents)
    try await location.migrateToRocksDB { _ in }
    #expect(try await ResourceStore(path: location.own).contents() == contents)
  }

  @Test func damagedEntriesAreRefused() async throws {
    var numbers = SeededNumbers.forTest("damagedEntriesAreRefused")
    let store = try await scratch.open("one", settings)
    _ = try await store.transaction([.create(resource("a", labels: ["x": "y"])), .apply(resource("a"))])
    let log = try #require(store.etcd?.log)
    let sound = try #require(try await log.read(log.entries).first).value
    #expect(try LogEntry(decoding: sound).encoded().value == sound)
    var refusals = 0
    for _ in 0..<2000 {
      do { #expect(try LogEntry(decoding: numbers.damage(sound)).changes().map(\.resource).count == 2) } catch {
        refusals += 1
      }
    }
    #expect(refusals > 0)
  }
}

extension ResourceStore {
  /// Without decoding the resources.
  fileprivate func keysCount(_ kind: String) async throws -> Int {
    try await contents().resources.keys.count { StoreKeys.parts($0)?[1] == kind }
  }
}

func eventually(_ condition: () async throws -> Bool, location: SourceLocation = #_sourceLocation) async throws {
  for _ in 0..<6000 {
    if try await condition() { return }
    try await Task.sleep(for: .milliseconds(20))
  }
  Issue.record("the condition never held", sourceLocation: location)
}
