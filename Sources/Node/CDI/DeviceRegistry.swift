import JSON
import System
import YAML

/// The reason why a CDI device cannot be given to a cell.
public struct CDIError: Error, Sendable, Equatable {
  public var message: String

  init(_ message: String) { self.message = message }
}

/// The devices that vendors' tools describe in files of the Container Device Interface.
///
/// https://github.com/cncf-tags/container-device-interface/blob/main/SPEC.md
public struct DeviceRegistry {
  /// The directories that hold CDI files. A later directory overrides an earlier one.
  public static let directories = ["/etc/cdi", "/var/run/cdi"]

  private struct Entry {
    var file: String
    var edits: JSON?
    /// The edits that apply to every device in the same file.
    var commonEdits: JSON?
  }

  /// The devices, by `VENDOR/CLASS=NAME`.
  private var entries: [String: Entry] = [:]
  private var unreadableFiles: [String] = []

  /// Reads the CDI files. They are not cached between registries, since a driver update rewrites them.
  public init(directories: [String] = Self.directories) {
    for directory in directories {
      let names = ((try? Files.names(in: directory)) ?? []).filter { [".json", ".yaml"].contains(where: $0.hasSuffix) }
      for name in names.sorted() { read("\(directory)/\(name)") }
    }
  }

  /// Adds the devices of one CDI file, or records the file as unreadable.
  private mutating func read(_ file: String) {
    guard let bytes = try? Files.read(file, limit: 16 << 20),
      let spec = (try? JSON.parse(bytes)) ?? (try? YAML.parseOne(String(decoding: bytes, as: UTF8.self)).value),
      let kind = spec["kind"]?.stringValue
    else { return unreadableFiles.append(file) }
    for device in spec["devices"].items {
      guard let name = device["name"]?.stringValue ?? device["name"]?.integerValue.map({ String($0) }) else { continue }
      entries["\(kind)=\(name)"] = Entry(
        file: file, edits: device["containerEdits"], commonEdits: spec["containerEdits"])
    }
  }

  /// Whether the text is `VENDOR/CLASS=NAME`, or `CLASS=NAME` for the only vendor that has such a device.
  public static func isName(_ text: String) -> Bool {
    func isWord(_ word: Substring, besides punctuation: String) -> Bool {
      !word.isEmpty && word.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber) || punctuation.contains($0) }
    }
    let halves = text.split(separator: "=", omittingEmptySubsequences: false)
    guard halves.count == 2, isWord(halves[1], besides: "._-:") else { return false }
    let kind = halves[0].split(separator: "/", omittingEmptySubsequences: false)
    return kind.count <= 2 && kind.allSatisfy { isWord($0, besides: "._-") }
  }

  /// Returns everything that a cell needs for the named devices.
  public func edits(for names: [String]) throws(CDIError) -> ContainerEdits {
    var edits = ContainerEdits()
    var files: Set<String> = []
    for name in names {
      let entry = try entry(name)
      do throws(CDIError) {
        if files.insert(entry.file).inserted { try edits.add(entry.commonEdits) }
        try edits.add(entry.edits)
      } catch { throw CDIError("\(name) in \(entry.file): \(error.message)") }
    }
    return edits
  }

  /// Returns the device with a full name, or with a name that leaves out the vendor.
  private func entry(_ name: String) throws(CDIError) -> Entry {
    let matches = name.contains("/") ? [name] : entries.keys.filter { $0.hasSuffix("/" + name) }.sorted()
    // As in Docker, NVIDIA's device is preferred on hosts whose processor also has a GPU.
    let chosen = matches.count == 1 ? matches.first : matches.first { $0.hasPrefix("nvidia.com/") }
    if let entry = chosen.flatMap({ entries[$0] }) { return entry }
    if matches.count > 1 { throw CDIError("\(name) is ambiguous; write one of \(matches.joined(separator: ", "))") }
    let hint =
      entries.isEmpty
      ? "describe it in \(Self.directories.joined(separator: " or ")), as nvidia-ctk cdi generate does"
      : "it has " + entries.keys.sorted().prefix(16).joined(separator: ", ")
    let skipped = unreadableFiles.first.map { "; \($0) cannot be read as a CDI file" } ?? ""
    throw CDIError("this node has no CDI device \(name); \(hint)\(skipped)")
  }
}
