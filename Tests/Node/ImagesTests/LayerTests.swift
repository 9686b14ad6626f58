import Archive
import Compression
import Foundation
import JSON
import Testing

@testable import Images

@Suite struct LayerTests {
  let scratch = Scratch()
  let store: ImageStore

  init() throws { store = try ImageStore.open(scratch("store")) }

  /// Loads layers as an image and shows it as a cell sees it.
  private func mounted<Result>(_ layers: [[UInt8]], _ body: (String) throws -> Result) async throws -> Result {
    try withMounted(try await store.load(bytes: savedImage(layers)).layers, body)
  }

  // MARK: Files

  @Test func keepsAttributes() async throws {
    let capability: [UInt8] = [1, 0, 0, 2, 0, 4, 0, 0] + [UInt8](repeating: 0, count: 12)
    let layer = TarBytes.make { tar in
      tar.add("home/", type: "5", mode: 0o2750, user: 1000, group: 50)
      tar.add("home/file", Array("hello".utf8), mode: 0o640, user: 1000, group: 1001)
      tar.add("home/root", Array("x".utf8), mode: 0o600)
      tar.add("home/sudo", [7], mode: 0o6755, user: 5)
      tar.add("home/sticky/", type: "5", mode: 0o1777)
      tar.add("home/again", type: "1", link: "home/file")
      tar.add("home/link", type: "2", link: "/etc/../../shadow", user: 9)
      tar.add("home/fifo", type: "6", mode: 0o622, user: 3)
      tar.add(
        "home/ping", [1], mode: 0o755, user: 2,
        records: [
          ("SCHILY.xattr.security.capability", capability), ("SCHILY.xattr.user.note", Array("a\0b".utf8)),
          ("SCHILY.xattr.trusted.overlay.redirect", Array("/etc".utf8)), ("SCHILY.xattr.user.overlay.opaque", [0x79]),
          ("SCHILY.xattr.security.selinux", [0x78]), ("mtime", Array("1500000000.25".utf8)),
        ])
      tar.add("dev/", type: "5", mode: 0o755)
      tar.add("dev/null", type: "3", device: (1, 3))
      tar.add("dev/copy", type: "1", link: "dev/null")
    }
    try await mounted([layer]) { root throws in
      let files = try shell("cd \(root); find home dev -printf '%y %m %U:%G %n %T@ %P %l\n' | sort")
      let time = "\(TarBytes.time).0000000000"
      for line in [
        "f 640 1000:1001 2 \(time) file ", "f 640 1000:1001 2 \(time) again ", "f 600 0:0 1 \(time) root ",
        "f 6755 5:0 1 \(time) sudo ", "l 777 9:0 1 \(time) link /etc/../../shadow", "p 622 3:0 1 \(time) fifo ",
        "f 755 2:0 1 1500000000.2500000000 ping ",
      ] { #expect(files.contains(line + "\n"), "\(line) in\n\(files)") }
      #expect(
        try shell("cd \(root); stat -c '%a %u:%g %Y' home home/sticky").split(separator: "\n") == [
          "2750 1000:50 \(TarBytes.time)", "1777 0:0 \(TarBytes.time)",
        ])
      #expect(try shell("ls \(root)/dev").isEmpty)
      #expect(
        try attributes("\(root)/home/ping") == ["security.capability": capability, "user.note": Array("a\0b".utf8)])
    }
  }

  private func attributes(_ path: String) throws -> [String: [UInt8]] {
    let file = try FileAttributes(of: try .open(path))
    return Dictionary(uniqueKeysWithValues: file.extended.map { ($0.name, $0.value) })
  }

  /// libarchive composes characters in a UTF-8 locale, and has no name for what is not UTF-8.
  @Test func keepsBytesOfNames() async throws {
    let names: [[UInt8]] = [
      Array("é".utf8), Array("e\u{301}".utf8), [0x62, 0xFF, 0xFE], Array("\u{212A}".utf8),
      Array((String(repeating: "long", count: 40) + "e\u{301}").utf8), Array("line\nbreak \u{1F600}".utf8),
    ]
    let layer = TarBytes.make { tar in
      for name in names {
        tar.add(
          name, name,
          records: name.contains(0xFF) ? [("hdrcharset", Array("BINARY".utf8)), ("path", name)] : [("path", name)])
      }
      tar.add(Array("links/".utf8) + names[1], type: "2", link: names[1], records: [("linkpath", names[1])])
    }
    try await mounted([layer]) { root throws in
      for name in names {
        let path = Array(root.utf8) + [0x2F] + name + [0]
        let file = path.withUnsafeBufferPointer {
          open(UnsafeRawPointer($0.baseAddress!).assumingMemoryBound(to: CChar.self), O_RDONLY)
        }
        defer { close(file) }
        var bytes = [UInt8](repeating: 0, count: 1000)
        let count = read(file, &bytes, 1000)
        #expect(Array(bytes.prefix(max(0, count))) == name)
      }
      #expect(try shell("readlink -n \(root)/links/*") == "e\u{301}")
    }
  }

  @Test func keepsHoles() async throws {
    try shell(
      "cd \(scratch.path); truncate -s 40M holes; printf x | dd of=holes conv=notrunc bs=1M seek=20; truncate -s 3M empty"
    )
    for format in ["gnu", "pax"] {
      try shell("cd \(scratch.path); tar --sparse --format=\(format) -cf layer.tar holes empty")
      let layer = Array(try Data(contentsOf: URL(fileURLWithPath: scratch("layer.tar"))))
      try await mounted([layer]) { root throws in
        try shell("cmp \(root)/holes \(scratch.path)/holes; cmp \(root)/empty \(scratch.path)/empty")
        #expect(try shell("cd \(root); stat -c %b holes empty").split(separator: "\n").allSatisfy { Int($0)! < 100 })
      }
    }
  }

  // MARK: Layers

  @Test func hidesFilesOfLowerLayers() async throws {
    let lower = TarBytes.make { tar in
      for folder in ["gone", "emptied", "emptiedLate", "toFile", "replaced", "replacedLate", "kept", "hidden/deep"] {
        tar.add("\(folder)/", type: "5", mode: 0o755)
        tar.add("\(folder)/old", Array("old".utf8))
      }
      tar.add("file", Array("old".utf8))
      tar.add("toFolder", Array("old".utf8))
      tar.add("both", Array("old".utf8))
    }
    let upper = TarBytes.make { tar in
      tar.add(".wh.gone")
      tar.add(".wh.file")
      tar.add("emptied/.wh..wh..opq")
      tar.add("emptied/new")
      tar.add("emptiedLate/new")
      tar.add("emptiedLate/.wh..wh..opq")
      tar.add("toFile", Array("new".utf8))
      tar.add(".wh.toFolder")
      tar.add("toFolder/", type: "5", mode: 0o755)
      tar.add("toFolder/new")
      // A whiteout and the same name in one layer: before, after, and without an entry for the folder.
      tar.add(".wh.replaced")
      tar.add("replaced/new")
      tar.add("replacedLate/new")
      tar.add(".wh.replacedLate")
      tar.add("both", Array("new".utf8))
      tar.add(".wh.both")
      tar.add("kept/.wh.missing")
      tar.add("hidden/.wh.deep")
      tar.add(".wh.never")
    }
    let files = """
      both emptied emptied/new emptiedLate emptiedLate/new hidden kept kept/old replaced replaced/new replacedLate \
      replacedLate/new toFile toFolder toFolder/new
      """
    try await mounted([lower, upper]) { root throws in
      #expect(
        try shell("cd \(root); find . -mindepth 1 -printf '%P\n' | sort").split(separator: "\n").joined(separator: " ")
          == files)
      #expect(try shell("cat \(root)/both \(root)/toFile") == "newnew")
    }
    // All below the topmost layer is hidden.
    let top = TarBytes.make { tar in
      tar.add("only")
      tar.add(".wh..wh..opq")
    }
    let image = try await store.load(bytes: savedImage([lower, upper, top]))
    #expect(image.layers.count == 1)
    #expect(try shell("ls \(image.layers[0])") == "only\n")
  }

  @Test func stacksEachLayerOnce() async throws {
    let (first, second) = (TarBytes.make { $0.add("a", [1]) }, TarBytes.make { $0.add(".wh.a") })
    let empty = TarBytes.make { _ in }
    try await mounted([first, empty, second, empty, first]) { root throws in #expect(try shell("ls \(root)") == "a\n") }
    try await mounted([]) { root throws in #expect(try shell("ls -A \(root)").isEmpty) }
  }

  /// Some tools leave out the folders above their files.
  @Test func keepsFoldersAsLowerLayersDescribeThem() async throws {
    let lower = TarBytes.make { tar in
      tar.add("./", type: "5", mode: 0o711, user: 4)
      tar.add("tmp/", type: "5", mode: 0o1777)
      tar.add("home/", type: "5", mode: 0o755, user: 7)
      tar.add("home/anna/", type: "5", mode: 0o700, user: 1000)
      tar.add("home/bert/", type: "5", mode: 0o700, user: 1001)
      tar.add("plain/", type: "5", mode: 0o755)
    }
    let upper = TarBytes.make { tar in
      tar.add("tmp/cache/x")
      tar.add("home/anna/app")
      tar.add("plain/x")
      tar.add("home/.wh.bert")
    }
    let folders = "711 4\n1777 0\n755 0\n755 7\n700 1000\n755 0\n"
    for layers in [[lower, upper], [lower, upper, upper + [0]]] {
      try await mounted(layers) { root throws in
        #expect(try shell("cd \(root); stat -c '%a %u' . tmp tmp/cache home home/anna plain") == folders)
        #expect(try shell("ls \(root)/home") == "anna\n")
      }
    }
  }

  @Test func followsLinksInsideOfALayer() async throws {
    let layer = TarBytes.make { tar in
      tar.add("lib", type: "2", link: "usr/lib")
      tar.add("lib/a", [1])
      tar.add("usr/lib/b", [2])
      tar.add("usr/up", type: "2", link: "../usr/./lib")
      tar.add("usr/up/c", type: "1", link: "lib/a")
      tar.add("/absolute", [3])
      tar.add("twice", Array("first, and longer".utf8))
      tar.add("twice", Array("second".utf8))
      tar.add("folder/", type: "5", mode: 0o755)
      tar.add("folder/x")
      tar.add("folder", [4])
    }
    try await mounted([layer]) { root throws in
      #expect(
        try shell("cd \(root); ls; ls usr/lib; readlink lib; cat twice")
          == "absolute\nfolder\nlib\ntwice\nusr\na\nb\nc\nusr/lib\nsecond")
    }
  }

  /// As in a cell, absolute links start at the root of the image, and `..` ends there.
  @Test func keepsPathsThroughLinksInsideOfTheImage() async throws {
    let outside = scratch("outside")
    try shell("mkdir -p \(outside)/sub; touch \(outside)/kept \(outside)/sub/kept")
    let layer = TarBytes.make { tar in
      tar.add("absolute", type: "2", link: outside)
      tar.add("relative", type: "2", link: String(repeating: "../", count: 20) + outside)
      tar.add("absolute/a", [1])
      tar.add("relative/b", [1])
      tar.add("absolute/.wh.kept")
      tar.add("absolute/sub/.wh..wh..opq")
      tar.add("other/../c", type: "1", link: "absolute/a")
    }
    try await mounted([TarBytes.make { $0.add(outside + "/kept") }, layer]) { root throws in
      #expect(try shell("ls \(root)\(outside); stat -c %h \(root)/c") == "a\nb\nsub\n2\n")
    }
    #expect(try shell("cd \(outside); find . -type f | sort") == "./kept\n./sub/kept\n")
  }

  @Test func keepsNamesInsideOfTheImage() async throws {
    let outside = scratch("outside")
    let above = String(repeating: "../", count: 20) + outside
    try shell("mkdir \(outside); touch \(outside)/kept")
    let layer = TarBytes.make { tar in
      tar.add("..", type: "2", link: outside)
      tar.add("a/\(above)/new", [1])
      tar.add("again", type: "1", link: "\(above)/new")
    }
    try await mounted([layer]) { root throws in
      #expect(try shell("ls \(root)\(outside); stat -c %h \(root)/again") == "new\n2\n")
    }
    #expect(try shell("ls \(outside)") == "kept\n")
  }

  @Test func leavesOutDevices() async throws {
    let layer = TarBytes.make { tar in
      tar.add("sda", type: "4", mode: 0o666, device: (8, 0))
      tar.add("again", type: "1", link: "sda")
      tar.add("file")
    }
    try await mounted([layer]) { root throws in #expect(try shell("ls \(root)") == "file\n") }
  }

  @Test func linksToFilesOfLowerLayers() async throws {
    let links = TarBytes.make { tar in
      tar.add("home/a", type: "1", link: "lib/file")
      tar.add("home/b", type: "1", link: "home/a")
      tar.add("replaced", type: "1", link: "lib/file")
      tar.add("replaced", Array("own".utf8))
      tar.add("hidden", type: "1", link: "lib/file")
    }
    let top = TarBytes.make { tar in
      tar.add("c", type: "1", link: "hidden")
      tar.add(".wh.hidden")
    }
    // Both images share the upper layers.
    for text in ["one", "two"] {
      let lower = TarBytes.make { tar in
        tar.add("home/", type: "5", mode: 0o700, user: 7)
        tar.add("lib", type: "2", link: "/usr/lib")
        tar.add("usr/lib/file", Array(text.utf8), mode: 0o4755, user: 5)
      }
      try await mounted([lower, links, top]) { root throws in
        #expect(try shell("cd \(root); cat home/a home/b c replaced") == text + text + text + "own")
        #expect(try shell("cd \(root); stat -c '%a %u' home c; test ! -e hidden") == "700 7\n4755 5\n")
      }
    }
  }

  /// Docker kept such files in its layers until 2017.
  @Test func readsLayersOfAUFS() async throws {
    let layer = TarBytes.make { tar in
      tar.add(".wh..wh.aufs")
      tar.add(".wh..wh.plnk/", type: "5")
      tar.add(".wh..wh.plnk/12.34", Array("linked".utf8))
      tar.add("a", type: "1", link: ".wh..wh.plnk/12.34")
    }
    try await mounted([layer]) { root throws in #expect(try shell("cd \(root); ls -A; cat a") == "a\nlinked") }
  }

  // MARK: Hostile layers

  static let hostile: [(String, [UInt8], String)] = [
    ("whiteout of the parent", TarBytes.make { $0.add(".wh...") }, "names no file"),
    ("whiteout of itself", TarBytes.make { $0.add("a/.wh..") }, "names no file"),
    ("whiteout of nothing", TarBytes.make { $0.add(".wh.") }, "names no file"),
    ("link to itself", linked("a"), "links"),
    (
      "hard link to the parent", TarBytes.make { $0.add("a", type: "1", link: "../etc/passwd") },
      "is not a file of the image"
    ),
    (
      "hard link to nothing", TarBytes.make { $0.add("a", type: "1", link: "/etc/passwd") },
      "is not a file of the image"
    ),
    (
      "hard link through a link",
      TarBytes.make { tar in
        tar.add("a", type: "2", link: "/etc")
        tar.add("b", type: "1", link: "a/passwd")
      }, "points to etc/passwd, which is not a file of the image"
    ),
    (
      "file as a folder",
      TarBytes.make { tar in
        tar.add("a"); tar.add("a/b")
      }, "Not a directory"
    ),
    ("depth", TarBytes.make { $0.add(String(repeating: "a/", count: 300)) }, "300 parts"),
    ("long name", TarBytes.make { $0.add(String(repeating: "a", count: 256)) }, "File name too long"),
    ("cut off", Array(TarBytes.make { $0.add("a", [UInt8](repeating: 1, count: 2000)) }.prefix(1024)), "Truncated"),
    ("one byte short", Array(TarBytes.make { $0.add("a", [1, 2, 3]) }.prefix(514)), "Truncated"),
    ("checksum", [0x62] + TarBytes.make { $0.add("a") }.dropFirst(), "Unrecognized"),
    ("no archive", Array(repeating: 0x61, count: 5000), "Unrecognized"),
  ]

  private static func linked(_ target: String) -> [UInt8] {
    TarBytes.make { tar in
      tar.add("a", type: "2", link: target)
      tar.add("a/x", [1])
    }
  }

  @Test(arguments: hostile.indices) func refusesHostileLayers(_ index: Int) async throws {
    let (name, layer, reason) = Self.hostile[index]
    let error = await failure { try await store.load(bytes: savedImage([TarBytes.make { $0.add("x") }, layer])) }
    #expect(
      error?.kind == .refused && error?.message.contains(reason) == true, "\(name): \(error?.message ?? "accepted")")
    #expect(try leftovers(scratch("store")) == "0\n")
    #expect(store.images().isEmpty)
  }

  @Test func writesNothingThroughALinkToTheHost() async throws {
    let outside = scratch("outside")
    try shell("mkdir \(outside)")
    // The layer may be refused, or its link may be resolved inside the image.
    _ = await failure { try await store.load(bytes: savedImage([Self.linked(outside)])) }
    #expect(try FileManager.default.contentsOfDirectory(atPath: outside) == [])
  }

  /// What replaces a folder must not receive its attributes.
  @Test func leavesFilesOutsideAlone() async throws {
    let outside = scratch("outside")
    try shell("mkdir -m 700 \(outside)")
    let layer = TarBytes.make { tar in
      tar.add("a/", type: "5", mode: 0o777, user: 1000)
      tar.add("a", type: "2", link: outside)
    }
    try await mounted([layer]) { root throws in #expect(try shell("readlink -n \(root)/a") == outside) }
    #expect(try shell("stat -c '%a %u' \(outside)") == "700 0\n")
  }

  @Test func refusesWrongDigests() async throws {
    let layer = TarBytes.make { $0.add("a") }
    let wrong = "sha256:" + String(repeating: "00", count: 32)
    let error = await failure { try await store.load(bytes: savedImage([layer], digests: [wrong])) }
    #expect(error?.message.contains("but the configuration names \(wrong)") == true)
    #expect(try leftovers(scratch("store")) == "0\n")
  }

  @Test func refusesBombs() throws {
    let zeros = Compression.pack([UInt8](repeating: 0, count: 1 << 20), as: .gzip)
    func feed(_ pieces: Int, floor: Int) throws -> Int {
      let stream = try DecodingStream("test", isHashed: false, inflationFloor: floor) { content throws(ImageError) in
        var count = 0
        while let bytes = content.next() { count += bytes.count }
        return count
      }
      for _ in 0..<pieces { try zeros.withUnsafeBytes { try stream.write($0) } }
      return try stream.finish().output
    }
    #expect(try feed(9, floor: 9 << 20) == 9 << 20)
    let error = #expect(throws: ImageError.self) { try feed(9, floor: 8 << 20) }
    #expect(error?.message.contains("200 times larger than its compressed form") == true)
  }
}
