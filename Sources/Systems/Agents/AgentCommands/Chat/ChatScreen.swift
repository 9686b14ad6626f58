import Client
import JSON

/// What the terminal shows, and how it looks. No I/O.
struct ChatScreen {
  /// The chat with one agent.
  struct Pane {
    var transcript = Transcript()
    var draft = Draft()
    /// Lines above the end.
    var scroll = 0
    /// Why it is not connected.
    var notice: String?
  }

  /// Text with the parameters of an SGR sequence.
  private typealias Line = (style: String, text: String)

  private static let colours = [
    "Running": "32", "Idle": "33", "Provisioning": "36", "Hibernating": "35", "Stopping": "33", "Error": "1;31",
  ]
  private static let outputLines = 6

  var agents: [(name: String, phase: String)] = []
  var selected: String
  var panes: [String: Pane] = [:]
  var showsAllOutput = false

  var pane: Pane {
    get { panes[selected] ?? Pane() }
    set { panes[selected] = newValue }
  }

  var phase: String { agents.first { $0.name == selected }?.phase ?? "Deleted" }

  /// The rows, and the cursor's place from 1.
  mutating func render(columns: Int, rows: Int) -> (rows: [String], cursor: (row: Int, column: Int)) {
    let side = agents.count > 1 && columns >= 70 ? 22 : 0
    let width = max(8, columns - side - 1)
    let typed = Self.wrap(pane.draft.before + " ", width - 2, atWords: false)
    let skipped = max(0, typed.count - 5)
    let input = Self.wrap(pane.draft.text + " ", width - 2, atWords: false).dropFirst(skipped).prefix(5).enumerated()
      .map { ("", ($0 == 0 ? "> " : "  ") + $1) }
    let height = max(1, rows - input.count - 3)

    var lines: [Line] = pane.notice.map { Self.lines("2", $0, width) } ?? []
    for turn in pane.transcript.turns.reversed() where lines.count < height + pane.scroll {
      lines = self.lines(turn, width) + lines
    }
    pane.scroll = max(0, min(pane.scroll, lines.count - height))
    let shown = lines.dropLast(pane.scroll).suffix(height)
    let tokens = ["input_tokens", "output_tokens"].map { name in
      pane.transcript.turns.reduce(0) { $0 &+ ($1.ending?[name]).whole }
    }
    var keys = [
      pane.transcript.open == nil ? "Enter send" : "Esc cancel", "^D quit", "Tab agent", "PgUp scroll", "^O output",
      "^J new line",
    ]
    if pane.transcript.open?.question != nil { keys.insert("NUMBER Enter answer", at: 0) }
    while keys.joined(separator: " · ").count > width { keys.removeLast() }
    var main: [Line] = [
      (
        "1;7",
        " \(selected) · \(phase) · tokens \(tokens[0]) in, \(tokens[1]) out" + String(repeating: " ", count: width)
      )
    ]
    main += shown + Array(repeating: ("", ""), count: height - shown.count)
    main +=
      [("2", (pane.scroll > 0 ? "── \(pane.scroll) more lines " : "") + String(repeating: "─", count: width))] + input
      + [("2", keys.joined(separator: " · "))]

    let first = max(0, (agents.firstIndex { $0.name == selected } ?? 0) - rows / 2 + 1)
    let list: [Line] = agents.dropFirst(first).prefix(rows).flatMap { (name: String, phase: String) -> [Line] in
      let activity: String? = panes[name]?.transcript.open.map { $0.question == nil ? "Working" : "Asking" }
      let title: Line = name == selected ? ("1", "▸ \(name)") : ("", "  \(name)")
      return [title, (Self.colours[phase] ?? "2", "  \(activity ?? phase)")]
    }
    let all = main.prefix(rows).enumerated().map { row, line in
      (side == 0
        ? ""
        : Self.styled(list.dropFirst(row).first ?? ("", ""), side - 2) + "\u{1B}[\(side - 1)G"
          + Self.styled(("2", "│ "), 2)) + Self.styled(line, width)
    }
    return (all, (height + 2 + typed.count - skipped, side + 2 + (typed.last ?? "").reduce(0) { $0 + $1.width }))
  }

