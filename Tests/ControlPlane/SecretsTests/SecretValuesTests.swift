import Arguments
import Foundation
import Testing

@testable import SecretCommands

/// The values of `aether secret create`. Standard input is tested end to end.
@Suite struct SecretValuesTests {
  @Test func valuesAndFiles() throws {
    let folder = try Scratch()
    let file = folder.path + "/key"
    try "a=b\n".write(toFile: file, atomically: true, encoding: .utf8)
    let values = try SecretValues.read(["user=shop", "url=a=b", "empty=", "key=@\(file)"], path: [])
    #expect(values.map(\.name) == ["user", "url", "empty", "key"])
    #expect(values.map { String(decoding: $0.bytes, as: UTF8.self) } == ["shop", "a=b", "", "a=b\n"])
  }

  @Test(arguments: [["hunter2"], ["=hunter2"], ["a=hunter2", "a=hunter2"]])
  func refuses(_ words: [String]) {
    let error = #expect(throws: UsageError.self) { _ = try SecretValues.read(words, path: []) }
    #expect(error?.message.contains("hunter2") == false)
  }

  @Test func theEndOfASingleLineIsDropped() {
    for (input, value) in [("a\n", "a"), ("a", "a"), ("", ""), ("\n", ""), ("a\nb\n", "a\nb\n"), ("a\n\n", "a\n\n")] {
      #expect(SecretValues.withoutEndOfLine(Array(input.utf8)) == Array(value.utf8))
    }
  }
}
