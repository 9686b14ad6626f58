import Compression
import Foundation
import HTTP
import JSON
import PythonPeer
import Testing

@testable import Images

/// Random damage must end in an image or in an error, and leave nothing behind.
@Suite struct FuzzTests {
  private static let rounds = ProcessInfo.processInfo.environment["AETHER_OPERATIONS"].flatMap { Int($0) } ?? 300

  @Test func namesAndDocuments() throws {
    var random = SeededNumbers.forTest("FuzzTests.namesAndDocuments")
    let digest = "sha256:" + String(repeating: "ab", count: 32)
    let descriptor: JSON = [
      "digest": .string(digest), "size": 9, "platform": ["os": "linux", "architecture": "amd64"],
    ]
    let documents = [
      (["schemaVersion": 2, "config": descriptor, "layers": [descriptor]] as JSON).bytes(),
      (["schemaVersion": 2, "manifests": [descriptor, descriptor]] as JSON).bytes(),
      ([
        "config": ["Cmd": ["a"], "Env": ["A=b"], "ExposedPorts": ["80/tcp": [:]], "Labels": ["a": "b"], "User": "a"],
        "rootfs": ["diff_ids": [.string(digest)]],
      ] as JSON).bytes(),
    ]
    for _ in 0..<Self.rounds * 10 {
      let name = String(decoding: random.damage(Array("localhost:5000/a/b_c:1.2@\(digest)".utf8)), as: UTF8.self)
      if let reference = try? ImageReference(name) {
        #expect(try ImageReference(reference.description) == reference)
        #expect(try ImageReference(reference.familiar) == reference)
      }
      for document in documents {
        let damaged = random.damage(document)
        if case .index(let entries) = try? Manifest(damaged) { _ = try? Manifest.choose(entries) }
        _ = try? ImageDocument(damaged, layerCount: 1)
      }
      _ = AuthenticationChallenge.all(
        in: String(decoding: random.damage(Array(#"Bearer realm="a",b=c, Basic"#.utf8)), as: UTF8.self))
      _ = AbsoluteURL(
        requestURL: String(decoding: random.damage(Array("https://a:1/b?c#d".utf8)), as: UTF8.self),
        relativeTo: AbsoluteURL(requestURL: "http://x/y"))
    }
  }

  @Test func layers() async throws {
    var random = SeededNumbers.forTest("FuzzTests.layers")
    let scratch = Scratch()
    let store = try ImageStore.open(scratch("store"))
    try shell("mkdir -m 700 \(scratch("outside")); echo kept > \(scratch("outside/file"))")
    let tar = TarBytes.make { tar in
      tar.add("a/", type: "5", mode: 0o755)
      tar.add("a/b", [1, 2, 3], records: [("SCHILY.xattr.user.a", [1]), ("path", Array("a/é".utf8))])
      tar.add("l", type: "2", link: scratch("outside"))
      tar.add("l2", type: "2", link: "a")
      tar.add("l2/file", [1])
      tar.add("a/.wh.c")
      tar.add("a/.wh..wh..opq")
      tar.add("h", type: "1", link: "a/b")
      tar.add(String(repeating: "long/", count: 30) + "x", [UInt8](repeating: 7, count: 600))
    }
    for round in 0..<Self.rounds {
      // Headers with a right checksum get further.
      var damaged = random.damage(tar)
      if round % 2 == 0 { Self.mendChecksums(&damaged) }
      if round % 3 == 0 { damaged = random.damage(Compression.pack(damaged, as: .gzip)) }
      let isRoot = round % 5 == 0
      do {
        let image = try await store.load(bytes: isRoot ? damaged : savedImage([damaged]), name: "fuzz")
        #expect(!image.layers.isEmpty)
      } catch let error as ImageError {
        #expect(error.kind == .refused || error.kind == .unsupported, "\(error)")
      }
    }
    #expect(try shell("cd \(scratch("outside")); stat -c '%a %u %n' . *; cat file") == "700 0 .\n644 0 file\nkept\n")
    for image in store.images() { try await store.remove(image.digest, owner: image.owner) }
    #expect(try leftovers(scratch("store")) == "0\n")
  }

  private static func mendChecksums(_ tar: inout [UInt8]) {
    for start in stride(from: 0, to: tar.count - 511, by: 512)
    where tar[start + 257..<start + 262].elementsEqual("ustar".utf8) {
      tar.replaceSubrange(start + 148..<start + 156, with: [UInt8](repeating: 0x20, count: 8))
      let sum = String(tar[start..<start + 512].reduce(0) { $0 + Int($1) }, radix: 8)
      tar.replaceSubrange(
        start + 148..<start + 155, with: Array((String(repeating: "0", count: 6 - sum.count) + sum).utf8) + [0])
    }
  }
}
