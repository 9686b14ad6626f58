import Foundation
import PackagePlugin

/// Compiles text files into a module: `Contract/cells.yaml` becomes `PackageResources.cells_yaml`.
///
/// SwiftPM's `.embedInCode` does the same with array literals, which take the compiler 35 seconds for each megabyte.
/// The files are those in the folders `Contract` and `Embedded` of the module.
@main
struct FileEmbedder: BuildToolPlugin {
  /// The files of `SDK/apps` that `aether app` writes into new projects.
  private static let appSDKFiles = [
    "c/aether_guest.c", "c/aether_guest.h", "c/aether_heap.c", "rust/src/lib.rs", "swift/Guest.swift",
  ]

  func createBuildCommands(context: PluginContext, target: any Target) throws -> [Command] {
    let script = context.package.directoryURL.appending(path: "scripts/building/embed-files")
    let output = context.pluginWorkDirectoryURL.appending(path: "PackageResources.swift")
    let files = try files(of: target)
    return [
      .buildCommand(
        displayName: "Embedding \(files.count) files in \(target.name)", executable: URL(filePath: "/usr/bin/python3"),
        arguments: [script.path, output.path] + files.map(\.path), inputFiles: [script] + files, outputFiles: [output])
    ]
  }

  /// Returns the files to embed in a target.
  private func files(of target: any Target) throws -> [URL] {
    if target.name == "AppSDK" { return Self.appSDKFiles.map { target.directoryURL.appending(path: $0) } }
    var files: [URL] = []
    for name in ["Contract", "Embedded"] {
      let folder = target.directoryURL.appending(path: name)
      guard FileManager.default.fileExists(atPath: folder.path) else { continue }
      let entries = try FileManager.default.contentsOfDirectory(atPath: folder.path)
      let visible = entries.filter { !$0.hasPrefix(".") && $0 != "__pycache__" }
      files += visible.sorted().map { folder.appending(path: $0) }
    }
    return files
  }
}
