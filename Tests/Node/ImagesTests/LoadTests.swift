import Foundation
import JSON
import Testing

@testable import Images

@Suite struct LoadTests {
  let scratch = Scratch()
  let store: ImageStore
  let image: ToolImage

  init() throws {
    store = try ImageStore.open(scratch("store"))
    image = try ToolImage.shared.get()
  }

  // MARK: Archives of images

  /// skopeo writes each form, and reads what Docker, Podman and others write.
  @Test(arguments: [
    ("docker-archive:%.tar:test/app:2", "docker.io/test/app:2"), ("oci-archive:%.tar:3", "docker.io/library/saved:3"),
    ("oci-archive:%.tar:quay.io/a/b:4", "quay.io/a/b:4"), ("oci:%:5", "docker.io/library/saved:5"),
  ])
  func loadsArchives(_ target: String, _ name: String) async throws {
    let path = scratch("saved")
    try shell("skopeo --insecure-policy copy oci:\(image.layout):v1 \(target.replacing("%", with: path))")
    var files = [path]
    if target.contains("tar") {
      files = ["tar", "tar.gz", "tar.zst"].map { "\(path).\($0)" }
      try shell("cd \(scratch.path); gzip -k1 saved.tar; zstd -q1 saved.tar")
    }
    var images: Set<String> = []
    for file in files {
      let loaded = try await store.load(from: file, owner: "anna")
      #expect(loaded.names == [name])
      #expect(loaded.configuration.entrypoint == ["/bin/run"])
      #expect(try withMounted(loaded.layers) { try listing($0) } == image.files)
      images.insert(loaded.digest)
    }
    #expect(images.count == 1)
    // The third restores the folders that umoci left out of the second.
    #expect(try leftovers(scratch("store")) == "3\n")
  }

  /// Since version 25 `docker save` writes both forms into one archive.
  @Test func loadsBothFormsInOne() async throws {
    let folder = scratch("both")
    try shell("cp -r \(image.layout) \(folder)")
    guard case .index(let entries) = try Manifest(try bytes("\(folder)/index.json")), let entry = entries.first,
      case .image(let configuration, let layers) = try Manifest(
        try bytes("\(folder)/blobs/sha256/\(entry.digest.dropFirst(7))"))
    else { throw ToolFailure(description: "no image") }
    func path(_ blob: Descriptor) -> JSON { .string("blobs/sha256/\(blob.digest.dropFirst(7))") }
    let list: JSON = [
      ["Config": path(configuration), "RepoTags": ["one:1", "two:2"], "Layers": .array(layers.map(path))]
    ]
    _ = try scratch.write("both/manifest.json", list.bytes())
    try shell("cd \(folder); tar -cf ../both.tar *")
    for source in [folder, "\(folder).tar"] {
      let loaded = try await store.load(from: source, name: "two:2", owner: "anna")
      #expect(loaded.names == ["docker.io/library/one:1", "docker.io/library/two:2"])
      #expect(loaded.digest == entry.digest)
    }
  }

  private func bytes(_ path: String) throws -> [UInt8] { Array(try Data(contentsOf: URL(fileURLWithPath: path))) }

  @Test func loadsSeveralImages() async throws {
    let layers = (0..<2).map { number in TarBytes.make { $0.add("file\(number)", [UInt8(number)]) } }
    let configurations = [[layers[0]], layers].map { layers -> [UInt8] in
      (["rootfs": ["diff_ids": .array(layers.map { .string(JSON.digest($0)) })]] as JSON).bytes()
    }
    let archive = TarBytes.make { tar in
      let digits = String(repeating: "a", count: 64)
      tar.add("\(digits)/layer.tar", layers[0])
      tar.add("b.json", configurations[0])
      tar.add("c.json", configurations[1])
      // As Docker saves a layer of two images.
      tar.add("other/layer.tar", type: "2", link: "../\(digits)/layer.tar")
      tar.add("top/layer.tar", layers[1])
      tar.add("top/VERSION", Array("1.0".utf8))
      tar.add(
        "./manifest.json",
        Array(
          """
          [{"Config": "b.json", "RepoTags": ["one"], "Layers": ["\(digits)/layer.tar"]},
           {"Config": "c.json", "RepoTags": null, "Layers": ["other/layer.tar", "top/layer.tar"]}]
          """.utf8))
    }
    let first = try await store.load(bytes: archive)
    #expect(first.names == ["docker.io/library/one:latest"])
    #expect(store.images(owner: "anna").map(\.layers.count).sorted() == [1, 2])
    #expect(try await store.load(bytes: archive, name: "new:1").names.contains("docker.io/library/new:1"))
    #expect(try await store.load(bytes: archive, name: "one").digest == first.digest)
  }

