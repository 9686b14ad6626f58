import Client
import Glibc
import JSON
import Synchronization
import System

/// Asks for permissions in a chat of one message. Standard input may be a pipe, so answers are read from the terminal.
final class PermissionPrompt: Sendable {
  private let link: ChatLink
  private let state = Mutex((shown: Transcript.Permission?.none, hasTerminal: Bool?.none))

  init(_ link: ChatLink) { self.link = link }

  /// - Parameter question: the one that is open, if any.
  func show(_ question: Transcript.Permission?) {
    state.withLock { state in
      guard exchange(&state.shown, with: question) != question, let question else { return }
      let hasTerminal = state.hasTerminal ?? (isatty(STDERR_FILENO) == 1 && (try? listen()) != nil)
      state.hasTerminal = hasTerminal
      let lines =
        hasTerminal ? question.choices : ["waiting for an answer in aether agent chat or the console"]
      let all = question.details.map { "  " + $0 } + ["? " + question.question] + lines.map { "  " + $0 }
      say(all.map { Readable.line($0) + "\n" }.joined())
      if hasTerminal { say("number: ") }
    }
  }

  /// The turn goes on without these lines.
  private func say(_ text: String) { try? Output.write(text, to: STDERR_FILENO) }

  private func listen() throws {
    let terminal = try FileDescriptor.open("/dev/tty", O_RDONLY).release()
    // What was typed before is no answer.
    tcflush(terminal, TCIFLUSH)
    try Thread.start(name: "answers") { [self] in
      var buffer = [UInt8](repeating: 0, count: 4096)
      while case let count = read(terminal, &buffer, buffer.count), count > 0 {
        guard let question = state.withLock({ $0.shown }) else { continue }
        if let answer = question.choose(String(decoding: buffer[..<count], as: UTF8.self)) {
          Task { await link.send(answer) }
        } else {
          say("number, 1 to \(question.choices.count): ")
        }
      }
    }
  }
}
