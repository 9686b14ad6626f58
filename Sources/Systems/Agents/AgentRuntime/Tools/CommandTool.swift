import Glibc
import JSON
import System

extension Tool {
  private static let backgroundTime = Duration.seconds(86_400)
  /// It is below the size that `fs.read` accepts.
  private static let backgroundLogBytesMax = 8 << 20

  static let command = Tool(
    "cmd.run", "Run a shell command in the workspace, without input. Servers can be left running with &.",
    [
      .required("command", "For sh -c, not bash"),
      .optional("background", "boolean", "For long work: return at once, and write the output to a file"),
    ]
  ) { call in
    let configuration = call.agent.configuration
    let line = call["command"].text
    let words =
      try configuration.tools["commands"].map { try split(line, allowed: Optional($0).words) } ?? ["sh", "-c", line]
    let child = try Child(words, in: call.workspace.root, environment: configuration.environment)
    child.send([], isLast: true)
    if call["background"] == true { return try leave(child, call.agent) }
    return try follow(child, call, for: configuration.toolTime)
  }

  /// Clients get the start of the output as it comes; the model gets its start and its end.
  private static func follow(_ child: Child, _ call: Call, for time: Duration) throws -> String {
    let deadline = SuspendingClock.now + time
    var (kept, dropped, decoders) = ([UInt8](), 0, [TextDecoder(), TextDecoder()])
    var output: String {
      dropped == 0
        ? kept.text
        : kept.prefix(resultBytesMax / 2).text + "\n[\(dropped) bytes left out]\n"
          + kept.dropFirst(resultBytesMax / 2).text
    }
    while true {
      let event: Child.Event
      do { event = try child.next(by: deadline, unless: call.agent.cancel) } catch {
        throw Failure(
          output
            + (error as? Failure == .timedOut ? "[killed after \(time), the limit spec.tools.timeout]" : "[\(error)]"))
      }
      switch event {
      case .exit(0): return kept.isEmpty ? "(no output)" : output
      case .exit(let status):
        throw Failure(
          output + "[exit status \(status)]"
            + (status == 128 + SIGKILL ? " It was killed, possibly for lack of memory." : ""))
      case .output(let bytes, let isErrors):
        if dropped == 0 {
          try call.agent.add([
            "type": "tool_output", "tool_id": call.id, "stream": isErrors ? "stderr" : "stdout",
            "content": .string(decoders[isErrors ? 1 : 0].add(bytes)),
          ])
        }
        kept += bytes
        if case let excess = kept.count - resultBytesMax, excess > 0 {
          kept.removeSubrange(resultBytesMax / 2..<resultBytesMax / 2 + excess)
          dropped += excess
        }
      }
    }
  }

  /// Whether a path without links is the log of a command in the background.
  static func isCommandLog(_ path: String, of agent: Agent) -> Bool {
    let start = "\(agent.directory)/home/command-"
    return path.hasPrefix(start) && path.hasSuffix(".log") && Int(path.dropFirst(start.count).dropLast(4)) != nil
  }

  /// The agent is busy until the command has ended.
  private static func leave(_ child: sending Child, _ agent: Agent) throws -> String {
    let name = "command-\(child.pid)"
    let path = "\(agent.directory)/home/\(name).log"
    let log = Stream(owning: try FileDescriptor.open(path, O_WRONLY | O_CREAT | O_TRUNC | O_APPEND).release())
    let result = "started process \(child.pid); its output and exit status go to \(path)"
    try agent.declare(task: name, for: backgroundTime)
    try Thread.start(name: "background") {
      // A full disk loses output, not the command.
      while case .output(let bytes, _) = try? child.next() {
        if lseek(log.descriptor.raw, 0, SEEK_END) > backgroundLogBytesMax { ftruncate(log.descriptor.raw, 0) }
        try? log.write(bytes)
      }
      if case .exit(let status) = try? child.next() { try? log.write(Array("[exit status \(status)]\n".utf8)) }
      try? agent.declare(task: name, for: .zero)
      agent.sendHeartbeat()
    }
    return result
  }

  /// With a list of programs no shell is used, which could start others.
  static func split(_ line: String, allowed: [String]) throws -> [String] {
    var (words, word, quote) = ([String](), String?.none, Unicode.Scalar?.none)
    for scalar in (line + " ").unicodeScalars {
      if quote == nil, ";&|<>$`()\\\n".unicodeScalars.contains(scalar) {
        throw Failure(
          "the command has \(scalar.escaped(asASCII: true)), but spec.tools.commands allows no shell; accepted: one program with quoted words"
        )
      } else if quote == nil, scalar == " " || scalar == "\t" {
        if let word = word.take() { words.append(word) }
      } else if scalar == quote || (quote == nil && (scalar == "'" || scalar == "\"")) {
        (quote, word) = (quote == nil ? scalar : nil, word ?? "")
      } else {
        word = (word.take() ?? "") + String(scalar)
      }
    }
    guard quote == nil else { throw Failure("the command has an open quote") }
    guard allowed.contains(words.first ?? "") else {
      throw Failure("the program is not allowed; accepted: \(allowed.joined(separator: ", "))")
    }
    return words
  }
}
