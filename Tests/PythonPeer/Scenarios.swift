import Foundation

extension PythonPeer {
  /// Runs files of scenarios, several at the same time, and returns those that fail.
  ///
  /// - Parameter folder: with a final slash; default: Tests/EndToEndTests/Programs.
  public static func failing(scenarios files: [String], in folder: String? = nil, atOnce: Int = .max) throws -> [String]
  {
    let folder =
      folder ?? URL(fileURLWithPath: #filePath).deletingLastPathComponent().path + "/../EndToEndTests/Programs/"
    let programs = URL(fileURLWithPath: CommandLine.arguments[0]).deletingLastPathComponent().path
    let ended = DispatchSemaphore(value: 0)
    let runs = try files.enumerated().map { index, file in
      if index >= atOnce { ended.wait() }
      return try Process.run(
        URL(fileURLWithPath: "/usr/bin/env"),
        arguments: ["AETHER_PROGRAMS=" + programs, interpreter, "-B", folder + file]
      ) { _ in ended.signal() }
    }
    for run in runs { run.waitUntilExit() }
    return zip(files, runs).filter { $1.terminationStatus != 0 }.map(\.0)
  }
}
