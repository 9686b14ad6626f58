import Client
import CommonSchema
import Glibc
import JSON
import Model
import System

/// The full-screen chat. One loop takes keys, events and lists, and never waits for an agent.
struct ChatTerminal {
  private enum Event {
    case keys([Key])
    case chat(agent: String, JSON)
    case disconnected(agent: String, reason: String)
    /// `nil`: the daemon does not answer.
    case listed([V1.Resource]?)
    case frame
  }

  /// The alternate screen, bracketed paste, and no wrapping.
  private static let enter = "\u{1B}[?1049h\u{1B}[?2004h\u{1B}[?7l"
  private static let leave: StaticString = "\u{1B}[?7h\u{1B}[?2004l\u{1B}[?1049l"

  private let client: SocketClient
  private let events: AsyncStream<Event>.Continuation
  private var screen: ChatScreen
  private var links: [String: (link: ChatLink, task: Task<Void, Never>)] = [:]
  private var drawn: (size: [UInt16], rows: [String]) = ([], [])
  private var isDirty = true

  static func run(_ client: SocketClient, first: String?) async throws {
    let kind = try await client.client.kind("agent")
    let agents = try await client.client.list(kind, selector: nil).items
    guard let name = first ?? agents.first?.metadata.name else {
      throw APIError(.notFound, "there are no agents; create one with aether agent create")
    }
    _ = try await client.client.call("GET", AgentCommands.resource(name))
    let mode = TerminalMode(farewell: leave) { cfmakeraw(&$0) }
    defer { mode?.restore() }
    try Output.write(Array(enter.utf8))

    let (stream, events) = AsyncStream.makeStream(of: Event.self)
    try Thread.start(name: "keys") {
      var (reader, buffer) = (KeyReader(), [UInt8](repeating: 0, count: 65_536))
      while case let count = read(STDIN_FILENO, &buffer, buffer.count), count > 0 {
        events.yield(.keys(reader.add(Array(buffer[..<count]))))
      }
      events.finish()
    }
    Task { while (try? await Task.sleep(for: .milliseconds(40))) != nil { events.yield(.frame) } }
    Task {

      while (try? await Task.sleep(for: .seconds(2))) != nil {
        events.yield(.listed(try? await client.client.list(kind, selector: nil).items))
      }
    }
    var terminal = ChatTerminal(client: client, events: events, screen: ChatScreen(selected: name))
    _ = try await terminal.take(.listed(agents))
    terminal.select(name, wakes: first != nil)
    for await event in stream where try await !terminal.take(event) { return }
  }

  /// - Returns: whether to go on.
  private mutating func take(_ event: Event) async throws -> Bool {
    switch event {
    case .frame:
      try draw()
      return true
    case .keys(let keys): for key in keys where await !press(key) { return false }
    case .chat(let agent, let json): screen.panes[agent]?.transcript.take(json)
    case .listed(nil): screen.agents = screen.agents.map { ($0.name, "Unreachable") }
    case .listed(let items?):
      screen.agents = items.map { ($0.metadata.name, $0.commonStatus.phase ?? "") }
    case .disconnected(let agent, let reason):
      links[agent] = nil
      screen.panes[agent]?.notice = "\n\(reason); Enter connects"
    }
    isDirty = true
    return true
  }

  private mutating func press(_ key: Key) async -> Bool {
    let (text, open) = (screen.pane.draft.text, links[screen.selected] == nil ? nil : screen.pane.transcript.open)
    switch key {
    case .control("c") where open != nil, .escape:
      if let open { await connect().send(["type": "cancel", "request_id": open.request]) }
    case .control("c") where text.isEmpty, .control("d") where text.isEmpty: return false
    case .control("c"): screen.pane.draft = Draft()
    case .control("o"): screen.showsAllOutput.toggle()
    case .control("l"): drawn = ([], [])
    case .pageUp, .pageDown:
      screen.pane.scroll = max(0, screen.pane.scroll + (key == .pageUp ? 1 : -1) * max(1, drawn.rows.count / 2))
    case .tab, .backTab:
      let names = (key == .tab ? screen.agents : screen.agents.reversed()).map(\.name)
      select(names.drop { $0 != screen.selected }.dropFirst().first ?? names.first ?? screen.selected, wakes: false)
    case .enter:
      let link = connect()
      guard !text.allSatisfy(\.isWhitespace) else { break }
      if let answer = open?.question?.choose(text) {
        (screen.pane.draft, screen.pane.scroll) = (Draft(), 0)
        await link.send(answer)
        break
      }
      do {
        let prompt = try ChatLink.prompt(text)
        (screen.pane.draft, screen.pane.scroll, screen.pane.notice) = (Draft(), 0, nil)
        screen.pane.transcript.take(prompt)
        await link.send(prompt)
      } catch { screen.pane.notice = error.message }
    default: screen.pane.draft.take(key, history: screen.pane.transcript.turns.map(\.prompt))
    }
    return true
  }

  /// A connection keeps an agent awake, so those that are neither shown nor working are closed.
  private mutating func select(_ name: String, wakes: Bool) {
    for other in links.keys where other != name && screen.panes[other]?.transcript.open == nil {
      links.removeValue(forKey: other)?.task.cancel()
    }
    screen.selected = name
    if wakes || links[name] != nil || ["Running", "Idle"].contains(screen.phase) {
      _ = connect()
    } else {
      screen.pane.notice = "\nEnter connects, and wakes it"
    }
  }

  private mutating func connect() -> ChatLink {
    let name = screen.selected
    if let known = links[name] { return known.link }
    // The agent's record has the history.
    screen.pane = ChatScreen.Pane(draft: screen.pane.draft)
    let link = ChatLink(name, client, followsAll: true)
    let task = Task { [events] in
      do {
        try await link.run { event in
          if !Task.isCancelled { events.yield(.chat(agent: name, event)) }
          return true
        }
      } catch {
        if !Task.isCancelled {
          events.yield(.disconnected(agent: name, reason: (error as? APIError)?.message ?? "\(error)"))
        }
      }
    }
    links[name] = (link, task)
    return link
  }

  /// Writes the rows that have changed.
  private mutating func draw() throws {
    var window = winsize()
    let size =
      ioctl(STDOUT_FILENO, UInt(TIOCGWINSZ), &window) == 0 && window.ws_row > 0
      ? [window.ws_col, window.ws_row] : [80, 24]
    guard exchange(&isDirty, with: false) || size != drawn.size else { return }
    let (rows, cursor) = screen.render(columns: Int(size[0]), rows: Int(size[1]))
    let changes = rows.enumerated().filter { size != drawn.size || drawn.rows.dropFirst($0).first != $1 }.map {
      "\u{1B}[\($0 + 1)H\u{1B}[K\($1)"
    }
    drawn = (size, rows)
    // As bytes, which keep their escape sequences; the screen has taken those out of all text.
    try Output.write(Array((changes.joined() + "\u{1B}[\(cursor.row);\(cursor.column)H").utf8))
  }
}
