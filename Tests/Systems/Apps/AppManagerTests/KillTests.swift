import System
import AppFormat
import Foundation
import Linux
import Testing

@testable import AppManager

/// Kills a process before each single change to the file system, in turn.
@Suite struct KillTests {
  private enum End: Equatable {
    case killed
    case finished(steps: Int)
  }

  private func torture(
    _ operation: String, _ root: String, killAt step: Int, _ file: String? = nil
  ) throws -> End {
    let process = Process()
    process.executableURL = URL(fileURLWithPath: try torturePath())
    process.arguments = [operation, root, "\(step)"] + (file.map { [$0] } ?? [])
    let output = Pipe()
    process.standardOutput = output
    process.standardError = FileHandle.nullDevice
    try process.run()
    let text = String(decoding: try output.fileHandleForReading.readToEnd() ?? Data(), as: UTF8.self)
    process.waitUntilExit()
    if process.terminationReason == .uncaughtSignal, process.terminationStatus == SIGKILL { return .killed }
    let words = text.split(whereSeparator: \.isWhitespace)
    let steps = try #require(words.last.flatMap { Int($0) }, "\(operation) at \(step): \(text)")
    #expect(process.terminationStatus == 0 && words.first == "steps", "\(operation) at \(step): \(text)")
    return .finished(steps: steps)
  }

  private let one = AppVersionMark("1.0")
  private let two = AppVersionMark("2.0")

  /// A version of the demo app, given by its version string.
  struct AppVersionMark: Sendable {
    var text: String
    init(_ text: String) { self.text = text }
    func bytes() throws -> [UInt8] { try demo(text) }
  }

  private func manager(_ root: String) async throws -> (AppManager, ScriptedRunner) {
    let runner = ScriptedRunner()
    return (
      try await AppManager.open(root: root, options: AppManagerOptions(rules: try rules()), runner: runner), runner
    )
  }

  /// A registry with version 1, or with 1 and 2, whose app should run.
  private func prepare(_ root: String, updated: Bool = false) async throws {
    let (manager, _) = try await manager(root)
    _ = try await manager.install(try one.bytes())
    try await manager.start("demo")
    if updated { _ = try await manager.install(try two.bytes()) }
    try Data("precious".utf8).write(to: URL(fileURLWithPath: "\(root)/apps/demo/data/note"))
    await manager.close()
  }

  private func copy(_ from: String, _ to: String) throws {
    try FileManager.default.copyItem(atPath: from, toPath: to)
  }

  /// The current version in the registry after a kill, `nil` if there is no app. Verifies everything else.
  private func survey(_ root: String, _ note: String) async throws -> String? {
    let (manager, runner) = try await manager(root)
    #expect(manager.damage.isEmpty, "\(note): \(manager.damage)")
    #expect(try Files.names(in: "\(root)/apps/.partial").isEmpty && Files.names(in: "\(root)/apps/.damaged").isEmpty)
    let apps = await manager.list()
    #expect(apps.count <= 1)
    guard let app = apps.first else {
      #expect(try Set(Files.names(in: "\(root)/apps")) == [".partial", ".damaged"], "\(note)")
      // The name is free again.
      _ = try await manager.install(try one.bytes())
      await manager.close()
      return nil
    }
    #expect(try Set(Files.names(in: "\(root)/apps/demo")) == ["record", "versions", "data"], "\(note)")
    let record = try AppRecord(
      encoded: Files.readWhole("\(root)/apps/demo/record", limit: AppRecord.bytesMax))
    let versions = Set([record.current.id.hex, record.previous?.id.hex].compactMap { $0 })
    #expect(try Set(Files.names(in: "\(root)/apps/demo/versions")) == versions, "\(note)")
    let registry = AppRegistry(root: root)
    for version in [record.current, record.previous].compactMap({ $0 }) {
      #expect(registry.isSound(registry.version(record.name, version.id), version.id), "\(note)")
    }
    // The installed app can be run, updated and removed.
    try await manager.start("demo")
    #expect(runner.live("demo")?.launch.version == app.version)
    _ = try await manager.install(try demo("3.0"))
    #expect(runner.live("demo")?.launch.version == "3.0")
    try await manager.uninstall("demo")
    await manager.close()
    return app.version
  }

  /// Kills an operation at each of its steps, and returns the state found after each.
  private func sweep(
    _ operation: String, _ scratch: Scratch, base: String?, _ file: String? = nil,
    _ check: (String, Int, String?) throws -> Void = { _, _, _ in }
  ) async throws -> [String?] {
    var found: [String?] = []
    for step in 1...1000 {
      let root = "\(scratch.path)/\(operation)-\(step)"
      if let base { try copy(base, root) }
      let end = try torture(operation, root, killAt: step, file)
      if case .finished(let steps) = end {
        #expect(steps == step - 1 && steps > 2)
        print("\(operation): killed at each of \(steps) steps")
        return found
      }
      // The registry is opened twice: a kill during the cleanup must not matter either.
      for again in [1, 3] where end == .killed { _ = try torture("open", root, killAt: again) }
      if let base, Files.exists("\(root)/apps/demo") {
        #expect(try Files.text("\(root)/apps/demo/data/note") == "precious", "\(base)")
      }
      let version = try await survey(root, "\(operation) killed at step \(step)")
      try check(root, step, version)
      found.append(version)
      try Files.removeTree(root)
    }
    Issue.record("\(operation) does not end")
    return found
  }

  private func file(_ scratch: Scratch, _ version: AppVersionMark) throws -> String {
    let path = "\(scratch.path)/\(version.text).wasm"
    try Data(try version.bytes()).write(to: URL(fileURLWithPath: path))
    return path
  }

  /// First only the old state, then only the new one.
  private func expectOneChange(_ found: [String?], from: String?, to: String?) {
    let change = found.firstIndex(of: to) ?? found.count
    #expect(found[..<change].allSatisfy { $0 == from }, "\(found)")
    #expect(found[change...].allSatisfy { $0 == to }, "\(found)")
    #expect(change > 0, "\(found)")
  }

  @Test func installs() async throws {
    let scratch = Scratch()
    let found = try await sweep("install", scratch, base: nil, try file(scratch, one))
    expectOneChange(found, from: nil, to: "1.0")
  }

  @Test func updates() async throws {
    let scratch = Scratch()
    try await prepare("\(scratch.path)/base")
    let found = try await sweep("update", scratch, base: "\(scratch.path)/base", try file(scratch, two))
    expectOneChange(found, from: "1.0", to: "2.0")
  }

  @Test func rollbacks() async throws {
    let scratch = Scratch()
    try await prepare("\(scratch.path)/base", updated: true)
    let found = try await sweep("rollback", scratch, base: "\(scratch.path)/base")
    expectOneChange(found, from: "2.0", to: "1.0")
  }

  @Test func uninstalls() async throws {
    let scratch = Scratch()
    try await prepare("\(scratch.path)/base")
    let found = try await sweep("uninstall", scratch, base: "\(scratch.path)/base")
    expectOneChange(found, from: "1.0", to: nil)
  }
}
