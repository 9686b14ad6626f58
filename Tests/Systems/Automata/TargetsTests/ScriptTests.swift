import Foundation
import Testing

/// Scripts behave identically on all targets: output, instruction count, heap size, and final state.
@Suite struct ScriptTests {
  static let folders = ["Tests/Systems/Automata/TargetsTests/Programs", "Tests/Core/ScriptTests/Scenarios"]

  static let programs: [(name: String, source: [UInt8])] = folders.flatMap { folder in
    let path = Images.root.appendingPathComponent(folder).path
    let names = ((try? FileManager.default.contentsOfDirectory(atPath: path)) ?? []).filter { $0.hasSuffix(".lua") }
    return names.sorted().map { name in
      (name: name, source: Array(FileManager.default.contents(atPath: path + "/" + name) ?? Data()))
    }
  }

  static let requests = programs.map { [UInt8(1)] + $0.source }
  static let expected = try? TargetPlace.linux.answers(requests)

  @Test(arguments: [TargetPlace.cortexM4, .node, .chromium]) func scriptsBehaveIdentically(_ target: TargetPlace) throws
  {
    #expect(ScriptTests.programs.count >= 13)
    let expected = try #require(ScriptTests.expected)
    let answers = try target.answers(ScriptTests.requests)
    #expect(answers.count == expected.count)
    for (program, (ours, theirs)) in zip(ScriptTests.programs, zip(expected, answers)) {
      expectSame(ours, theirs, "\(program.name) on \(target)")
    }
  }

  /// The programs in this folder must run without errors.
  @Test func programsRunWithoutErrors() throws {
    for (program, answer) in zip(ScriptTests.programs, try #require(ScriptTests.expected)) {
      guard program.name != "errors.lua" else { continue }
      let lines = String(decoding: answer, as: UTF8.self).split(separator: "\n")
      #expect(!lines.contains { $0.hasPrefix("! ") }, "\(program.name): \(lines.first { $0.hasPrefix("! ") } ?? "")")
    }
  }
}
