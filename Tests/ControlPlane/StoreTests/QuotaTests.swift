import Foundation
import JSON
import Model
import Testing

@testable import Store

@Suite struct QuotaTests {
  let scratch = Scratch()
  private let options = {
    var options = StoreOptions()
    options.amounts["Cell"] = { spec in
      var amounts = QuotaAmounts()
      amounts[.memory] = spec["limits"]?.quantity("memory", .bytes) ?? 0
      return amounts
    }
    return options
  }()

  private func quota(_ quota: Quota, _ limit: Int64, owner: String = "ada") -> StoreQuota {
    var limits = QuotaAmounts.unlimited
    limits[quota] = limit
    return StoreQuota(owner: owner, limits: limits)
  }

  @Test(arguments: Backend.allCases) func refusesWhatWouldPassIt(on backend: Backend) async throws {
    let store = try await backend.open("\(scratch.path)/db")
    let three = quota(.resources, 3)
    _ = try await store.transaction([.apply(resource("a")), .apply(resource("b"))], within: three)
    await expect(.quotaExceeded(.resources, owner: "ada", amount: 4, limit: 3)) {
      _ = try await store.transaction([.apply(resource("c")), .apply(resource("d"))], within: three)
    }
    #expect(try await store.list(kind: "Cell").items.count == 2, "all or nothing")
    // Another owner has a separate quota, even if the name is canonically equivalent.
    _ = try await store.transaction(
      (0..<3).map { .apply(resource("n\($0)", owner: "bob")) }, within: quota(.resources, 3, owner: "bob"))
    _ = try await store.transaction([.apply(resource("c"))], within: three)
    try await store.delete(key("a"))
    _ = try await store.transaction([.apply(resource("d"))], within: three)
    #expect(try await store.use(of: "ada")[.resources] == 3)
    #expect(try await store.use(of: "nobody") == QuotaAmounts())
  }

  @Test(arguments: Backend.allCases) func whatIsAboveGoesOnButDoesNotGrow(on backend: Backend) async throws {
    let path = "\(scratch.path)/db"
    func cell(_ name: String, _ memory: String) -> Resource {
      resource(name, finalizers: ["node"], spec: ["limits": ["memory": .string(memory)]])
    }
    var store = try await backend.open(path, options: options)
    for name in ["a", "b"] { try await store.create(cell(name, "2Gi")) }
    store.close()
    // After a restart the existing resources are counted, with a quota below that.
    store = try await backend.open(path, options: options)
    let small = quota(.memory, 1 << 30)
    #expect(try await store.use(of: "ada")[.memory] == 4 << 30)
    try await store.updateStatus(key("a"), status: ["phase": "Running", "message": "a longer text than before"])
    var labelled = cell("a", "2Gi")
    labelled.metadata.labels = ["x": "1"]
    _ = try await store.transaction([.apply(labelled)], within: small)
    _ = try await store.transaction([.apply(cell("a", "1Gi"))], within: small)
    await expect(.quotaExceeded(.memory, owner: "ada", amount: 4 << 30, limit: 1 << 30)) {
      _ = try await store.transaction([.apply(cell("a", "2Gi"))], within: small)
    }
    _ = try await store.transaction([.apply(cell("a", "512Mi")), .delete(key("b"))], within: small)
    // A cell that is being deleted counts until it has been removed.
    #expect(try await store.use(of: "ada")[.memory] == 5 << 29)
    try await store.removeFinalizer(key("b"), "node")
    #expect(try await store.use(of: "ada")[.memory] == 1 << 29)
    store.close()
  }

