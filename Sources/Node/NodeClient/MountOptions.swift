import Arguments
import ContainersSchema
import Model
import System

/// Parses `--volume` and `--secret`, which cells, machines and agents have in common.
extension ParsedArguments {
  /// Parses the value of `--volume`: `FOLDER:TARGET[:ro]`, or `VOLUME:TARGET[:ro]` with a name that has no slash.
  public func mount(volume text: String, isAdministrator: Bool) throws -> V1.Cell.Spec.Mount {
    let parts = text.split(separator: ":", omittingEmptySubsequences: false).map(String.init)
    var options = parts.dropFirst(2).flatMap { $0.split(separator: ",", omittingEmptySubsequences: false) }
    let propagations = options.map(String.init).filter(V1.Cell.Spec.Mount.propagationWords.contains)
    guard propagations.count <= 1 else { throw refusal("volume", text, "one propagation, such as rslave") }
    options.removeAll { propagations.contains(String($0)) }
    // The options for SELinux labels and for Docker Desktop's caches are accepted, but have no effect on cells.
    let acceptedOptions: Set<Substring> = [
      "ro", "rw", "nocopy", "z", "Z", "cached", "delegated", "consistent",
    ]
    guard (2...3).contains(parts.count), parts[1].hasPrefix("/"), acceptedOptions.isSuperset(of: options),
      parts[0].contains("/") || parts[0].hasPrefix(".") || ResourceName.isValid(parts[0])
    else {
      throw refusal(
        "volume", text,
        "FOLDER:TARGET or VOLUME:TARGET, also with :ro, such as ./data:/var/lib/data; a volume's name has a-z, 0-9 and -"
      )
    }
    let isReadOnly = options.contains("ro")
    if !parts[0].contains("/"), !parts[0].hasPrefix(".") {
      guard propagations.allSatisfy({ $0.hasSuffix("private") }) else {
        throw refusal("volume", text, "a propagation only for a folder of the node, not for a volume")
      }
      return .init(
        target: Self.mountPoint(parts[1]), mode: isReadOnly ? .readOnly : .readWrite, volume: parts[0],
        copy: options.contains("nocopy") ? false : nil)
    }
    guard var mount = Self.bind(parts[0], to: parts[1], isReadOnly: isReadOnly, isAdministrator: isAdministrator) else {
      throw refusal("volume", text, "a file or folder that exists")
    }
    mount.setPropagation(word: propagations.first ?? "private")
    return mount
  }

  /// Returns a bind mount, or `nil` if the source is a relative path that does not exist.
  static func bind(_ source: String, to target: String, isReadOnly: Bool, isAdministrator: Bool) -> V1.Cell.Spec.Mount?
  {
    // An absolute path is not checked, since it may be on another host.
    guard source.hasPrefix("/") || Files.exists(source) else { return nil }
    return .init(
      source: absolutePath(source), target: mountPoint(target), mode: isReadOnly ? .readOnly : .readWrite,
      keepOwners: !isReadOnly || isAdministrator)
  }

  /// Returns the absolute form of a path. Symbolic links stay in it, so that a restart follows them again; only those
  /// before a `..` are resolved.
  private static func absolutePath(_ path: String) -> String {
    let parts = path.split(separator: "/").filter { $0 != "." }
    let end = parts.lastIndex(of: "..").map { $0 + 1 } ?? 0
    let start = Files.resolved((path.hasPrefix("/") ? "/" : "./") + parts[..<end].joined(separator: "/"))
    return "/" + (start.split(separator: "/") + parts[end...]).joined(separator: "/")
  }

  /// Returns the path without doubled and trailing slashes.
  static func mountPoint(_ path: String) -> String { "/" + path.split(separator: "/").joined(separator: "/") }

  /// Returns the environment variables from the options `--secret VARIABLE=NAME:KEY`.
  public func secretVariables() throws(UsageError) -> [(String, V1.Process.Spec.EnvironmentValue)] {
    try all("secret").filter { $0.contains("=") }.map { text throws(UsageError) in
      let parts = text.split { $0 == "=" || $0 == ":" }.map(String.init)
      guard parts.count == 3 else { throw refusal("secret", text, "NAME, or VARIABLE=NAME:KEY") }
      return (parts[0], .init(secret: parts[1], key: parts[2]))
    }
  }

  /// Returns the error for an invalid value of an option.
  func refusal(_ option: String, _ text: String, _ accepted: String) -> UsageError {
    UsageError("--\(option) is \"\(text)\"; accepted: \(accepted)", path: path)
  }
}

extension V1.Cell.Spec.Mount {
  /// Mounts a secret at /run/secrets/NAME.
  public init(secretInRun name: String) { self.init(target: "/run/secrets/" + name, secret: name) }
}
