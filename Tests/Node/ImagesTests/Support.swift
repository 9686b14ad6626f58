import Compression
import Foundation
import JSON
import Testing

@testable import Images

/// A temporary folder, deleted after the test.
final class Scratch: Sendable {
  let path: String

  init() {
    var template = Array("/tmp/aether-images-XXXXXX".utf8CString)
    mkdtemp(&template)
    path = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }

  deinit { _ = try? run("rm", "-rf", "--one-file-system", path) }

  func callAsFunction(_ name: String) -> String { "\(path)/\(name)" }

  func write(_ name: String, _ bytes: [UInt8]) throws -> String {
    try Data(bytes).write(to: URL(fileURLWithPath: self(name)))
    return self(name)
  }
}

struct ToolFailure: Error, CustomStringConvertible { var description: String }

/// Runs a program until it ends, and returns its output.
@discardableResult
func run(_ tool: String, _ arguments: String..., input: [UInt8]? = nil) throws -> String {
  let process = Process()
  process.executableURL = URL(fileURLWithPath: "/usr/bin/env")
  process.arguments = [tool] + arguments
  let (output, errors, incoming) = (Pipe(), Pipe(), Pipe())
  (process.standardOutput, process.standardError, process.standardInput) = (output, errors, incoming)
  try process.run()
  if let input { try incoming.fileHandleForWriting.write(contentsOf: Data(input)) }
  try incoming.fileHandleForWriting.close()
  let text = output.fileHandleForReading.readDataToEndOfFile()
  let messages = String(decoding: errors.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
  process.waitUntilExit()
  guard process.terminationStatus == 0 else {
    throw ToolFailure(description: "\(tool) \(arguments) exits with \(process.terminationStatus): \(messages)")
  }
  return String(decoding: text, as: UTF8.self)
}

@discardableResult
func shell(_ script: String) throws -> String { try run("bash", "-euc", "umask 022; " + script) }

/// Builds tar archives byte by byte, also such that no tool writes.
struct TarBytes {
  private(set) var bytes: [UInt8] = []

  static let time = 1_700_000_000

  /// - Parameters:
  ///   - type: of POSIX: 0 file, 1 hard link, 2 symbolic link, 3 character device, 5 folder, 6 FIFO.
  ///   - records: extended headers (pax).
  mutating func add(
    _ name: String, type: Character = "0", _ contents: [UInt8] = [], link: String = "", mode: Int = 0o644,
    user: Int = 0, group: Int = 0, device: (Int, Int) = (0, 0), records: [(String, [UInt8])] = []
  ) {
    add(
      Array(name.utf8), type: type, contents, link: Array(link.utf8), mode: mode, user: user, group: group,
      device: device,
      records: records)
  }

  mutating func add(
    _ name: [UInt8], type: Character = "0", _ contents: [UInt8] = [], link: [UInt8] = [], mode: Int = 0o644,
    user: Int = 0, group: Int = 0, device: (Int, Int) = (0, 0), records: [(String, [UInt8])] = []
  ) {
    var records = records
    if name.count > 100 { records.append(("path", name)) }
    if link.count > 100 { records.append(("linkpath", link)) }
    if !records.isEmpty {
      let body = records.flatMap { key, value -> [UInt8] in
        let rest = Array(" \(key)=".utf8) + value + [0x0A]
        var length = rest.count
        while String(length).utf8.count + rest.count != length { length = String(length).utf8.count + rest.count }
        return Array(String(length).utf8) + rest
      }
      header(Array("pax".utf8), "x", body.count, [], 0o644, 0, 0, (0, 0))
      append(body)
    }
    header(name, type, contents.count, link, mode, user, group, device)
    append(contents)
  }

  private mutating func append(_ contents: [UInt8]) {
    bytes += contents + [UInt8](repeating: 0, count: (512 - contents.count % 512) % 512)
  }

  private mutating func header(
    _ name: [UInt8], _ type: Character, _ size: Int, _ link: [UInt8], _ mode: Int, _ user: Int, _ group: Int,
    _ device: (Int, Int)
  ) {
    var block = [UInt8](repeating: 0, count: 512)
    func put(_ bytes: some Sequence<UInt8>, _ at: Int) {
      for (index, byte) in bytes.enumerated() { block[at + index] = byte }
    }
    func octal(_ number: Int, _ width: Int) -> [UInt8] {
      let digits = Array(String(number, radix: 8).utf8)
      return [UInt8](repeating: 0x30, count: width - digits.count) + digits
    }
    put(name.prefix(100), 0)
    put(octal(mode, 7), 100)
    put(octal(user, 7), 108)
    put(octal(group, 7), 116)
    put(octal(size, 11), 124)
    put(octal(Self.time, 11), 136)
    put([UInt8](repeating: 0x20, count: 8), 148)
    put(type.utf8, 156)
    put(link.prefix(100), 157)
    put(Array("ustar".utf8) + [0, 0x30, 0x30], 257)
    put(octal(device.0, 7), 329)
    put(octal(device.1, 7), 337)
    put(octal(block.reduce(0) { $0 + Int($1) }, 6) + [0], 148)
    bytes += block
  }

  var finished: [UInt8] { bytes + [UInt8](repeating: 0, count: 1024) }

  static func make(_ build: (inout TarBytes) -> Void) -> [UInt8] {
    var tar = TarBytes()
    build(&tar)
    return tar.finished
  }
}

/// What `docker save` writes for an image with these layers, the lowest first.
func savedImage(_ layers: [[UInt8]], name: String? = "test:1", config: JSON = [:], digests: [String]? = nil) -> [UInt8]
{
  let document: JSON = [
    "architecture": .string(Platform.current.architecture), "os": "linux", "config": config,
    "rootfs": ["type": "layers", "diff_ids": .array((digests ?? layers.map(JSON.digest)).map { .string($0) })],
  ]
  let manifest: JSON = [
    [
      "Config": "config.json", "RepoTags": name.map { [.string($0)] } ?? .null,
      "Layers": .array(layers.indices.map { .string("\($0)/layer.tar") }),
    ]
  ]
  return TarBytes.make { tar in
    tar.add("config.json", document.bytes())
    for (index, layer) in layers.enumerated() { tar.add("\(index)/layer.tar", layer) }
    tar.add("manifest.json", manifest.bytes())
  }
}

extension ImageStore {
  /// Loads an archive in pieces of odd lengths, as an upload brings them.
  @discardableResult
  func load(
    bytes: [UInt8], name: String? = nil, fileName: String? = nil, owner: String = "anna", piece: Int = 70_001
  ) async throws -> StoredImage {
    let pieces = Pieces(bytes, piece)
    return try await load(name: name, fileName: fileName, owner: owner) { await pieces.next() }
  }
}

private actor Pieces {
  private var rest: ArraySlice<UInt8>
  private let length: Int
  init(_ bytes: [UInt8], _ length: Int) { (rest, self.length) = (bytes[...], length) }
  func next() -> [UInt8]? {
    defer { rest = rest.dropFirst(length) }
    return rest.isEmpty ? nil : Array(rest.prefix(length))
  }
}

/// Why something fails; `nil` if it does not.
func failure(_ work: () async throws -> some Any) async -> ImageError? {
  do {
    _ = try await work()
    return nil
  } catch {
    return error as? ImageError ?? ImageError(.storage, "another error: \(error)")
  }
}

/// Calls `body` with the path where an image is mounted as a cell would.
func withMounted<Result>(_ layers: [String], _ body: (String) throws -> Result) throws -> Result {
  let scratch = Scratch()
  try shell("mkdir \(scratch.path)/{upper,work,root}")
  // Overlayfs shows the top folder of the upper layer.
  try shell("chown --reference \(layers[0]) \(scratch("upper")); chmod --reference \(layers[0]) \(scratch("upper"))")
  let options = "lowerdir=\(layers.joined(separator: ":")),upperdir=\(scratch("upper")),workdir=\(scratch("work"))"
  try run("mount", "-t", "overlay", "overlay", "-o", options, scratch("root"))
  defer { _ = try? run("umount", scratch("root")) }
  return try body(scratch("root"))
}

/// Every file below a folder with type, mode, owner, links, size, time and contents. Folders have no time, which overlayfs
/// and tools set as they like.
func listing(_ folder: String, times: Bool = true) throws -> [String] {
  let time = times ? "%T@" : ""
  return try shell(
    """
    cd \(folder)
    find . -type d -printf 'd %m %U %G %P\\n' -o -type f -printf 'f %m %U %G %n %s \(time) %P\\n' \
      -o -printf '%y %m %U %G \(time) %P -> %l\\n'
    find . -type f -print0 | xargs -0 -r sha256sum
    """
  ).split(separator: "\n").map(String.init).sorted()
}

/// Files of the store that belong to no image.
func leftovers(_ store: String) throws -> String { try shell("ls \(store)/new; ls \(store)/layers | wc -l") }