  @Test func namesImages() async throws {
    let layer = TarBytes.make { $0.add("x") }
    let unnamed = savedImage([layer], name: nil)
    #expect(try await store.load(bytes: unnamed).names.isEmpty)
    #expect(try await store.load(bytes: unnamed, fileName: "web.tar").names == ["docker.io/library/web:latest"])
    #expect(await failure { try await store.load(bytes: unnamed, name: "Web") }?.kind == .invalidName)
  }

  // MARK: Root file systems

  @Test func loadsRootFileSystems() async throws {
    let root = scratch("tree")
    try shell(
      """
      mkdir -p \(root)/{etc,bin,dev}; cd \(root); chmod 700 etc; echo a > etc/a; ln etc/a etc/b; ln -s a etc/c; mkfifo etc/d
      mknod dev/null c 1 3; truncate -s 9M etc/holes; chown 5:6 etc/a; chmod 4711 etc/a; touch etc/$'\\xff'é; chmod 751 .
      python3 -c 'import socket; socket.socket(socket.AF_UNIX).bind("etc/socket")'
      touch -d 2001-02-03 etc/a; setcap cap_net_raw=ep bin/ping 2>&- || true
      cd ..; tar -C tree -H pax -Scf tree.tar .; gzip -k tree.tar; zstd -q tree.tar; tar -C tree -cf plain.tar bin dev etc
      rm tree/dev/null tree/etc/socket
      """)
    let files = try listing(root)
    for source in ["tree", "tree.tar", "tree.tar.gz", "tree.tar.zst"] {
      let loaded = try await store.load(from: scratch(source), owner: "anna")
      #expect(loaded.names == ["docker.io/library/tree:latest"])
      #expect(loaded.configuration.architecture == Platform.current.architecture)
      #expect(try withMounted(loaded.layers) { try listing($0) } == files, "\(source)")
      #expect(try shell("stat -c %b \(loaded.layers[0])/etc/holes") == "0\n")
    }
    // Equal folders give equal images.
    let again = try await store.load(from: root, name: "again", owner: "anna")
    try shell("cp -a \(root) \(scratch("copy"))")
    #expect(try await store.load(from: scratch("copy"), owner: "anna").digest == again.digest)
    #expect(try await store.load(from: scratch("plain.tar"), name: "plain", owner: "anna").layers.count == 1)
  }

  @Test func saysWhatItAccepts() async throws {
    let cases: [(String, String)] = [
      ("head -c 99999 /dev/urandom > x", "Unrecognized archive format"), (": > x", "the archive is empty"),
      ("echo text | xz > x", "xz"), ("echo text | bzip2 > x", "bzip2"),
      ("mkdir a; tar -cf x a/../a 2>&-; printf x >> x", ""),
      ("echo '{}' > oci-layout; tar -cf x oci-layout", "neither an index.json nor a manifest.json"),
      ("echo '[]' > manifest.json; tar -cf x manifest.json", "no image"),
      ("seq 9999 | gzip | head -c 9999 > x", "ends early"),
    ]
    for (script, reason) in cases where !reason.isEmpty {
      try shell("cd \(scratch.path); \(script)")
      let error = await failure { try await store.load(from: scratch("x"), owner: "anna") }
      #expect(error?.message.contains(reason) == true, "\(script): \(error?.message ?? "accepted")")
    }
    #expect(await failure { try await store.load(from: scratch("missing"), owner: "anna") }?.kind == .storage)
    #expect(try leftovers(scratch("store")) == "0\n")
  }

  @Test func endsWithABrokenUpload() async throws {
    let bytes = savedImage([TarBytes.make { $0.add("x", [UInt8](repeating: 1, count: 1 << 20)) }])
    let error = await failure {
      try await store.load(owner: "anna") { () async throws -> [UInt8]? in
        if Bool.random() { throw ToolFailure(description: "gone") }
        return Array(bytes.prefix(100_000))
      }
    }
    #expect(error != nil)
    #expect(try leftovers(scratch("store")) == "0\n")
  }
}
