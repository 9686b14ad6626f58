import AppFormat
import AppSDK
import JSON

/// A folder with the sources of an app and its manifest.
///
/// The manifest is `app.json`. Its `build` section configures the tools and is not embedded in the binary. A folder
/// without it may have a manifest in the older format, `manifest.akapp`.
public struct Project: Sendable {
  public var folder: String
  /// The manifest as it is embedded in the binary.
  public var manifest: JSON
  public var name: String
  public var settings: Settings

  public struct Settings: Sendable, Equatable {
    public var language = AppSDK.Language.c
    /// Relative to the project's folder; empty: every file of the language in it and in `src`.
    public var sources: [String] = []
    /// Bytes; 0: 4096 for C, 16,384 for the others.
    public var stackBytes = 0
    /// Upper limit of linear memory in bytes, a multiple of 64 KiB; 0: only the host's limit.
    public var memoryBytesMax = 0
  }

  /// Reads the manifest of a project.
  public init(folder: String) throws(ProjectError) {
    self.folder = folder
    let path = try Self.manifestPath(folder)
    let bytes = try Disk.read(path)
    let isLegacy = path.hasSuffix(".akapp")
    let text = isLegacy ? bytes : try Self.jsonText(of: bytes, path: path)
    var object: JSONObject
    do throws(AppFormatError) {
      object = try isLegacy ? LegacyManifest(text).json : Self.object(text)
    } catch {
      throw .format(path: path, error)
    }
    settings = try Self.settings(object["build"], path)
    object["build"] = nil
    // The ABI version follows from the tools, not from the source.
    object["abi"] = .string(ABIVersion.host.description)
    // Apps built with the first SDK have no such field; some functions return other results to them.
    object["sdk"] = 2
    manifest = .object(object)
    do throws(AppFormatError) {
      name = try AppManifest(json: manifest.bytes()).name
    } catch {
      throw .format(path: path, error)
    }
    if name.isEmpty { throw .project(path: path, reason: "the app needs a name") }
    if isLegacy { try guessLanguage(path) }
  }

  private static func manifestPath(_ folder: String) throws(ProjectError) -> String {
    for name in ["app.json", "manifest.akapp"] where Disk.isThere("\(folder)/\(name)") { return "\(folder)/\(name)" }
    throw .project(path: folder, reason: "no app.json; create a project with `aether app new`")
  }

  /// Returns the JSON in a file, without the byte order mark and the blank lines that an editor may put before it.
  ///
  /// - Throws: For an error of syntax, with its line.
  private static func jsonText(of file: [UInt8], path: String) throws(ProjectError) -> [UInt8] {
    let bytes = Array(file.trimmingPrefix([0xef, 0xbb, 0xbf]))
    if bytes.starts(with: [0xff, 0xfe]) || bytes.starts(with: [0xfe, 0xff]) {
      throw .project(path: path, reason: "is in UTF-16; save it as UTF-8")
    }
    do throws(JSONError) { _ = try JSON.parse(bytes) } catch {
      let lines = bytes.prefix(error.offset).split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
      let column = String(decoding: lines.last ?? [], as: UTF8.self).count + 1
      throw .project(path: path, reason: "line \(lines.count), column \(column) is not valid JSON: \(error)")
    }
    return Array(bytes.drop(while: " \t\r\n".utf8.contains))
  }

  private static func object(_ bytes: [UInt8]) throws(AppFormatError) -> JSONObject {
    // Refuses an invalid manifest and names the field.
    _ = try AppManifest(json: bytes)
    guard let object = (try? JSON.parse(bytes))?.objectValue else {
      throw .manifestField("", wanted: "an object")
    }
    return object
  }

  private static func settings(_ value: JSON?, _ path: String) throws(ProjectError) -> Settings {
    var settings = Settings()
    guard let value else { return settings }
    func refuse(_ field: String, _ wanted: String) -> ProjectError {
      .project(path: path, reason: "build.\(field): expected \(wanted)")
    }
    guard let object = value.objectValue else { throw .project(path: path, reason: "build: expected an object") }
    for name in object.names where !["language", "sources", "stack", "memory_max"].contains(name) {
      throw refuse(name, "language, sources, stack or memory_max")
    }
    if let language = object["language"] {
      guard let known = language.stringValue.flatMap(AppSDK.Language.init(rawValue:)) else {
        throw refuse("language", "c, swift or rust")
      }
      settings.language = known
    }
    if let sources = object["sources"] {
      let names = sources.arrayValue?.compactMap(\.stringValue)
      guard let names, names.count == sources.arrayValue?.count, !names.contains(where: { $0.hasPrefix("-") }) else {
        throw refuse("sources", "an array of paths")
      }
      settings.sources = names
    }
    if let stack = object["stack"] {
      guard let bytes = stack.integerValue, (1024...(1 << 20)).contains(bytes), bytes % 16 == 0 else {
        throw refuse("stack", "a multiple of 16 from 1024 to 1048576")
      }
      settings.stackBytes = Int(bytes)
    }
    if let memory = object["memory_max"] {
      guard let bytes = memory.integerValue, (65_536...(1 << 30)).contains(bytes), bytes % 65_536 == 0 else {
        throw refuse("memory_max", "a multiple of 65536 up to 1073741824")
      }
      settings.memoryBytesMax = Int(bytes)
    }
    return settings
  }

  /// Older manifests do not name the language: takes the first one that has sources.
  private mutating func guessLanguage(_ path: String) throws(ProjectError) {
    for language in AppSDK.Language.allCases {
      settings.language = language
      if (try? sources()) != nil { return }
    }
    throw .project(path: path, reason: "no C, Swift or Rust sources next to it")
  }

  /// The sources, relative to the project's folder.
  public func sources() throws(ProjectError) -> [String] {
    if !settings.sources.isEmpty { return settings.sources }
    let suffix = ".\(settings.language.fileExtension)"
    let found =
      Disk.files(in: folder, endingIn: suffix)
      + Disk.files(in: "\(folder)/src", endingIn: suffix).map { "src/\($0)" }
    if found.isEmpty { throw .project(path: folder, reason: "no \(suffix) files here or in src") }
    // The Rust compiler takes the root file, which refers to the others.
    if settings.language == .rust {
      let top = found.first { $0 == "main.rs" || $0 == "src/main.rs" } ?? found[0]
      return [top]
    }
    return found
  }

  public var stackBytes: Int {
    settings.stackBytes > 0 ? settings.stackBytes : settings.language == .c ? 4096 : 16_384
  }
}
