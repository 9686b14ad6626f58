/// The values that options of `docker run` and fields of Compose files have in common. `nil` stands for invalid text.
public enum DockerSyntax {
  /// `SOURCE[:TARGET][:PERMISSIONS]`, or a CDI name, which may contain colons.
  public static func device(_ text: String) -> (source: String, target: String, permissions: String)? {
    if isDeviceName(text) { return (text, text, "rwm") }
    var parts = text.split(separator: ":").map(String.init)
    let hasPermissions = parts.count > 1 && parts.last?.allSatisfy("rwm".contains) == true
    let permissions = hasPermissions ? parts.removeLast() : "rwm"
    guard (1...2).contains(parts.count) else { return nil }
    return (parts[0], parts[parts.count - 1], permissions)
  }

  /// `NAME=ADDRESS` or `NAME:ADDRESS`. An IPv6 address may be in brackets.
  public static func host(_ text: String) -> (name: String, address: String)? {
    let parts = text.split(separator: text.contains("=") ? "=" : ":", maxSplits: 1)
    guard parts.count == 2 else { return nil }
    return (String(parts[0]), String(parts[1].filter { $0 != "[" && $0 != "]" }))
  }

  /// `TARGET[:OPTION,...]`. What holds for a tmpfs of a cell anyway is `nil`.
  public struct Tmpfs: Sendable {
    public let target: String
    public private(set) var size: String?
    /// In octal.
    public private(set) var permissions: String?
    public private(set) var user: Int64?
    public private(set) var group: Int64?
    public private(set) var noexec: Bool?
    /// Options that are unknown, or have no valid value.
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

    public static func permissions(_ mode: Int64) -> String? {
      mode == 0o1777 ? nil : String(String(0o10000 | mode & 0o7777, radix: 8).dropFirst())
    }
  }

  /// The cgroup weight for a positive number of CPU shares. 1024 shares and a weight of 100 are the defaults.
  public static func cpuWeight(shares: Int64) -> Int64 { max(1, min(shares, 102_400) * 100 / 1024) }

  /// Whether `OS[/ARCHITECTURE[/VARIANT]]` fits a Linux image of that architecture, which may be unknown and empty.
  public static func isPlatform(_ text: String, of architecture: String) -> Bool {
    let parts = text.lowercased().split(separator: "/").map {
      ["x86_64": "amd64", "aarch64": "arm64"][$0] ?? String($0)
    }
    guard parts.count <= 1 || parts[0] == "linux" else { return false }
    return architecture.isEmpty || parts.contains(architecture) || parts == ["linux"]
  }

  // MARK: Security

  /// What user 0 has in an image unless `capabilities` is given.
  private static let defaultCapabilities: Set = [
    "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "NET_BIND_SERVICE", "NET_RAW", "SETFCAP", "SETGID", "SETPCAP",
    "SETUID", "SYS_CHROOT",
  ]

  /// In upper case, and without `CAP_`.
  public static func capabilityNames(_ words: [String]) -> Set<String> {
    Set(words.map { String($0.uppercased().trimmingPrefix("CAP_")) })
  }

  /// The capabilities of a process in an image.
  ///
  /// - Parameter user: `USER[:GROUP]`; empty for root.
  public static func capabilities(adding added: Set<String>, dropping dropped: Set<String>, user: String) -> [String] {
    // Other users would really get what is listed, while in Docker they get nothing of the default set.
    let keepsDefault = ["", "0", "root"].contains(user.prefix { $0 != ":" }) && !dropped.contains("ALL")
    return (keepsDefault ? defaultCapabilities : []).subtracting(dropped).union(added).subtracting(["ALL"]).sorted()
  }

  /// What `sudo` gives a process in an image beyond its `capabilities`: the rest of those that root would have.
  public static func setuidCapabilities(adding added: Set<String>, dropping dropped: Set<String>, user: String)
    -> [String]
  {
    let own = capabilities(adding: added, dropping: dropped, user: user)
    return capabilities(adding: added, dropping: dropped, user: "").filter { !own.contains($0) }
  }

  public enum SecurityOption: Sendable {
    case unconfinedSeccomp
    case noNewPrivileges
    /// It asks for what holds anyway.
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
