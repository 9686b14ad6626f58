import Glibc
import HTTP
import JSON
import Model
import System

/// Makes a script's imports of Aurae's modules resolve to the embedded ones.
///
/// Scripts import them by a relative path into Aurae's source tree. An import map has no wildcards, so the script and
/// the files that it imports are searched for those paths.
struct ScriptModules {
  private static let filesMax = 10_000
  private static let fileBytesMax = 64 << 20
  private static let sourceEndings = [".ts", ".tsx", ".mts", ".js", ".jsx", ".mjs"]

  private static var importable: [String: [UInt8]] {
    [
      "aurae.ts": PackageResources.aurae_ts, "cells.ts": PackageResources.cells_ts, "cri.ts": PackageResources.cri_ts,
      "discovery.ts": PackageResources.discovery_ts, "grpc_health.ts": PackageResources.grpc_health_ts,
      "observe.ts": PackageResources.observe_ts, "vms.ts": PackageResources.vms_ts,
    ]
  }
  private static var supporting: [String: [UInt8]] {
    ["calls.ts": PackageResources.calls_ts, "messages.ts": PackageResources.messages_ts]
  }

  /// The script's URL.
  let main: String
  /// The name of the embedded module for each URL that stands for one.
  private var replaced: [String: String] = [:]

  init(script: String) throws {
    guard Files.exists(script), !Files.isDirectory(script) else {
      throw APIError(.notFound, "FILE: \(script) is not a file")
    }
    // Imports are relative to the script itself, not to a link to it.
    let path = Files.resolved(script)
    main = Self.url(of: path)
    let names = Set(Self.importable.keys)
    var seen: Set = [main]
    var pending = [(url: main, path: path)]
    while let file = pending.popLast() {
      for specifier in Self.specifiers(in: try Files.read(file.path, limit: Self.fileBytesMax)) {
        let url = Self.resolve(specifier, from: file.url)
        guard seen.insert(url).inserted else { continue }
        guard seen.count <= Self.filesMax else {
          throw APIError.invalid("FILE", "imports too many files", accepted: "up to \(Self.filesMax)")
        }
        if let name = names.first(where: { url.hasSuffix("/auraescript/gen/" + $0) }) {
          replaced[url] = name
        } else if url.hasSuffix("/auraescript/aurae.ts") {
          replaced[url] = "aurae.ts"
        } else if let path = PercentCoding.decode(url.dropFirst("file://".count)), Self.isReadableFile(path) {
          // Deno reports the others, if they are imports.
          pending.append((url, path))
        }
      }
    }
  }

  /// - Returns: the URL of the import map.
  func write(to folder: String) throws -> String {
    for (name, bytes) in Array(Self.importable) + Array(Self.supporting) {
      try Files.replace("\(folder)/\(name)", with: bytes, durable: false)
    }
    let imports = JSONObject(replaced.map { ($0.key, .string(Self.url(of: "\(folder)/\($0.value)"))) })
    let map: JSON = ["imports": .object(imports)]
    try Files.replace(folder + "/imports.json", with: map.bytes(), durable: false)
    return Self.url(of: folder + "/imports.json")
  }

  private static func isReadableFile(_ path: String) -> Bool {
    var status = stat()
    return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFREG && access(path, R_OK) == 0
  }

  /// All text between quotes that is the path of a source file. What is no import does no harm.
  private static func specifiers(in source: [UInt8]) -> [String] {
    let starts = ["./", "../", "/", "file:///"]
    return "\"'`".utf8.flatMap { quote in source.split(separator: quote) }
      .filter { piece in starts.contains { piece.starts(with: $0.utf8) } && !piece.contains(UInt8(ascii: "\n")) }
      .map { String(decoding: $0, as: UTF8.self) }
      .filter { text in sourceEndings.contains(where: text.hasSuffix) }
  }

  /// RFC 3986, section 5.2, for file URLs.
  private static func resolve(_ specifier: String, from base: String) -> String {
    var parts = specifier.hasPrefix(".") ? Array(base.split(separator: "/").dropFirst().dropLast()) : []
    for part in specifier.trimmingPrefix("file://").split(separator: "/") where part != "." {
      if part == ".." { _ = parts.popLast() } else { parts.append(part) }
    }
    return "file:///" + parts.joined(separator: "/")
  }

  /// Escapes only what would change the meaning; Deno escapes the rest in the same way for imports and for the map.
  private static func url(of path: String) -> String {
    var url = Array("file://".utf8)
    for byte in path.utf8 {
      if byte <= 0x20 || "%#?\\".utf8.contains(byte) {
        url += ((byte < 0x10 ? "%0" : "%") + String(byte, radix: 16, uppercase: true)).utf8
      } else {
        url.append(byte)
      }
    }
    return String(decoding: url, as: UTF8.self)
  }
}
