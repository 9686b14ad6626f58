import Deadlines
import Foundation
import JSON
import Testing

@testable import Images

@Suite struct StoreTests {
  let scratch = Scratch()

  private func image(_ number: Int, _ name: String? = nil, layers: Int = 2) -> [UInt8] {
    let files = (0..<layers).map { layer in
      TarBytes.make { $0.add("\(layer == 0 ? 0 : number)-\(layer)", [UInt8](repeating: 1, count: 1000)) }
    }
    return savedImage(files, name: name ?? "test:\(number)")
  }

  @Test func findsImages() async throws {
    let store = try ImageStore.open(scratch("store"))
    let one = try await store.load(bytes: image(1))
    let two = try await store.load(bytes: image(2))
    let digits = one.digest.dropFirst(7)
    for name in [
      "test:1", "docker.io/library/test:1", one.digest, "sha256:\(digits.prefix(20))", "\(digits.prefix(20))",
      "test@\(one.digest)",
    ] {
      #expect(try store.image(name, owner: "anna") == one)
    }
    #expect(store.images(owner: "anna") == [one, two])
    #expect(store.images(owner: "bert").isEmpty && store.images().count == 2)
    #expect(one.byteCount == 2000 && one.layers.last == two.layers.last)
    for name in ["test", "test:3", "", "sha256:", "abc", "../x"] {
      #expect(await failure { try store.image(name, owner: "anna") }?.kind == .notFound)
    }
    // Two ways to write é are two owners.
    try await store.load(bytes: image(1), owner: "\u{E9}")
    #expect(store.images(owner: "e\u{301}").isEmpty)
    #expect(try shell("stat -c %a \(scratch("store"))") == "700\n")
  }

