import ComposeFormat
import Containerfile
import Model
import System

/// An item of `develop.watch`.
struct WatchRule: Sendable {
  /// The patterns for the files of version control and editors.
  private static let alwaysIgnored = [
    ".git", ".idea", "*~", "*.swp", "*.swx", "4913", ".#*", "#*#", "*___jb_*___", "*.kate-swp",
  ].map { "**/" + $0 }

  let service: Value.Member
  let action: String
  /// The local path to watch, with symbolic links resolved.
  let path: String
  /// The path in the container that files are copied to.
  let target: String
  /// Whether ``path`` was a folder when the watch began.
  let wasFolder: Bool
  let syncsInitially: Bool
  let exec: Value?
  private let include: IgnoreRules?
  /// The ignore rules, each with the folder that its patterns are relative to.
  private var ignoreRules: [(base: String, rules: IgnoreRules)] = []
  /// The local paths that the service mounts. They are not synced: the container sees them anyway, and a copy would
  /// come back as another change.
  private var bindMountSources: [String] = []

  var syncs: Bool { action.hasPrefix("sync") }

  init(_ item: Value, of service: Value.Member, _ findings: inout Findings) {
    func patterns(_ lines: [String], at place: Place) -> IgnoreRules {
      do { return try IgnoreRules(lines.joined(separator: "\n")) } catch {
        findings.error(place, "has a ! without a pattern")
        return IgnoreRules()
      }
    }
    self.service = service
    action = item["action"]?.text ?? ""
    path = Self.realPath(item["path"]?.text ?? "/")
    target = Paths.resolved(item["target"]?.text ?? "")
    wasFolder = Files.isDirectory(path)
    syncsInitially = item["initial_sync"]?.flag == true
    exec = item["exec"]
    include = item["include"].flatMap { $0.words.isEmpty ? nil : patterns($0.words, at: $0.place) }
    let patternLists: [[String]] = [Self.alwaysIgnored, item["ignore"]?.words ?? []]
    ignoreRules = patternLists.map { [path] in (path, patterns($0, at: item.place)) }
    if let build = service.value["build"], let context = build["context"]?.text {
      let file = Paths.resolved(build["dockerfile"]?.text ?? "Dockerfile", in: context)
      let candidates = [file, context + "/"].flatMap { [$0 + ".containerignore", $0 + ".dockerignore"] }
      if let found = candidates.first(where: Files.exists) {
        do { ignoreRules.append((Self.realPath(context), patterns([try Files.text(found)], at: build.place))) } catch {
          findings.error(build.place, "\(error)")
        }
      }
    }
    let binds = (service.value["volumes"]?.items ?? []).filter { $0["type"]?.text == "bind" }
    if syncs { bindMountSources = binds.compactMap { $0["source"]?.text }.map(Self.realPath) }
    check(item, &findings)
  }

  /// Adds a finding for each field of the rule that is missing or unsupported, and warns if the path is mounted.
  private func check(_ item: Value, _ findings: inout Findings) {
    for field in ["action", "path"] + (syncs ? ["target"] : []) where item[field]?.text ?? "" == "" {
      findings.error(item.place, "lacks \(field)")
    }
    if action == "rebuild", service.value["build"] == nil { findings.error(item.place, "rebuild needs build:") }
    if action == "sync+exec", exec?["command"]?.words.isEmpty != false {
      findings.error(item.place, "lacks exec.command")
    }
    if let privileged = exec?["privileged"], privileged.flag == true {
      findings.error(privileged.place, "is not supported; write user: root")
    }
    if isMounted(path) { findings.warn(item.place, "is not watched, since the service mounts this path") }
  }

  /// Resolves the symbolic links in a path, even if its last components do not exist yet.
  private static func realPath(_ path: String) -> String {
    guard path.hasPrefix("/"), path != "/", !Files.exists(path) else { return Files.resolved(path) }
    return Paths.resolved(String(path.split(separator: "/").last ?? ""), in: realPath(Paths.parent(path)))
  }

  /// The nearest existing folder above ``path``. Watching it shows when the path is created or replaced.
  var root: String {
    sequence(first: Paths.parent(path), next: Paths.parent).first { $0 == "/" || Files.isDirectory($0) } ?? "/"
  }

  private func isMounted(_ path: String) -> Bool {
    bindMountSources.contains { Paths.parts(of: path, below: $0) != nil }
  }

  /// Returns the match of each set of ignore rules that ignores the path.
  private func ignoreMatches(for path: String) -> [IgnoreRules.Place] {
    ignoreRules.compactMap { base, rules in Paths.parts(of: path, below: base).map(rules.place) }.filter(\.isIgnored)
  }

  /// Returns whether a change of the given path triggers the rule.
  func matches(_ changed: String) -> Bool {
    guard let parts = Paths.parts(of: changed, below: path), !isMounted(changed) else { return false }
    if parts.isEmpty { return true }
    guard ignoreMatches(for: changed).isEmpty else { return false }
    // The patterns of `include` have the syntax of ignore rules, so here "ignored" means included.
    return include?.place(of: parts).isIgnored != false
  }

  /// Returns whether the rule may match something in the folder.
  func mayContainMatches(_ folder: String) -> Bool {
    if Paths.parts(of: path, below: folder) != nil { return true }
    return Paths.parts(of: folder, below: path) != nil && !isMounted(folder)
      && ignoreMatches(for: folder).allSatisfy(\.mayHaveExceptions)
  }
}

extension IgnoreRules {
  /// Returns the state of matching after the components of a relative path, which tells whether the path is ignored.
  fileprivate func place(of parts: [Substring]) -> Place { parts.reduce(top) { $0.entering(Array($1.utf8)) } }
}

extension Paths {
  /// Returns the components of `path` relative to `folder`, or `nil` if the path is neither the folder nor inside it.
  static func parts(of path: String, below folder: String) -> [Substring]? {
    let all = path.split(separator: "/")
    let above = folder.split(separator: "/")
    return all.starts(with: above) ? Array(all.dropFirst(above.count)) : nil
  }
}
