import Foundation
import Testing

@testable import Images

@Suite struct IndexTests {
  private let scratch = Scratch()

  private func image(_ number: Int) -> [UInt8] {
    savedImage([TarBytes.make { $0.add("file-\(number)") }], name: "i\(number):1")
  }

  private func file(_ name: String) -> Data? { FileManager.default.contents(atPath: scratch("store/\(name)")) }

  /// What a daemon finds that starts after a kill at this moment.
  private func copy(after script: String = "true") throws -> ImageStore {
    try shell("cd \(scratch.path); rm -rf copy; cp -a store copy; cd copy; \(script)")
    return try ImageStore.open(scratch("copy"))
  }

  private func summary(_ store: ImageStore) -> [String] {
    store.images().map { "\($0.digest) \($0.names) \($0.layers.count) \($0.byteCount)" }
  }

  @Test func aLargeIndexIsRarelyWrittenAndMissesNoChange() async throws {
    let store = try ImageStore.open(scratch("store"))
    for number in 0..<60 { try await store.load(bytes: image(number)) }
    var indexes: Set<Data?> = []
    func check() throws {
      indexes.insert(file("index"))
      #expect(try summary(copy()) == summary(store))
    }
    // It becomes large, small and large again.
    for _ in 0..<2 {
      for number in 60..<80 {
        try await store.load(bytes: image(number))
        try check()
      }
      let owner = try #require(store.images().first?.owner)
      try await store.name(store.image("i1:1", owner: owner).digest, as: [ImageReference("i2:1")], owner: owner)
      try check()
      for number in 60..<80 {
        try await store.remove("i\(number):1", owner: owner)
        try check()
      }
      _ = try await store.prune()
      try check()
    }
    #expect(indexes.count < 30)
  }

  @Test func changesThatAreLostOrDoNotFitAreAnError() async throws {
    let store = try ImageStore.open(scratch("store"))
    for number in 0..<66 { try await store.load(bytes: image(number)) }
    try shell("cp \(scratch("store/index")) \(scratch("earlier"))")
    for number in 66..<80 { try await store.load(bytes: image(number)) }
    for (script, problem) in [
      ("rm changes", "changes is missing"), ("printf x >>changes", "changes is damaged"),
      ("cp ../earlier index", "index is of an earlier generation"),
    ] {
      #expect(await failure { try copy(after: script) }?.message.contains(problem) == true)
      #expect(try shell("ls \(scratch("copy/layers")) | wc -l") == "80\n")
    }
  }

  @Test(arguments: [
    (3, 5, "index"), (60, 70, "index"), (66, 68, "changes"), (66, 84, "changes"), (66, 84, "index changes"),
  ])
  func anOlderCopyOfTheIndexDeletesNoLayers(before: Int, after: Int, files: String) async throws {
    let store = try ImageStore.open(scratch("store"))
    for number in 0..<before { try await store.load(bytes: image(number)) }
    try shell("cp -a \(scratch("store")) \(scratch("earlier"))")
    for number in before..<after { try await store.load(bytes: image(number)) }
    let restore = "for file in \(files); do cp ../earlier/$file .; done"
    #expect(await failure { try copy(after: restore) }?.message.contains("is an older copy") == true)
    #expect(try shell("ls \(scratch("copy/layers")) | wc -l") == "\(after)\n")

    let accepted = try copy(after: restore + "; rm revision").images().count
    #expect((before..<after).contains(accepted))
    #expect(try shell("ls \(scratch("copy/layers")) | wc -l") == "\(accepted)\n")
  }

  @Test func anOlderCopyKeepsALayerThatItKnowsOnlyFromARemovedImage() async throws {
    let store = try ImageStore.open(scratch("store"))
    try await store.load(bytes: image(0))
    try shell("cp \(scratch("store/index")) \(scratch("earlier"))")
    try await store.name(
      store.images()[0].digest, as: [ImageReference("later:1")], owner: store.images()[0].owner)
    let restore = "cp ../earlier index; rm configurations/*"
    #expect(await failure { try copy(after: restore) }?.message.contains("is an older copy") == true)
    #expect(try shell("ls \(scratch("copy/layers")) | wc -l") == "1\n")
  }

  @Test func aCopyFromBeforeAStartWithoutImagesIsOlder() async throws {
    let store = try ImageStore.open(scratch("store"))
    for number in 0..<5 { try await store.load(bytes: image(number)) }
    try await copy(after: "rm -r index layers").load(bytes: image(5))
    try shell("cd \(scratch.path); cp -a copy again; cp store/index again")
    #expect(await failure { try ImageStore.open(scratch("again")) }?.message.contains("is an older copy") == true)
  }

  @Test(arguments: ["true", "printf 1 >revision", ": >revision", "rm revision"])
  func whatACrashLeavesIsNotTakenForAnOlderCopy(revision: String) async throws {
    let store = try ImageStore.open(scratch("store"))
    for number in 0..<3 { try await store.load(bytes: image(number)) }
    #expect(try summary(copy(after: "mkdir layers/unfinished; " + revision)) == summary(store))
    #expect(try shell("ls \(scratch("copy/layers")) | wc -l") == "3\n")
  }
}
