import Foundation
import Testing

/// The engine and its files are a library for other packages, which get it by git.
@Suite struct PackageTests {
  @Test func anotherPackageUsesTheEngine() throws {
    let folder = FileManager.default.temporaryDirectory.appendingPathComponent("aether-package-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    let root = ExampleTests.root.path
    let script = """
      set -e
      git clone --quiet --bare --no-hardlinks '\(root)' aether
      git -C aether branch --quiet --force main "$(git -C '\(root)' rev-parse HEAD)"
      cp -R '\(root)/Examples/automata/package' lamp
      rm -rf lamp/.build lamp/Package.resolved
      cd lamp
      AETHER_REPOSITORY="file://$PWD/../aether" "$('\(root)/scripts/dependencies/find-swift')" run --quiet lamp 2>log || { cat log; exit 1; }
      """
    let process = Process()
    process.executableURL = URL(fileURLWithPath: "/bin/bash")
    process.arguments = ["-c", script]
    process.currentDirectoryURL = folder
    let output = Pipe()
    process.standardOutput = output
    try process.run()
    let text = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
    process.waitUntilExit()
    #expect(process.terminationStatus == 0 && text == "0 ms: off\n1010 ms: on\n301010 ms: off\n", "\(text)")
  }
}
