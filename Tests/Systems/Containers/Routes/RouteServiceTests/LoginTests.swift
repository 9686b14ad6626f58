import JSON
import Model
import Testing

@testable import RouteService

@Suite struct LoginTests {
  private static let valid = "{SHA}W8r/fyL/UzygmbNAjq2HbA67qac="

  /// From libxcrypt and `openssl passwd`.
  @Test(arguments: [
    ("open sesame", "$2y$05$abcdefghijklmnopqrstuupx2xBUC4954936wVIjyyPHmUBFu0wCW"),
    ("", "$2a$04$ABCDEFGHIJKLMNOPQRSTU.2uzVYAxqjIiFqB9NsVS3RI78mgsfG.y"),
    (String(repeating: "pässwörd:", count: 9), "$2b$04$0123456789./abcdefghiOrplUwvW5sD8fwMM/gtN6pOV.o1Oy2C."),
    ("a password of more than sixteen bytes", "$apr1$x$.61V/urwpq5/FHUkybitK1"), ("open sesame", valid),
  ]) func hashesOfOtherProgramsMatch(password: String, text: String) throws {
    let hash = try #require(PasswordHash(text))
    #expect(hash.matches(Array(password.utf8)))
    #expect(!hash.matches(Array("x\(password)".utf8)))
  }

  @Test(arguments: [
    ("# nobody\n", "there are no users"), ("a", "line 1 is not"), (":\(valid)", "line 1 is not"),
    ("a:", "line 1 has no valid"), ("a:$2y$", "line 1 has no valid"), ("a:$$apr1$$x$$y", "line 1 has no valid"),
    ("a:$2y$15$abcdefghijklmnopqrstuupx2xBUC4954936wVIjyyPHmUBFu0wCW", "line 1 has no valid"),
    ("a:\(valid):a comment\r\n\r\na:\(valid)", "line 3 repeats"),
  ]) func aFileWithAMistakeHasNoUsers(content: String, problem: String) {
    let error = #expect(throws: PasswordFile.Problem.self) { try PasswordFile(Array(content.utf8)) }
    #expect(error?.message.hasPrefix(problem) == true)
  }

  @Test(arguments: [
    ("/", false), ("/administrator", false), ("/100%25", false), ("/admin/help/A", false), ("/keys/a", false),
    ("/Admin", true), ("/admin.", true), ("/ad%09min/x", true), ("/%2561dmin", true), ("/keys/", true),
    ("/%E2%84%AAeys", true), ("/keys%3Fa", true), ("/admin/help/.%20./x", true),
  ]) func aPathThatMayBeReadAsAGuardedOneIsNotPublic(path: String, isGuarded: Bool) throws {
    let paths = [("/", false), ("/admin/help", false), ("/admin", false), ("/keys", true)]
    let table = PathTable(paths.compactMap { PathRule($0.0, isExact: $0.1, strips: false) })
    let rule = path.hasPrefix("/admin/help") ? 1 : 0
    #expect(table.match(path) == .rule(rule))
    #expect(table.mayBeRead(path, matching: rule) { $0 > 1 } == isGuarded)
  }

  @Test(arguments: [
    (#"{}"#, "spec.auth"), (#"{"basic": {"secret": "a"}, "forward": {"pod": "a", "port": 1}}"#, "spec.auth"),
    (#"{"forward": {"port": 1}}"#, "spec.auth.forward"),
    (#"{"forward": {"pod": "a", "port": 1, "path": "/a b"}}"#, "spec.auth.forward.path"),
    (#"{"forward": {"pod": "a", "port": 1, "headers": ["a", "Host"]}}"#, "spec.auth.forward.headers[1]"),
    (#"{"forward": {"pod": "a", "port": 1, "headers": ["a:"]}}"#, "spec.auth.forward.headers[0]"),
    (#"{"basic": {"secret": "a"}}"#, "spec.paths[1].strip"),
  ]) func aRefusalNamesTheField(auth: String, field: String) throws {
    let paths = #"[{"cell": "a", "port": 1}, {"path": "/a", "strip": true, "public": true, "cell": "a", "port": 1}]"#
    let spec = try JSON.parse(Array(#"{"host": "a", "paths": \#(paths), "auth": \#(auth)}"#.utf8))
    #expect(#expect(throws: APIError.self) { try RouteSpec(spec) }?.field == field)
  }
}
