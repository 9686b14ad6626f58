/// The values of `ARG` that do not depend on a stage.
public struct BuildArguments: Sendable {
  private static let proxyNames = Set(
    ["http_proxy", "https_proxy", "ftp_proxy", "no_proxy", "all_proxy"].flatMap { [$0, $0.uppercased()] })

  let given: [String: String]
  /// Where steps run.
  public let node: BuildPlatform
  /// `nil`: none is asked for.
  public let target: BuildPlatform?
  /// Those declared before the first stage, and those that describe the platform.
  private(set) var global: [String: String] = [:]

  public init(_ file: Containerfile, given: [String: String], node: BuildPlatform, target: BuildPlatform? = nil)
    throws(ContainerfileError)
  {
    self.given = given
    self.node = node
    self.target = target
    for (side, platform) in ["BUILD": node, "TARGET": target ?? node] {
      let values = [
        "PLATFORM": platform.description, "OS": platform.os, "ARCH": platform.architecture, "VARIANT": platform.variant,
      ]
      for (name, value) in values { global[side + name] = given[side + name] ?? value }
    }
    var size = 0
    for instruction in file.arguments {
      for (name, value) in try instruction.expanding(global, instruction.declarations) {
        global[name] = given[name] ?? value ?? global[name]
        size += value?.utf8.count ?? 0
      }
      guard size <= StageState.bytesMax else { throw instruction.error(StageState.tooLarge) }
    }
  }

  /// `RUN` gets them without `ARG`. They are in neither the cache's keys nor the image.
  public var proxies: [String: String] { given.filter { Self.proxyNames.contains($0.key) } }

  /// Names of given values that no `ARG` of the file declares.
  public func unused(in file: Containerfile) -> [String] {
    let declarations = (file.arguments + file.stages.flatMap(\.instructions)).filter { $0.keyword == .arg }
    return Set(given.keys).subtracting(declarations.flatMap(\.words).map { $0.divided(at: "=").name })
      .subtracting(Self.proxyNames).sorted()
  }

  /// The image or stage that a stage starts from, and the platform that is asked for.
  public func base(of stage: Containerfile.Stage) throws(ContainerfileError) -> (name: String, platform: BuildPlatform?)
  {
    try stage.from.expanding(global) { expansion throws(ContainerfileError) in
      let text = try expansion.word(stage.from.option("platform") ?? "")
      let platform = BuildPlatform(text, on: node)
      guard text.isEmpty || platform != nil else {
        throw ContainerfileError("--platform is \(text.quoted); accepted: \(BuildPlatform.accepted)")
      }
      let base = try expansion.word(stage.base)
      guard !base.isEmpty else {
        throw ContainerfileError("\(stage.base.quoted) is empty; FROM sees only the ARG before the first FROM")
      }
      return (base, platform ?? target)
    }
  }
}

extension Instruction {
  /// Gives the errors of `read` the line of this instruction.
  func expanding<Value>(
    _ values: [String: String], _ read: (inout Expansion) throws(ContainerfileError) -> Value
  ) throws(ContainerfileError) -> Value {
    var expansion = Expansion(values, escape: escape)
    do throws(ContainerfileError) { return try read(&expansion) } catch { throw self.error(error.message) }
  }

  /// Of `ARG`: names with their defaults.
  func declarations(_ expansion: inout Expansion) throws(ContainerfileError) -> [(name: String, value: String?)] {
    var declared: [(String, String?)] = []
    for word in words {
      let (name, value) = word.divided(at: "=")
      guard !name.isEmpty else { throw error("write ARG NAME, or ARG NAME=DEFAULT") }
      declared.append((name, try value.map { value throws(ContainerfileError) in try expansion.word(value) }))
    }
    return declared
  }

  /// Of `ENV` and `LABEL`: `NAME=VALUE…`, or one name and the rest of the line.
  func assignments(_ expansion: inout Expansion) throws(ContainerfileError) -> [(name: String, value: String)] {
    var written = words.map { $0.divided(at: "=") }
    if let first = written.first, first.value == nil, written.count > 1 {
      written = [(first.name, String(rest.scalars.dropFirst(first.name.unicodeScalars.count).trimmed))]
    }
    var assignments: [(String, String)] = []
    for (word, value) in written {
      let name = try expansion.word(word)
      guard let value, !name.isEmpty else {
        throw error("\(word.quoted) is not NAME=VALUE; a value with spaces needs quotes")
      }
      assignments.append((name, try expansion.word(value)))
    }
    return assignments
  }
}
