import Foundation
import Testing

@testable import Arguments

/// Completion in a real shell with untrusted names.
@Suite struct CompletionTests {
  @Test func namesAreNeverCarriedOut() async throws {
    let program = Command(
      "tool", "A tool.",
      subcommands: [Command("use", "Use.", operands: [Operand("NAME", "which", completion: .dynamic("x"))]) { _ in 0 }])
    let names = ["plain", "$(touch hit)", "`touch hit`", "a b;touch hit", "*", "x\ny", ":files"]
    let candidates = await program.completions(for: ["use", ""]) { _, _ in names }
    #expect(candidates == ["plain", "$(touch hit)", "`touch hit`", "a b;touch hit", "*"])

    let folder = FileManager.default.temporaryDirectory.appendingPathComponent("aether-completion-\(UUID())")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    try candidates.map { $0 + "\n" }.joined().write(
      to: folder.appendingPathComponent("candidates"), atomically: true, encoding: .utf8)
    let script = """
      tool() { cat candidates; }
      \(program.completionScript(for: .bash))
      COMP_WORDS=(tool use "") COMP_CWORD=2
      _tool_complete
      printf '%s\\n' "${COMPREPLY[@]}"
      COMP_WORDS=(tool use "pl")
      _tool_complete
      printf '%s\\n' "${COMPREPLY[@]}"
      alias t='tool --context prod'
      tool() { [ "$*" = '__complete --context prod use al' ] && echo aliased; }
      COMP_WORDS=(t use "al")
      _tool_complete
      printf '%s\\n' "${COMPREPLY[@]}"
      tool() { [ "$*" = '__complete --server https://host:7443 use web:' ] && echo web:latest; }
      COMP_WORDS=(tool --server = https : //host : 7443 use web :) COMP_CWORD=10
      _tool_complete
      printf '%s\\n' "${COMPREPLY[@]}"
      ls
      """
    let shell = Process()
    let output = Pipe()
    shell.executableURL = URL(fileURLWithPath: "/bin/bash")
    shell.arguments = ["--norc", "-c", script]
    shell.currentDirectoryURL = folder
    shell.standardOutput = output
    try shell.run()
    let text = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
    shell.waitUntilExit()
    #expect(
      text.split(separator: "\n").map(String.init) == [
        "plain", #"\$\(touch\ hit\)"#, #"\`touch\ hit\`"#, #"a\ b\;touch\ hit"#, #"\*"#, "plain", "aliased",
        "latest", "candidates",
      ])
  }
}
