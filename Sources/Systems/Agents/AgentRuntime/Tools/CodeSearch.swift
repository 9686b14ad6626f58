import Glibc
import JSON
import System

/// One call of `search.code`. It uses ripgrep if the image has that, and reads the same ignore files without it.
struct CodeSearch {
  private static let matchesMax = 200
  private static let lineLengthMax = 300

  private let call: Tool.Call
  private let pattern: String
  /// The absolute path of the file or folder to search, which is searched even if it is ignored.
  private let start: String
  private let skipsIgnored: Bool
  private let deadline: SuspendingClock.Instant
  private var found: [String] = []
  private var isComplete = true

  init(_ call: Tool.Call) throws {
    self.call = call
    pattern = call["pattern"].text
    start = try call.workspace.resolveForReading(call["path"].text)
    skipsIgnored = call["ignored"] != true
    deadline = .now + call.agent.configuration.toolTime
    _ = try Workspace.status(start)
  }

  mutating func run() throws -> String {
    if try !searchWithRipgrep() { try searchFiles() }
    let lines = found.prefix(Self.matchesMax) + (isComplete && !isFull ? [] : ["[stopped early; narrow the search]"])
    return lines.isEmpty ? "(no matches)" : lines.joined(separator: "\n")
  }

  private var isFull: Bool { found.count > Self.matchesMax }

  /// - Parameter offset: Where the match begins in the line. Of a long line, the part around it is shown.
  private mutating func add(_ line: some Collection<UInt8>, number: Int, offset: Int, in path: String) {
    let skipped =
      offset > Self.lineLengthMax * 2 / 3 && line.count > Self.lineLengthMax ? offset - Self.lineLengthMax / 3 : 0
    let part = line.dropFirst(skipped).drop(while: UTF8.isContinuation).prefix(Self.lineLengthMax * 4).text
    let shownPath = path.trimmingPrefix(call.workspace.root + "/")
    found.append("\(shownPath):\(number):\(skipped > 0 ? "…" : "")\(part.prefix(Self.lineLengthMax))")
  }

  // MARK: With ripgrep

  /// Returns `false` if ripgrep is missing or cannot search for the pattern.
  private mutating func searchWithRipgrep() throws -> Bool {
    let environment = call.agent.configuration.environment
    // ripgrep does not find other letters in files that are not Unicode. A list of commands may not name it.
    guard pattern.utf8.allSatisfy({ (1..<128).contains($0) }), call.agent.configuration.tools["commands"] == nil,
      let program = Spawned.find("rg", environment)
    else { return false }
    var words = [program, "--no-config", "--no-heading", "--with-filename", "--line-number", "--null", "--crlf"]
    words += ["--hidden", "--glob=!.git", "--no-require-git", "--no-ignore-global", "--no-messages", "--sort=path"]
    words += ["--column", "--max-filesize=10M"]
    words += (skipsIgnored ? [] : ["--no-ignore"]) + ["--regexp", pattern, "--", start]
    let child = try Child(words, in: call.workspace.root, environment: environment)
    child.send([], isLast: true)
    var lines = Lines()
    while !isFull {
      let event: Child.Event
      do { event = try child.next(by: deadline, unless: call.agent.cancel) } catch let failure as Failure
        where failure == .timedOut
      {
        isComplete = false
        return true
      }
      switch event {
      case .exit(let status): return status <= 1 || !found.isEmpty
      case .output(_, isErrors: true): break
      case .output(let bytes, isErrors: false): for line in try lines.add(bytes) { add(outputLine: line) }
      }
    }
    return true
  }

  /// Takes a line of the form `PATH NUL NUMBER : COLUMN : TEXT`.
  private mutating func add(outputLine line: [UInt8]) {
    guard let pathEnd = line.position(of: 0) else { return }
    let rest = line[(pathEnd + 1)...].dropLast(line.last == UInt8(ascii: "\r") ? 1 : 0)
    let fields = rest.split(separator: UInt8(ascii: ":"), maxSplits: 2, omittingEmptySubsequences: false)
    guard fields.count == 3, let number = Int(fields[0].text), let column = Int(fields[1].text),
      let text = try? Tool.text(of: Array(fields[2]))
    else { return }
    add(text, number: number, offset: column - 1, in: line[..<pathEnd].text)
  }

  // MARK: Without it

  private mutating func searchFiles() throws {
    var expression = regex_t()
    guard regcomp(&expression, try POSIXPattern(pattern).text, REG_EXTENDED) == 0 else {
      throw Failure("pattern is not a POSIX extended regular expression")
    }
    defer { regfree(&expression) }
    var waiting = [(path: start, rules: rulesAboveStart())]
    while !isFull, .now < deadline, let (path, outerRules) = waiting.popLast() {
      try call.agent.cancel.pause(.zero)
      let isFolder = ((try? Workspace.status(path))?.st_mode ?? 0) & S_IFMT == S_IFDIR
      if path != start, outerRules.ignores(path, isFolder: isFolder) { continue }
      if isFolder {
        let rules = skipsIgnored ? outerRules.adding(filesIn: path) : outerRules
        waiting += try Files.names(in: path).filter { $0 != ".git" }.sorted(by: >).map { ("\(path)/\($0)", rules) }
      } else if let text = try? Tool.text(of: Tool.contents(of: path)) {
        search(text, of: path, for: &expression)
      }
    }
    isComplete = waiting.isEmpty
  }

  private mutating func search(_ text: [UInt8], of path: String, for expression: inout regex_t) {
    for (index, whole) in text.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).enumerated()
    where !isFull {
      let line = whole.dropLast(whole.last == UInt8(ascii: "\r") ? 1 : 0)
      var match = regmatch_t()
      guard regexec(&expression, line.text, 1, &match, 0) == 0 else { continue }
      add(line, number: index + 1, offset: Int(match.rm_so), in: path)
    }
  }

  /// Returns the rules of the folders from the workspace down to the one that holds `start`.
  private func rulesAboveStart() -> IgnoreRules {
    var folder = call.workspace.root
    var rules = IgnoreRules()
    guard skipsIgnored, start.hasPrefix(folder + "/") else { return rules }
    for name in start.dropFirst(folder.count).split(separator: "/") {
      rules = rules.adding(filesIn: folder)
      folder += "/" + name
    }
    return rules
  }
}
