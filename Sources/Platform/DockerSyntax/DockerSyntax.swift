/// Parses the values that options of `docker run` and fields of Compose files share. A parser returns `nil` for invalid
/// text.
public enum DockerSyntax {
  /// Parses `SOURCE[:TARGET][:PERMISSIONS]`, or a CDI name, which may contain colons.
  public static func device(_ text: String) -> (source: String, target: String, permissions: String)? {
    if isDeviceName(text) { return (text, text, "rwm") }
    var parts = text.split(separator: ":").map(String.init)
    let hasPermissions = parts.count > 1 && parts.last?.allSatisfy("rwm".contains) == true
    let permissions = hasPermissions ? parts.removeLast() : "rwm"
    guard (1...2).contains(parts.count) else { return nil }
    return (parts[0], parts[parts.count - 1], permissions)
  }

  /// Parses `NAME=ADDRESS` or `NAME:ADDRESS`. An IPv6 address may be in brackets.
  public static func host(_ text: String) -> (name: String, address: String)? {
    let parts = text.split(separator: text.contains("=") ? "=" : ":", maxSplits: 1)
    guard parts.count == 2 else { return nil }
    return (String(parts[0]), String(parts[1].filter { $0 != "[" && $0 != "]" }))
  }

  /// A tmpfs mount in the form `TARGET[:OPTION,...]`. A property is `nil` where the default of a cell's tmpfs applies.
  public struct Tmpfs: Sendable {
    public let target: String
    public private(set) var size: String?
    /// The mode in octal digits.
    public private(set) var permissions: String?
    public private(set) var user: Int64?
    public private(set) var group: Int64?
    public private(set) var noexec: Bool?
    /// The options that are unknown or have no valid value.
    public private(set) var others: [String] = []

    public init(_ text: String) {
      let parts = text.split(separator: ":", maxSplits: 1)
      target = String(parts.first ?? "")
      for option in parts.dropFirst().flatMap({ $0.split(separator: ",") }) {
        let name = option.prefix { $0 != "=" }
        let value = option.dropFirst(name.count + 1)
        switch (name, UInt32(value), UInt32(value, radix: 8)) {
        case ("size", _, _): size = String(value)
        case ("mode", _, let mode?) where mode <= 0o7777: permissions = Self.permissions(Int64(mode))
        case ("uid", let id?, _): user = Int64(id)
        case ("gid", let id?, _): group = Int64(id)
        case ("noexec", _, _): noexec = true
        case ("exec", _, _): noexec = nil
        case ("rw", _, _), ("nosuid", _, _), ("nodev", _, _): break
        default: others.append(String(option))
        }
      }
    }

    /// Returns a mode as four octal digits, or `nil` for the default mode 1777.
    public static func permissions(_ mode: Int64) -> String? {
      mode == 0o1777 ? nil : String(String(0o10000 | mode & 0o7777, radix: 8).dropFirst())
    }
  }

  /// Returns the cgroup weight for a positive number of CPU shares. The defaults, 1024 shares and a weight of 100,
  /// correspond.
  public static func cpuWeight(shares: Int64) -> Int64 { max(1, min(shares, 102_400) * 100 / 1024) }

  /// Whether `OS[/ARCHITECTURE[/VARIANT]]` matches a Linux image. `architecture` is empty if the image's is unknown.
  public static func isPlatform(_ text: String, of architecture: String) -> Bool {
    let parts = text.lowercased().split(separator: "/").map {
      ["x86_64": "amd64", "aarch64": "arm64"][$0] ?? String($0)
    }
    guard parts.count <= 1 || parts[0] == "linux" else { return false }
    return architecture.isEmpty || parts.contains(architecture) || parts == ["linux"]
  }

  // MARK: Security

  /// The capabilities that root has in an image unless `capabilities` is given.
  private static let defaultCapabilities: Set = [
    "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "NET_BIND_SERVICE", "NET_RAW", "SETFCAP", "SETGID", "SETPCAP",
    "SETUID", "SYS_CHROOT",
  ]

  /// Returns the names in upper case and without the prefix `CAP_`.
  public static func capabilityNames(_ names: [String]) -> Set<String> {
    Set(names.map { String($0.uppercased().trimmingPrefix("CAP_")) })
  }

  /// Returns the capabilities of a process in an image.
  ///
  /// - Parameter user: The process's `USER[:GROUP]`. An empty string means root.
  public static func capabilities(adding added: Set<String>, dropping dropped: Set<String>, user: String) -> [String] {
    // Only root keeps the default set. Aether would really grant it to other users, whereas Docker gives them none of
    // it.
    let keepsDefault = ["", "0", "root"].contains(user.prefix { $0 != ":" }) && !dropped.contains("ALL")
    return (keepsDefault ? defaultCapabilities : []).subtracting(dropped).union(added).subtracting(["ALL"]).sorted()
  }

  /// Returns the capabilities that `sudo` adds to a process in an image: those that root would have and the process
  /// lacks.
  public static func setuidCapabilities(adding added: Set<String>, dropping dropped: Set<String>, user: String)
    -> [String]
  {
    let granted = capabilities(adding: added, dropping: dropped, user: user)
    return capabilities(adding: added, dropping: dropped, user: "").filter { !granted.contains($0) }
  }

  /// A value of `--security-opt` or of `security_opt` in a Compose file.
  public enum SecurityOption: Sendable {
    case unconfinedSeccomp
    case noNewPrivileges
    /// The option asks for what is already the default.
    case redundant

    public static let accepted = "seccomp=unconfined, no-new-privileges, label=disable, apparmor=unconfined"

    public init?(_ text: String) {
      switch text.split(maxSplits: 1, whereSeparator: { $0 == ":" || $0 == "=" }).map(String.init) {
      case ["seccomp", "unconfined"]: self = .unconfinedSeccomp
      case ["no-new-privileges"], ["no-new-privileges", "true"]: self = .noNewPrivileges
      case ["no-new-privileges", "false"], ["label", "disable"], ["apparmor", "unconfined"]:
        self = .redundant
      default: return nil
      }
    }
  }
}
