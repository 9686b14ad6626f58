import AetherCommands
import Client
import Arguments
import Glibc
import HTTPClient
import JSON
import Model
import System
import Version

/// Runs a command line; never throws.
func run(_ words: [String]) async -> Int32 {
  await reportingErrors {
    switch try Program.root(for: words.first).parse(words) {
    case .help(let text):
      try Output.write(text)
      return 0
    case .run(let command, let arguments):
      return try await command.run?(arguments) ?? 2
    }
  }
}

/// Prints text, and returns the exit status.
func show(_ text: String) async -> Int32 {
  await reportingErrors {
    try Output.write(text)
    return 0
  }
}

/// Returns the exit status of `body`, or prints its error and returns the status for that.
func reportingErrors(_ body: () async throws -> Int32) async -> Int32 {
  do {
    return try await body()
  } catch let error as UsageError {
    Output.error(error.description)
    return 2
  } catch let error as APIError {
    Output.error(error.message)
    return error.code.exitStatus
  } catch let error as OutputFailure {
    guard case .system(let code) = error else { return OutputFailure.readerGoneStatus }
    Output.error("cannot write the output: \(String(cString: strerror(code)))")
    return 1
  } catch let error as HTTPClientError {
    Output.error(error.message)
    return 7
  } catch {
    Output.error("\(error)")
    return 1
  }
}

signal(SIGPIPE, SIG_IGN)
// Completion receives the words of the shell unchanged, including options such as --help.
let words = Array(CommandLine.arguments.dropFirst())
for (index, word) in words.enumerated() where word.unicodeScalars.contains("\u{FFFD}") {
  // Swift has replaced bytes that are not UTF-8; the daemon would get another name than the one meant.
  guard let bytes = CommandLine.unsafeArgv[index + 1], String(validatingCString: bytes) == nil else { continue }
  Output.error("argument \(index + 1) is not valid UTF-8: \(word)")
  exitProcess(2)
}
// For scripts that begin with `#!/usr/bin/env auraescript`.
if CommandLine.arguments.first?.split(separator: "/").last == "auraescript" {
  exitProcess(await run(["aurae", "script"] + words))
}
switch words.first {
case "__complete": exitProcess(await CompletionCommands.answer(Array(words.dropFirst())))
// Used when packages are built: prints the manual page.
case "__manual": exitProcess(await show(Program.root.manualPage(section: 1, version: Version.current)))
case "--version": exitProcess(await show("aether \(Version.current)\n"))
case "help": exitProcess(await run(words.dropFirst() + ["--help"]))
default: exitProcess(await run(words))
}
