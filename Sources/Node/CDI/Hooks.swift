import JSON
import Node

/// A hook is a program that would run as the node's root on the files of an image, which has let containers escape
/// (CVE-2024-0132, CVE-2025-23266). So none is run. What NVIDIA's hooks do, the supervisor does inside the cell.
extension DriverFiles {
  /// A cell needs none of these: its directories in /dev have mode 755, and it can open no device that it was not given
  /// or that it makes itself.
  private static let needless: Set = ["chmod", "disable-device-node-modification", "update-application-profile"]
  private static let directoriesMax = 60

  mutating func add(hook: JSON) throws(CDIError) {
    let program = hook["path"].text
    var words = hook["args"].words.dropFirst()
    if words.first == "hook" { words.removeFirst() }
    let command = words.popFirst() ?? ""
    let unknown = CDIError(
      "the hook \(program) \(command) is not supported; accepted: those of nvidia-cdi-hook for links and libraries")
    guard ["/nvidia-cdi-hook", "/nvidia-ctk"].contains(where: program.hasSuffix) else { throw unknown }
    let options = Self.options(words)
    switch command {
    case "create-symlinks":
      for link in options["--link"] ?? [] {
        let parts = link.split(separator: "::")
        guard parts.count == 2, !link.utf8.contains(0) else { throw CDIError("--link \(link) is not TARGET::LINK") }
        links[try ContainerEdits.path(String(parts[1]), "--link")] = String(parts[0])
      }
    case "update-ldcache", "create-soname-symlinks":
      var directories = libraryDirectories ?? []
      for folder in options["--folder"] ?? [] {
        let path = try ContainerEdits.path(folder, "--folder")
        guard !path.contains(":"), directories.count < Self.directoriesMax else {
          throw CDIError("--folder \(path): up to \(Self.directoriesMax) directories without a colon are accepted")
        }
        if !directories.contains(path) { directories.append(path) }
      }
      libraryDirectories = directories
      if let path = options["--ldconfig-path"]?.last { ldconfig = [path + ".real", path] }
    case "enable-cuda-compat":
      cudaDriverVersion = options["--host-driver-version"]?.last.flatMap { UInt32($0.prefix { $0 != "." }) }
    default: if !Self.needless.contains(command) { throw unknown }
    }
  }

  /// The values of `--NAME VALUE` and `--NAME=VALUE`.
  private static func options(_ words: ArraySlice<String>) -> [String: [String]] {
    var words = words
    var options: [String: [String]] = [:]
    while let word = words.popFirst() {
      let parts = word.split(separator: "=", maxSplits: 1).map(String.init)
      if parts.count == 2 {
        options[parts[0], default: []].append(parts[1])
      } else if let value = words.first, !value.hasPrefix("--") {
        options[word, default: []].append(words.removeFirst())
      }
    }
    return options
  }
}
