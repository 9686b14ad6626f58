import JSON

/// The operating system and processor that an image is built for, with Go's names for them
/// (https://github.com/containerd/platforms).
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
  /// The variant of the architecture. It is empty for the default variant, except on `arm`.
  public var variant = ""

  public init(architecture: String) { self.architecture = architecture }

  /// Parses a platform. Returns `nil` if it is not valid.
  ///
  /// - Parameter node: Supplies the parts that the text leaves out, as in `linux`, `arm64` and `local`.
  public init?(_ text: String, on node: BuildPlatform) {
    self = node
    if text == "local" { return }
    var parts = text.lowercased().split(separator: "/", omittingEmptySubsequences: false)
      .flatMap { Self.aliases[String($0)]?.split(separator: "/") ?? [$0] }.map(String.init)[...]
    if let first = parts.first, Self.systems.contains(first) { os = parts.removeFirst() }
    guard let name = parts.popFirst() else { return }
    guard Self.architectures.contains(name), parts.count <= 1 else { return nil }
    architecture = name
    variant = name == "arm" ? "v7" : ""
    guard let level = parts.first?.trimmingPrefix("v") else { return }
    guard (1...4).contains(level.count), level.allSatisfy("0123456789.".contains) else { return nil }
    variant = ["amd64": "1", "arm64": "8"][name] == level ? "" : "v" + level
  }

  public var description: String { "\(os)/\(architecture)" + (variant.isEmpty ? "" : "/\(variant)") }

  /// Returns whether the two platforms differ at most in their variants.
  public func hasSameOSAndArchitecture(as other: BuildPlatform) -> Bool {
    os == other.os && architecture == other.architecture
  }

  /// Returns the platform of an image if it cannot run on this one, and `nil` otherwise. Parts that the image does not
  /// state are assumed to match.
  public func mismatch(ofImage configuration: JSON) -> String? {
    let imageOS = configuration["os"].text
    let imageArchitecture = configuration["architecture"].text
    let imageVariant = configuration["variant"].text
    guard !imageArchitecture.isEmpty else { return nil }
    let text = [imageOS, imageArchitecture, imageVariant].filter { !$0.isEmpty }.joined(separator: "/")
    guard let other = BuildPlatform(text, on: self), hasSameOSAndArchitecture(as: other) else { return text }
    // Older 32-bit ARM processors lack instructions that newer variants use.
    return architecture == "arm" && !imageVariant.isEmpty && other.variant > variant ? text : nil
  }
}
