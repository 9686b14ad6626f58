import CommonSchema
import JSON
import Model
import Substitution
import Testing

@testable import Client

@Suite struct FileTests {
  @Test func anyTextIsReadOrRefused() throws {
    var seed: UInt64 = 17
    let pieces = [
      "$", "${", "}", "{", "A", "B", ":-", ":?", "-", "=", "A=", "\"", "'", "\\", "#", " ", "\n", "\r", "é", "\u{301}",
    ]
    var accepted = 0
    for _ in 0..<3000 {
      let text = (0..<10).map { _ in
        seed = seed &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
        return pieces[Int(seed >> 33) % pieces.count]
      }.joined()
      #expect(try Interpolation().expand("${A}") { _ in text } == text)
      let escaped = String(decoding: text.utf8.flatMap { $0 == 0x24 ? [$0, $0] : [$0] }, as: UTF8.self)
      #expect(try Interpolation().expand(escaped) { _ in nil } == text)
      _ = try? Interpolation().expand(text) { $0 == "A" ? "" : nil }
      do {
        let values = try EnvFile.values(Array("A=\(text)".utf8), file: "f") { _ in nil }
        #expect(values["A"] != nil)
        accepted += 1
      } catch { #expect(error.message.hasPrefix("f:")) }
    }
    #expect(accepted > 100)
  }

  private func readiness(_ status: String, spec: String = "{}", parent: String? = nil) throws -> Readiness {
    func resource(_ status: String) throws -> JSON {
      let status = try JSON.parse(status)
      return [
        "kind": "Cell", "metadata": ["generation": 2], "spec": try JSON.parse(spec),
        "status": status.with(["observedGeneration": status["observedGeneration"] ?? 2]),
      ]
    }
    return Readiness(V1.Resource(try resource(status)), parent: try parent.map { V1.Resource(try resource($0)) })
  }

  @Test func readinessIsOfTheLatestVersion() throws {
    let ready = #"{"type": "Ready", "status": "True"}"#
    func updating(_ reason: String) -> String {
      #"{"phase": "Running", "conditions": [\#(ready), {"type": "Updated", "status": "False", "reason": "\#(reason)", "message": "m"}]}"#
    }
    let (running, job) = (#"{"phase": "Running", "conditions": [\#(ready)]}"#, #"{"phase": "Running", "runs": []}"#)
    let cases: [(Readiness, Readiness)] = [
      (try readiness(running), .reached("ready")),
      (try readiness(running, parent: #"{"phase": "Running", "observedGeneration": 1}"#), .waiting("Pending")),
      (try readiness(updating("RollingOut")), .waiting("Running: m")),
      (try readiness(updating("RolledBack")), .failed("rolled back: m")),
      (
        try readiness(#"{"phase": "Running", "conditions": [{"type": "Ready", "status": "False"}]}"#),
        .waiting("Running")
      ),
      (try readiness(#"{"phase": "Failed", "observedGeneration": 1}"#), .waiting("Pending")),
      (try readiness(#"{"phase": "Failed", "reason": "Installing"}"#), .waiting("Starting")),
      (
        try readiness(#"{"phase": "Pending"}"#, parent: #"{"phase": "Failed"}"#),
        .failed("Pending, since its cell is Failed")
      ),
      (try readiness(#"{"phase": "Pending"}"#, parent: #"{"phase": "Paused"}"#), .reached("Paused")),
      (try readiness(#"{"phase": "Installed"}"#), .waiting("Installed")),
      (try readiness(#"{"phase": "Installed"}"#, spec: #"{"autostart": false}"#), .reached("Installed")),
      (try readiness(#"{"phase": "Scheduled"}"#), .reached("Scheduled")),
      (try readiness(job), .waiting("Running")),
      (try readiness(job, spec: #"{"schedule": "@daily"}"#), .reached("Scheduled")),
    ]
    for (found, expected) in cases { #expect(found == expected) }
  }
}