  /// The incrementally updated counts equal a new count.
  @Test(arguments: Backend.allCases) func countsExactly(on backend: Backend) async throws {
    var generator = SeededGenerator(seed: SeededGenerator.seed())
    let path = "\(scratch.path)/db"
    var store = try await backend.open(path, options: options)
    let owners = ["ada", "bob", "zo\u{e9}", "zoe\u{301}"]
    for _ in 0..<6 {
      for _ in 0..<60 {
        let owner = owners[Int.random(in: 0..<owners.count, using: &generator)]
        let writes = (0..<Int.random(in: 1...4, using: &generator)).map { _ -> Write in
          let name = "n\(Int.random(in: 0..<8, using: &generator))"
          guard Int.random(in: 0..<3, using: &generator) > 0 else { return .delete(key(name, owner: owner)) }
          let size = Int.random(in: 1...900, using: &generator)
          return .apply(
            resource(
              name, owner: owner,
              spec: ["limits": ["memory": .integer(Int64(size))], "text": .string(String(repeating: "x", count: size))])
          )
        }
        let limit = Int64.random(in: 500...6000, using: &generator)
        do { _ = try await store.transaction(writes, within: quota(.storage, limit, owner: owner)) } catch {
          switch error {
          case .quotaExceeded, .notFound: break
          default: throw error
          }
        }
      }
      var counted: [QuotaAmounts] = []
      for owner in owners { counted.append(try await store.use(of: owner)) }
      store.close()
      store = try await backend.open(path, options: options)
      for (owner, amounts) in zip(owners, counted) { #expect(try await store.use(of: owner) == amounts, "\(owner)") }
    }
    store.close()
  }

  @Test(arguments: Backend.allCases) func pagesEndByBytes(on backend: Backend) async throws {
    let store = try await backend.open("\(scratch.path)/db")
    let text = JSON.string(String(repeating: "x", count: 700_000))
    for index in 0..<12 {
      try await store.create(
        resource("n\(index + 10)", labels: ["tier": index == 11 ? "web" : "db"], spec: ["text": text]))
    }
    func pages(_ selector: String?) async throws -> [[String]] {
      var pages: [[String]] = []
      var next: String?
      repeat {
        let page = try await store.list(
          kind: "Cell", owner: "ada", selector: try selector.map { try LabelSelector($0) }, limit: 500, continue: next)
        #expect(page.byteCount <= StoreLimits.pageBytesMax + StoreLimits.resourceBytesMax)
        pages.append(page.items.map(\.metadata.name))
        next = page.continue
      } while next != nil && pages.count < 100
      return pages
    }
    let all = try await pages(nil)
    #expect(all.map(\.count) == [3, 3, 3, 3])
    #expect(all.flatMap { $0 } == (10..<22).map { "n\($0)" })
    #expect(try await pages("tier!=db").flatMap { $0 } == ["n21"])
    #expect(try await store.list(kind: "Cell", owner: "ada").items.count == 12, "without a limit it is one")
  }

  @Test(arguments: Backend.allCases) func insideMeansBelow(on backend: Backend) async throws {
    let store = try await backend.open("\(scratch.path)/db")
    for name in ["a", "a/b", "a/b/c", "a-b/c", "ab/c", "b/a"] {
      for owner in ["ada", "bob"] { try await store.create(resource(name, owner: owner, kind: "Process")) }
    }
    try await store.create(resource("a/z", kind: "Process", finalizers: ["node"]))
    try await store.delete(key("a/z", kind: "Process"))
    let found = try await store.keys(of: "Process", inside: key("a"))
    #expect(found == ["a/b", "a/b/c"].map { key($0, kind: "Process") })
  }

  /// An owner with many requests waits only for itself.
  @Test func ownersTakeTurns() {
    var turns = Turns<String>()
    for index in 0..<4 { turns.add("ada\(index)", ExactString("ada")) }
    #expect(turns.next() == "ada0")
    turns.add("bob0", ExactString("bob"))
    turns.add("bob1", ExactString("bob"))
    let rest = (0..<6).map { _ in turns.next() }
    #expect(rest == ["ada1", "bob0", "ada2", "bob1", "ada3", nil])
  }

  @Test(arguments: Backend.allCases) func onlyItsOwnerReadsABackup(on backend: Backend) async throws {
    let store = try await backend.open("\(scratch.path)/db")
    for index in 0..<20 { try await store.create(resource("n\(index)")) }
    let target = "\(scratch.path)/backup"
    try await store.backup(to: target)
    let files = try FileManager.default.contentsOfDirectory(atPath: target)
    #expect(files.count > 3)
    for path in [target] + files.map({ "\(target)/\($0)" }) {
      let mode = try FileManager.default.attributesOfItem(atPath: path)[.posixPermissions] as? Int ?? 0o777
      #expect(mode & 0o077 == 0, "\(path)")
    }
    #expect(try FileManager.default.contentsOfDirectory(atPath: scratch.path).sorted() == ["backup", "db"])
  }
}