  @Test func staysTheSameAfterARestart() async throws {
    var store: ImageStore? = try ImageStore.open(scratch("store"))
    let one = try await store?.load(bytes: image(1))
    try await store?.load(
      bytes: savedImage([TarBytes.make { $0.add("x") }], config: ["Env": ["é=\u{1F600}"], "Labels": ["a": "b"]]))
    try store?.hold(try #require(one), by: "cell/é")
    let before = store?.images()
    #expect(await failure { try ImageStore.open(scratch("store")) }?.message.contains("another process") == true)
    store = nil
    try shell("mkdir -p \(scratch("store"))/{new/a,layers/unknown}/b; touch \(scratch("store"))/holders/x")
    store = try ImageStore.open(scratch("store"))
    #expect(store?.images() == before && store?.holders == ["cell/é"])
    #expect(try leftovers(scratch("store")) == "3\n")
    store = nil
    // A lost layer takes its image along, but no others; a damaged index is an error.
    try shell("rm -r \(try #require(one?.layers.first))")
    try shell(
      "rmdir \(URL(fileURLWithPath: try #require(one?.layers.first)).deletingLastPathComponent().path)/ 2>&- || rm -r \(URL(fileURLWithPath: try #require(one?.layers.first)).deletingLastPathComponent().path)"
    )
    store = try ImageStore.open(scratch("store"))
    #expect(store?.images().count == 1)
    store = nil
    try shell("cd \(scratch("store")); sed -i s/linux/linus/ index; printf x >> index")
    #expect(await failure { try ImageStore.open(scratch("store")) }?.message.contains("is damaged") == true)
  }

  @Test func deletesWhatNobodyNeeds() async throws {
    let store = try ImageStore.open(scratch("store"))
    let one = try await store.load(bytes: image(1))
    let two = try await store.load(bytes: image(2))
    try store.hold(one, by: "cell")
    try await store.remove("test:1", owner: "anna")
    #expect(await failure { try store.image("test:1", owner: "anna") }?.kind == .notFound)
    #expect(try store.image(one.digest, owner: "anna").names.isEmpty)
    #expect(try await store.prune() == (0, 0, 0))
    try shell("ls \(one.layers[0])")
    store.release("cell")
    #expect(store.holders.isEmpty)
    #expect(try await store.prune() == (1, 1, 1000))
    #expect(await failure { try store.hold(one, by: "cell") }?.kind == .notFound)
    #expect(try leftovers(scratch("store")) == "2\n")
    try await store.remove(two.digest, owner: "anna")
    #expect(try leftovers(scratch("store")) == "0\n")
    #expect(try shell("ls \(scratch("store"))/configurations").isEmpty)
    #expect(await failure { try await store.remove("test:2", owner: "anna") }?.kind == .notFound)
  }

  /// Uses are counted as images come and go. Reading the index anew counts them from nothing.
  @Test func keepsExactlyWhatImagesNeed() async throws {
    var store: ImageStore? = try ImageStore.open(scratch("store"))
    try shell("touch \(scratch("store"))/configurations/stray")
    for step in 0..<60 {
      let (name, owner) = ("test:\(step % 4)", step % 5 < 2 ? "anna" : "bert")
      switch step % 7 {
      case 3, 5: try? await store?.remove(name, owner: owner)
      case 6: _ = try await store?.prune()
      default: try await store?.load(bytes: image(step % 3, name), owner: owner)
      }
      let images = try #require(store?.images())
      let configurations = try FileManager.default.contentsOfDirectory(atPath: scratch("store") + "/configurations")
      #expect(configurations.count == Set(images.map(\.layers)).count, "step \(step)")
      #expect(try leftovers(scratch("store")) == "\(Set(images.flatMap(\.layers)).count)\n", "step \(step)")
      guard step % 20 == 19 else { continue }
      store = nil
      store = try ImageStore.open(scratch("store"))
      #expect(store?.images() == images)
    }
  }

  @Test func doesManyThingsAtOnce() async throws {
    let store = try ImageStore.open(scratch("store"))
    await withTaskGroup(of: Void.self) { group in
      for number in 0..<24 {
        group.addTask {
          guard let loaded = try? await store.load(bytes: image(number % 8), owner: "owner\(number % 3)") else {
            return
          }
          try? store.hold(loaded, by: "holder\(number)")
          if number % 2 == 0 { try? await store.remove(loaded.digest, owner: loaded.owner) }
          _ = try? await store.prune()
          if number % 4 == 0 { store.release("holder\(number)") }
        }
      }
    }
    _ = try await store.prune()
    for image in store.images() { for layer in image.layers { #expect(FileManager.default.fileExists(atPath: layer)) } }
    let layers = Set(store.images().flatMap(\.layers))
    #expect(try leftovers(scratch("store")) == "\(layers.count)\n")
  }

  // MARK: Killed

  private static let child = ProcessInfo.processInfo.environment["AETHER_IMAGES_CHILD"]

  /// Not a test of its own: loads an image for ever, in the process that the next test kills.
  @Test(.enabled(if: child != nil)) func loadsForever() async throws {
    let folder = try #require(Self.child)
    let store = try ImageStore.open("\(folder)/store")
    for number in 0..<10_000 {
      let loaded = try await store.load(from: "\(folder)/archive\(number % 2)", name: "app", owner: "anna")
      try store.hold(loaded, by: "\(number % 3)")
      if number == 0 { try shell("touch \(folder)/started") }
      if number % 3 == 2 {
        for holder in store.holders { store.release(holder) }
        try await store.remove("app", owner: "anna")
        _ = try await store.prune()
      }
    }
  }

  @Test(.enabled(if: child == nil)) func survivesKills() async throws {
    for number in 0..<2 {
      let files = TarBytes.make { tar in for file in 0..<300 { tar.add("f\(file)", Array("\(number) \(file)".utf8)) } }
      _ = try scratch.write("archive\(number)", savedImage([files, TarBytes.make { $0.add("\(number)") }]))
    }
    for round in 0..<6 {
      let process = Process()
      process.executableURL = URL(
        fileURLWithPath: try FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe"))
      process.arguments = ["--testing-library", "swift-testing", "--filter", "StoreTests/loadsForever"]
      process.environment = ProcessInfo.processInfo.environment.merging(["AETHER_IMAGES_CHILD": scratch.path]) { $1 }
      (process.standardOutput, process.standardError) = (FileHandle.nullDevice, FileHandle.nullDevice)
      try? FileManager.default.removeItem(atPath: scratch("started"))
      try process.run()
      let deadline = TestDeadline()
      while !deadline.hasPassed, !FileManager.default.fileExists(atPath: scratch("started")) { usleep(10_000) }
      usleep(UInt32.random(in: 0..<80_000))
      kill(process.processIdentifier, SIGKILL)
      process.waitUntilExit()
      #expect(process.terminationReason == .uncaughtSignal, "round \(round)")
      let store = try ImageStore.open(scratch("store"))
      let images = store.images()
      for image in images {
        #expect(try shell("ls \(image.layers.joined(separator: " ")) | grep -c ^f") == "300\n")
      }
      #expect(try leftovers(scratch("store")) == "\(Set(images.flatMap(\.layers)).count)\n")
    }
  }
}
