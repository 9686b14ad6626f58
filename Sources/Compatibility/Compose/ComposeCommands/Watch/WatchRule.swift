import ComposeFormat
import Containerfile
import Model
import System

/// An item of `develop.watch`.
struct WatchRule: Sendable {
  /// Files of version control and editors.
  private static let alwaysIgnored = [
    ".git", ".idea", "*~", "*.swp", "*.swx", "4913", ".#*", "#*#", "*___jb_*___", "*.kate-swp",
  ].map { "**/" + $0 }

  let service: Value.Member
  let action: String
  /// Without symbolic links.
  let path: String
  /// In the container.
  let target: String
  /// When the watch began.
  let wasFolder: Bool
  let syncsFirst: Bool
  let exec: Value?
  private let include: IgnoreRules?
  /// Each with the folder at which its patterns begin.
  private var ignored: [(base: String, rules: IgnoreRules)] = []
  /// The container sees these anyway, and a copy would come back as another change.
  private var mounted: [String] = []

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
    path = Self.real(item["path"]?.text ?? "/")
    target = Paths.resolved(item["target"]?.text ?? "")
    wasFolder = Files.isDirectory(path)
    syncsFirst = item["initial_sync"]?.flag == true
    exec = item["exec"]
    include = item["include"].flatMap { $0.words.isEmpty ? nil : patterns($0.words, at: $0.place) }
    ignored = [Self.alwaysIgnored, item["ignore"]?.words ?? []].map { [path] in (path, patterns($0, at: item.place)) }
    if let build = service.value["build"], let context = build["context"]?.text {
      let file = Paths.resolved(build["dockerfile"]?.text ?? "Dockerfile", in: context)
      let candidates = [file, context + "/"].flatMap { [$0 + ".containerignore", $0 + ".dockerignore"] }
      if let found = candidates.first(where: Files.exists) {
        do { ignored.append((Self.real(context), patterns([try Files.text(found)], at: build.place))) } catch {
          findings.error(build.place, "\(error)")
        }
      }
    }
    let binds = (service.value["volumes"]?.items ?? []).filter { $0["type"]?.text == "bind" }
    if syncs { mounted = binds.compactMap { $0["source"]?.text }.map(Self.real) }
    check(item, &findings)
  }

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

  /// Also for a path whose end does not exist yet.
  private static func real(_ path: String) -> String {
    guard path.hasPrefix("/"), path != "/", !Files.exists(path) else { return Files.resolved(path) }
    return Paths.resolved(String(path.split(separator: "/").last ?? ""), in: real(Paths.parent(path)))
  }

  /// The nearest folder above its path that exists. From there the path is seen to appear, or to be replaced.
  var root: String {
    sequence(first: Paths.parent(path), next: Paths.parent).first { $0 == "/" || Files.isDirectory($0) } ?? "/"
  }

  private func isMounted(_ path: String) -> Bool { mounted.contains { Paths.parts(of: path, below: $0) != nil } }

  /// What the patterns that ignore a path say about it.
  private func objections(to path: String) -> [IgnoreRules.Place] {
    ignored.compactMap { base, rules in Paths.parts(of: path, below: base).map(rules.place) }.filter(\.isIgnored)
  }

  func matches(_ changed: String) -> Bool {
    guard let parts = Paths.parts(of: changed, below: path), !isMounted(changed) else { return false }
    return parts.isEmpty || objections(to: changed).isEmpty && include?.place(of: parts).isIgnored != false
  }

  /// Whether something in the folder may match.
  func enters(_ folder: String) -> Bool {
    if Paths.parts(of: path, below: folder) != nil { return true }
    return Paths.parts(of: folder, below: path) != nil && !isMounted(folder)
      && objections(to: folder).allSatisfy(\.mayHaveExceptions)
  }
}

extension IgnoreRules {
  fileprivate func place(of parts: [Substring]) -> Place { parts.reduce(top) { $0.entering(Array($1.utf8)) } }
}

extension Paths {
  /// The names that lead from a folder to a path; `nil` if the path is neither the folder nor in it.
  static func parts(of path: String, below folder: String) -> [Substring]? {
    let all = path.split(separator: "/")
    let above = folder.split(separator: "/")
    return all.starts(with: above) ? Array(all.dropFirst(above.count)) : nil
  }
}
