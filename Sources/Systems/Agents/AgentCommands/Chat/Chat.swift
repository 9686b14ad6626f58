import Arguments
import Client
@preconcurrency import Dispatch
import Glibc
import JSON
import Model
import Synchronization

/// `aether agent chat`
enum Chat {
  static let command = Command(
    "chat", "Chat with an agent",
    discussion: """
      examples:
        aether agent chat scout
        aether agent chat scout -m 'list the files in the workspace' -o json
        aether agent chat scout <task.txt
        aether agent chat scout -m 'what is wrong with this page?' --image page.png
        git diff | aether agent chat scout -i -m 'review this'

      With a single message, the answer goes to standard output and tool calls go to standard error.
      Ctrl-C cancels the turn.
      Answer a permission request with the number of a choice. Without a terminal, the request waits for
      an answer from another chat.
      """,
    options: [
      .value("message", "m", "TEXT", "Send this message, print the answer and exit"),
      .value(
        "image", nil, "FILE", "Send this image with the message; it is stored in attachments/ in the workspace",
        isRepeatable: true, completion: .files),
      .flag("stdin", "i", "Append standard input to the message"), .json,
    ],
    operands: [Operand("AGENT", "agent name", .optional, completion: .dynamic("kind:agents"))]
  ) { arguments in
    let (client, isJSON) = (try SocketClient(APIClient(arguments)), arguments.wantsJSON)
    if !arguments.isGiven("message"), !arguments.flag("stdin"), isatty(STDIN_FILENO) == 1 {
      guard isatty(STDOUT_FILENO) == 1, !isJSON, !arguments.isGiven("image") else {
        throw UsageError("--message is missing", path: arguments.path)
      }
      try await ChatTerminal.run(client, first: arguments.operand("AGENT"))
      return 0
    }
    guard let name = arguments.operand("AGENT") else { throw UsageError("AGENT is missing", path: arguments.path) }
    let input = arguments.flag("stdin") || !arguments.isGiven("message") ? try File.read("-") ?? [] : []
    guard let piped = String(validating: input.trimmingPrefix([0xef, 0xbb, 0xbf]), as: UTF8.self), !input.contains(0)
    else {
      throw APIError.invalid("standard input", "is not text in UTF-8", accepted: "UTF-8; iconv converts to it")
    }
    let text = [arguments.value("message") ?? "", piped].filter { !$0.isEmpty }.joined(separator: "\n\n")
    let images = try await upload(arguments.all("image"), to: name, client.client)
    let prompt = try ChatLink.prompt(text).with(["images": images.isEmpty ? .none : .array(images)])
    let turn = try await ask(prompt, ChatLink(name, client, followsAll: false), isQuiet: isJSON)
    if isJSON { try Output.write(turn.text(.pretty) + "\n") }
    if turn["type"] == "error" { Output.error(Readable.plain((turn["error"] ?? turn["message"]).text)) }
    return ["turn_complete": 0, "cancelled": 128 + SIGINT][turn["type"].text] ?? 1
  }

  /// - Returns: their paths in the workspace.
  private static func upload(_ files: [String], to name: String, _ client: APIClient) async throws -> [JSON] {
    var paths: [JSON] = []
    for (index, file) in files.enumerated() {
      let bytes = try File.read(file, sizeMax: 10 << 20) ?? []
      let base = file.split(separator: "/").last ?? ""
      let path = "attachments/" + (paths.contains(.string("attachments/\(base)")) ? "\(index)-" : "") + base
      _ = try await client.call("PUT", AgentCommands.path(name) + "/file?path=" + APIClient.segment(path), bytes: bytes)
      paths.append(.string(path))
    }
    return paths
  }

  static func ask(_ prompt: JSON, _ link: ChatLink, isQuiet: Bool) async throws -> JSON {
    let state = Mutex((transcript: Transcript(), isInsideLine: false, step: JSON?.none))
    let question = PermissionPrompt(link)
    state.withLock { $0.transcript.take(prompt) }
    await link.send(prompt)
    signal(SIGINT, SIG_IGN)
    let interruption = DispatchSource.makeSignalSource(signal: SIGINT)
    interruption.setEventHandler {
      // A second one does not wait.
      signal(SIGINT, SIG_DFL)
      Task { await link.send(prompt.members("request_id").with(["type": "cancel"])) }
    }
    interruption.resume()
    defer { interruption.cancel() }
    try await link.run { event in
      try state.withLock { state in
        state.transcript.take(event)
        let isOpen = state.transcript.open != nil
        if event["type"] == "retry" { Output.error("trying again: " + event["reason"].text) }
        // Below the text that comes before it.
        defer { question.show(state.transcript.open?.question) }
        guard !isQuiet, !["thinking_delta", "retry", "usage", "tool_update"].contains(event["type"].text) else {
          return isOpen
        }
        if event["type"] == "text_delta" {
          let text = event["text"].text
          try Output.write(isatty(STDOUT_FILENO) == 1 ? Readable.plain(text) : text)
          state.isInsideLine = text.utf8.last.map { $0 != 10 } ?? state.isInsideLine
        } else if exchange(&state.isInsideLine, with: false) {
          try Output.write("\n")
        }
        if let step = event["step"], exchange(&state.step, with: step) == step {
          Output.error("the answer was interrupted, and starts again")
        }
        if event["type"] == "tool_start", case .tool(let call) = state.transcript.open?.parts.last {
          try Output.write("● \(Readable.line(call.title))\n", to: STDERR_FILENO)
        }
        if event["type"] == "notice" { Output.error(event["text"].text) }
        for entry in event["type"] == "plan" ? event["entries"].items : [] {
          try Output.write(Readable.line(Transcript.line(ofPlan: entry)) + "\n", to: STDERR_FILENO)
        }
        if event["type"] == "permission_answer", event["by"] == "timeout" {
          Output.error("rejected, since nobody answered: " + event["title"].text)
        }
        return isOpen
      }
    }
    return state.withLock { $0.transcript.turns[0].json }
  }
}
