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
  private static let sourceExtensions = [".ts", ".tsx", ".mts", ".js", ".jsx", ".mjs"]

  private static var importableModules: [String: [UInt8]] {
    [
      "aurae.ts": PackageResources.aurae_ts, "cells.ts": PackageResources.cells_ts, "cri.ts": PackageResources.cri_ts,
      "discovery.ts": PackageResources.discovery_ts, "grpc_health.ts": PackageResources.grpc_health_ts,
      "observe.ts": PackageResources.observe_ts, "vms.ts": PackageResources.vms_ts,
    ]
  }
  private static var internalModules: [String: [UInt8]] {
    ["calls.ts": PackageResources.calls_ts, "messages.ts": PackageResources.messages_ts]
  }

  /// The script's URL.
  let main: String
  /// The name of the embedded module for each URL that stands for one.
  private var replacements: [String: String] = [:]

  /// Reads the script and, recursively, the files that it imports, to find the imports of Aurae's modules.
  init(script: String) throws {
    guard Files.exists(script), !Files.isDirectory(script) else {
      throw APIError(.notFound, "FILE: \(script) is not a file")
    }
    // Imports are relative to the script itself, not to a link to it.
    let path = Files.resolved(script)
    main = Self.url(of: path)
    let names = Set(Self.importableModules.keys)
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
          replacements[url] = name
        } else if url.hasSuffix("/auraescript/aurae.ts") {
          replacements[url] = "aurae.ts"
        } else if let path = PercentCoding.decode(url.dropFirst("file://".count)), Self.isReadableFile(path) {
          // Paths that are not readable files are skipped. Deno reports them if they really are imports.
          pending.append((url, path))
        }
      }
    }
  }

  /// Writes the embedded modules and an import map to `folder`, and returns the URL of the import map.
  func write(to folder: String) throws -> String {
    for (name, bytes) in Array(Self.importableModules) + Array(Self.internalModules) {
      try Files.replace("\(folder)/\(name)", with: bytes, durable: false)
    }
    let imports = JSONObject(replacements.map { ($0.key, .string(Self.url(of: "\(folder)/\($0.value)"))) })
    let map: JSON = ["imports": .object(imports)]
    try Files.replace(folder + "/imports.json", with: map.bytes(), durable: false)
    return Self.url(of: folder + "/imports.json")
  }

  private static func isReadableFile(_ path: String) -> Bool {
    var status = stat()
    return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFREG && access(path, R_OK) == 0
  }

  /// Returns every quoted string that looks like the path of a source file. Strings that are not imports do no harm.
  private static func specifiers(in source: [UInt8]) -> [String] {
    let starts = ["./", "../", "/", "file:///"]
    return "\"'`".utf8.flatMap { quote in source.split(separator: quote) }
      .filter { piece in starts.contains { piece.starts(with: $0.utf8) } && !piece.contains(UInt8(ascii: "\n")) }
      .map { String(decoding: $0, as: UTF8.self) }
      .filter { text in sourceExtensions.contains(where: text.hasSuffix) }
  }

  /// Resolves a specifier against a file URL, as in RFC 3986, section 5.2.
  private static func resolve(_ specifier: String, from base: String) -> String {
    var parts = specifier.hasPrefix(".") ? Array(base.split(separator: "/").dropFirst().dropLast()) : []
    for part in specifier.trimmingPrefix("file://").split(separator: "/") where part != "." {
      if part == ".." { _ = parts.popLast() } else { parts.append(part) }
    }
    return "file:///" + parts.joined(separator: "/")
  }

  /// Returns the file URL of a path. Only characters that would change its meaning are escaped; Deno escapes the rest
  /// in the same way for imports and for the import map.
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
