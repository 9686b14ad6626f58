import Arguments
import ContainersSchema
import Model
import System

/// `--volume` and `--secret`, which cells, machines and agents have in common.
extension ParsedArguments {
  /// `FOLDER:TARGET[:ro]`, or `VOLUME:TARGET[:ro]` with a name without a slash.
  public func mount(volume text: String, isAdministrator: Bool) throws -> V1.Cell.Spec.Mount {
    let parts = text.split(separator: ":", omittingEmptySubsequences: false).map(String.init)
    guard (2...3).contains(parts.count), parts[1].hasPrefix("/"), parts.count == 2 || ["ro", "rw"].contains(parts[2]),
      parts[0].contains("/") || parts[0].hasPrefix(".") || ResourceName.isValid(parts[0])
    else {
      throw refusal(
        "volume", text,
        "FOLDER:TARGET or VOLUME:TARGET, also with :ro, such as ./data:/var/lib/data; a volume's name has a-z, 0-9 and -"
      )
    }
    let target = "/" + parts[1].split(separator: "/").joined(separator: "/")
    let mode: V1.Cell.Spec.Mount.Mode = parts.last == "ro" ? .readOnly : .readWrite
    if !parts[0].contains("/"), !parts[0].hasPrefix(".") { return .init(target: target, mode: mode, volume: parts[0]) }
    // An absolute path may be one of another machine.
    guard parts[0].hasPrefix("/") || Files.exists(parts[0]) else {
      throw refusal("volume", text, "a file or folder that exists")
    }
    return .init(
      source: Files.resolved(parts[0]), target: target, mode: mode, keepOwners: parts.last != "ro" || isAdministrator)
  }

  /// Those of `--secret VARIABLE=NAME:KEY`.
  public func secretVariables() throws(UsageError) -> [(String, V1.Process.Spec.EnvironmentValue)] {
    try all("secret").filter { $0.contains("=") }.map { text throws(UsageError) in
      let parts = text.split { $0 == "=" || $0 == ":" }.map(String.init)
      guard parts.count == 3 else { throw refusal("secret", text, "NAME, or VARIABLE=NAME:KEY") }
      return (parts[0], .init(secret: parts[1], key: parts[2]))
    }
  }

  func refusal(_ option: String, _ text: String, _ accepted: String) -> UsageError {
    UsageError("--\(option) is \"\(text)\"; accepted: \(accepted)", path: path)
  }
}

extension V1.Cell.Spec.Mount {
  /// Mounts a secret at /run/secrets/NAME.
  public init(secretInRun name: String) { self.init(target: "/run/secrets/" + name, secret: name) }
}
