import JSON

/// The system that an image is for, in the words of Go (https://github.com/containerd/platforms).
public struct BuildPlatform: Sendable, Hashable, CustomStringConvertible {
  public static let accepted = "OS/ARCHITECTURE[/VARIANT], such as linux/amd64, linux/arm64 or linux/arm/v7"
  private static let systems = ["linux", "darwin", "windows", "freebsd", "netbsd", "openbsd", "wasi", "wasip1"]
  private static let architectures = [
    "amd64", "arm64", "arm", "386", "riscv64", "ppc64", "ppc64le", "s390x", "loong64", "mips", "mipsle", "mips64",
    "mips64le", "wasm",
  ]
  private static let aliases = [
    "x86_64": "amd64", "x86-64": "amd64", "aarch64": "arm64", "i386": "386", "armhf": "arm/v7", "armel": "arm/v6",
    "wasm32": "wasm", "macos": "darwin",
  ]

  public var os = "linux"
  public var architecture: String
  /// Empty for the usual one, except with `arm`.
  public var variant = ""

  public init(architecture: String) { self.architecture = architecture }

  /// - Parameter node: gives what the text leaves out, as in `linux`, `arm64` and `local`.
  public init?(_ text: String, on node: BuildPlatform) {
    self = node
    if text == "local" { return }
    var words = text.lowercased().split(separator: "/", omittingEmptySubsequences: false)
      .flatMap { Self.aliases[String($0)]?.split(separator: "/") ?? [$0] }.map(String.init)[...]
    if let first = words.first, Self.systems.contains(first) { os = words.removeFirst() }
    guard let name = words.popFirst() else { return }
    guard Self.architectures.contains(name), words.count <= 1 else { return nil }
    architecture = name
    variant = name == "arm" ? "v7" : ""
    guard let level = words.first?.trimmingPrefix("v") else { return }
    guard (1...4).contains(level.count), level.allSatisfy("0123456789.".contains) else { return nil }
    variant = ["amd64": "1", "arm64": "8"][name] == level ? "" : "v" + level
  }

  public var description: String { "\(os)/\(architecture)" + (variant.isEmpty ? "" : "/\(variant)") }

  /// Whether they differ at most in their variants.
  public func isSameKind(as other: BuildPlatform) -> Bool { os == other.os && architecture == other.architecture }

  /// The platform of an image, if that cannot stand for this one. What it does not say is taken to fit.
  public func mismatch(ofImage configuration: JSON) -> String? {
    let own = ["os", "architecture", "variant"].map { configuration[$0].text }
    guard !own[1].isEmpty else { return nil }
    let text = own.filter { !$0.isEmpty }.joined(separator: "/")
    guard let other = BuildPlatform(text, on: self), isSameKind(as: other) else { return text }
    // Older processors of this kind lack instructions that the usual variant has.
    return architecture == "arm" && !own[2].isEmpty && other.variant > variant ? text : nil
  }
}
