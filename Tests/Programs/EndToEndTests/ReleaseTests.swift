import Checkout
import Foundation
import JSON
import Testing

/// State of released versions, opened by the current daemon: all of it is preserved, and workloads run again.
///
/// `Releases/NAME.tgz` is the state directory of that version after it was stopped, `Releases/NAME.json` the list of
/// all its resources as printed by its `aether get -o json`.
@Suite(.serialized) struct ReleaseTests {
  struct Release: Sendable, CustomTestStringConvertible {
    let name: String
    /// The owner of the resources.
    let user: String
    /// A process with a web server on port 8080 of its cell, and the start of its response.
    let server: (process: String, answer: String)
    /// An automaton, the number of transitions in its trace, and a variable whose value is preserved.
    let automaton: (name: String, transitions: Int, variable: String, value: Double)
    /// An app that stores a number in its settings and returns it for the request `get`.
    let counter: (name: String, count: Int)

    var testDescription: String { name }
    var file: String {
      sourceFolder().appendingPathComponent("Releases/\(name)").path
    }
  }

  static let releases = [
    Release(
      name: "ad908de", user: "root", server: ("hello/web", "hello from hello, process "),
      automaton: ("thermostat", 1, "hottest", 17.5), counter: ("counter", 8))
  ]

  @Test(arguments: releases) func opensWhole(_ release: Release) async throws {
    let aether = try Installation(configuration: "apps: {allowUnsigned: true}\n")
    defer { aether.remove() }
    let unpacked = try Installation.run(
      "/bin/tar", ["-xzf", release.file + ".tgz", "--strip-components=1", "-C", aether.root])
    try #require(unpacked.status == 0, "\(unpacked.errors)")
    try await aether.start()
    let login = try aether.run(
      "login", "--dev", "--server", aether.server, "--ca", aether.authority, "--user", release.user)
    try #require(login.status == 0, "\(login.errors)")

    let resources = try JSON.parse(String(contentsOfFile: release.file + ".json", encoding: .utf8)).arrayValue ?? []
    try #require(!resources.isEmpty)
    for old in resources {
      let kind = try #require(old["kind"]?.stringValue).lowercased()
      let name = try #require(old["metadata"]?["name"]?.stringValue)
      try await aether.wait("\(kind) \(name) is what it was") {
        try aether.status(kind, name)["phase"] == old["status"]?["phase"]
      }
      let new = try JSON.parse(try aether.run("get", kind, name, "-o", "json").output)
      for part in ["apiVersion", "metadata", "spec"] {
        #expect(ReleaseTests.changes(from: old[part] ?? .null, to: new[part], "\(kind) \(name): \(part)") == [])
      }
    }

    let cell = String(release.server.process.prefix { $0 != "/" })
    try await aether.wait("\(release.server.process) answers") {
      try aether.run("exec", cell, "--", "curl", "-s", "http://127.0.0.1:8080/").output.hasPrefix(release.server.answer)
    }

    let automaton = release.automaton
    // The phase above may still be the one that was stored.
    try await aether.wait("\(automaton.name) runs") { try aether.run("automaton", "state", automaton.name).status == 0 }
    let trace = try aether.run("automaton", "trace", automaton.name, "--run", "1").output
    #expect(trace.components(separatedBy: #""kind":"transition""#).count == automaton.transitions + 1, "\(trace)")
    try trace.write(toFile: aether.root + "/trace.jsonl", atomically: true, encoding: .utf8)
    let replay = try aether.run("automaton", "replay", aether.root + "/trace.jsonl")
    #expect(replay.status == 0 && replay.output.hasPrefix("identical: "), "\(replay.output) \(replay.errors)")
    let state = try JSON.parse(try aether.run("automaton", "state", automaton.name, "-o", "json").output)
    #expect(state["variables"]?[automaton.variable]?.doubleValue == automaton.value, "\(state.text())")

    var count = 0
    try await aether.wait("\(release.counter.name) answers") {
      let answer = try aether.run("app", "send", release.counter.name, "get").output
      count = Int(answer.filter(\.isNumber)) ?? 0
      return answer.hasPrefix("count ")
    }
    #expect(count >= release.counter.count)
  }

  /// The fields of `old` that are missing in `new` or have another value. New fields are allowed.
  static func changes(from old: JSON, to new: JSON?, _ path: String) -> [String] {
    guard case .object(let fields) = old else {
      return old == new ? [] : ["\(path) was \(old.text()) and is \(new?.text() ?? "not there")"]
    }
    return fields.members.flatMap { changes(from: $0.value, to: new?[$0.name], "\(path).\($0.name)") }
  }
}
