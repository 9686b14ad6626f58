import Foundation

/// The folder of `Package.swift` as the compiler saw it. With the compiler cache, that path exists only during the build.
private let checkoutAtBuildTime = URL(fileURLWithPath: #filePath + "/../../../..").standardized

/// The folder of `Package.swift`.
public let checkout: URL = {
  let program = URL(fileURLWithPath: "/proc/self/exe").resolvingSymlinksInPath()
  let foldersAboveProgram = sequence(first: program) { $0.path == "/" ? nil : $0.deletingLastPathComponent() }
  for folder in [checkoutAtBuildTime] + foldersAboveProgram {
    if FileManager.default.fileExists(atPath: folder.path + "/Package.swift") { return folder }
  }
  fatalError("the tests cannot find their files: no folder above \(program.path) has a Package.swift")
}()

/// Returns the folder of the source file that calls this. Use it instead of `#filePath`, which may not exist at run time.
public func sourceFolder(of file: String = #filePath) -> URL {
  let relativePath = file.dropFirst(checkoutAtBuildTime.path.count)
  return URL(fileURLWithPath: checkout.path + relativePath).deletingLastPathComponent()
}