  private func lines(_ turn: Transcript.Turn, _ width: Int) -> [Line] {
    var lines = [("", "")] + Self.lines("1;36", turn.prompt, width, mark: "> ")
    for part in turn.parts {
      switch part {
      case .thinking(let text): lines += Self.lines("2;3", text, width)
      case .text(let text):
        var isCode = false
        for line in Self.split(text) {
          if line.hasPrefix("```") { isCode.toggle() }
          lines += Self.lines(
            line.hasPrefix("```") ? "2" : isCode ? "33" : line.hasPrefix("#") ? "1" : "", String(line), width)
        }
      case .tool(let call):
        let (style, mark) = call.isError.map { $0 ? ("31", "✗ ") : ("32", "✓ ") } ?? ("33", "● ")
        lines += Self.lines(style, call.title, width, mark: mark).prefix(showsAllOutput ? .max : 3)
        let output = call.output.isEmpty ? [] : Self.lines("2", call.output, width, mark: "  ")
        let hidden = showsAllOutput ? 0 : max(0, output.count - Self.outputLines)
        lines += (hidden > 0 ? [("2;3", "  … \(hidden) lines")] : []) + output.dropFirst(hidden)
      case .plan(let entries):
        for entry in entries {
          let style = ["completed": "2", "in_progress": "1"][entry["status"].text] ?? ""
          lines += Self.lines(style, Transcript.line(ofPlan: entry), width)
        }
      case .permission(let permission) where permission.answer != nil || turn.ending != nil:
        lines += Self.lines("35", permission.question + " " + permission.outcome, width, mark: "? ")
      // The one that a number answers comes last.
      case .permission: break
      }
    }
    switch turn.ending?["type"]?.stringValue {
    case nil:
      guard let asked = turn.question else { return lines + [("2", "…")] }
      lines += asked.details.flatMap { Self.lines("2", $0, width, mark: "  ") }
      return lines + Self.lines("1;35", asked.question, width, mark: "? ")
        + asked.choices.flatMap { Self.lines("35", $0, width, mark: "  ") }
    case "cancelled": return lines + [("33", "cancelled")]
    case "error": return lines + Self.lines("31", (turn.ending?["error"] ?? turn.ending?["message"]).text, width)
    default: return lines
    }
  }

  // MARK: Text

  private static func split(_ text: String) -> [Substring] {
    text.dropLast(text.last?.isNewline == true ? 1 : 0).split(
      omittingEmptySubsequences: false, whereSeparator: \.isNewline)
  }

  private static func lines(_ style: String, _ text: String, _ width: Int, mark: String = "") -> [Line] {
    wrap(text, width - mark.count, atWords: true).enumerated().map {
      (style, ($0 == 0 ? mark : String(repeating: " ", count: mark.count)) + $1)
    }
  }

  private static func styled(_ line: Line, _ width: Int) -> String {
    "\u{1B}[\(line.style)m\(wrap(line.text, width, atWords: false)[0])\u{1B}[m"
  }

  /// Control characters never reach the terminal.
  static func wrap(_ text: String, _ width: Int, atWords: Bool) -> [String] {
    split(text).flatMap { line in
      var (rest, rows) = (Readable.plain(String(line.replacing("\t", with: "    ")))[...], [String]())
      repeat {
        var used = 0
        var row = rest.prefix { exchange(&used, with: used + $0.width) == 0 || used <= width }
        if atWords, row.endIndex < rest.endIndex, let space = row.lastIndex(of: " ") { row = row[...space] }
        rows.append(String(row))
        rest = rest[row.endIndex...]
      } while !rest.isEmpty
      return rows
    }
  }
}

extension Character {
  /// East Asian wide and fullwidth (Unicode Standard Annex 11).
  private static let wide: [ClosedRange<UInt32>] = [
    0x1100...0x115f, 0x2e80...0xa4cf, 0xac00...0xd7a3, 0xf900...0xfaff, 0xfe30...0xfe6f, 0xff00...0xff60,
    0xffe0...0xffe6, 0x20000...0x3fffd,
  ]

  /// Columns in a terminal.
  fileprivate var width: Int {
    !isASCII
      && unicodeScalars.contains { scalar in
        scalar.properties.isEmojiPresentation || Self.wide.contains { $0 ~= scalar.value }
      } ? 2 : 1
  }
}
