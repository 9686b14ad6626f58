import JSON
import Node

/// Translates CDI hooks instead of running them. A hook would run as the node's root on the files of an image, which
/// has let containers escape (CVE-2024-0132, CVE-2025-23266). The supervisor does the work of NVIDIA's hooks inside the
/// cell.
extension DriverFiles {
  /// The hooks that a cell does not need: its directories in /dev have mode 755, and it can open neither a device that
  /// it was not given nor one that it creates itself.
  private static let ignoredHooks: Set = ["chmod", "disable-device-node-modification", "update-application-profile"]
  private static let directoriesMax = 60

  /// Adds the links and linker settings that a hook would create. It throws for an unsupported hook.
  mutating func add(hook: JSON) throws(CDIError) {
    let program = hook["path"].text
    var arguments = hook["args"].words.dropFirst()
    if arguments.first == "hook" { arguments.removeFirst() }
    let command = arguments.popFirst() ?? ""
    let unsupported = CDIError(
      "the hook \(program) \(command) is not supported; accepted: those of nvidia-cdi-hook for links and libraries")
    guard ["/nvidia-cdi-hook", "/nvidia-ctk"].contains(where: program.hasSuffix) else { throw unsupported }
    let options = Self.options(arguments)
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
    default: if !Self.ignoredHooks.contains(command) { throw unsupported }
    }
  }

  /// Returns the values of options written as `--NAME VALUE` or `--NAME=VALUE`, by `--NAME`.
  private static func options(_ arguments: ArraySlice<String>) -> [String: [String]] {
    var arguments = arguments
    var options: [String: [String]] = [:]
    while let argument = arguments.popFirst() {
      let parts = argument.split(separator: "=", maxSplits: 1).map(String.init)
      if parts.count == 2 {
        options[parts[0], default: []].append(parts[1])
      } else if let value = arguments.first, !value.hasPrefix("--") {
        options[argument, default: []].append(arguments.removeFirst())
      }
    }
    return options
  }
}
