import JSON
import Linux

/// What an instruction does to the files of an image.
public enum Step: Sendable, Equatable {
  case run(RunStep)
  case copy(CopyStep)
  /// Creates a folder unless it exists.
  case folder(String, owner: String)
}

/// The configuration and the variables of a stage, from one instruction to the next
/// (https://github.com/opencontainers/image-spec/blob/main/config.md).
public struct StageState: Sendable {
  /// Of all that a stage sets; the store takes no larger configuration.
  static let bytesMax = 4 << 20
  static let tooLarge = "the configuration grows beyond 4 MiB"
  private static let defaultPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

  private var image: JSONObject = [:]
  private var config: JSONObject
  private var history: [JSON]
  /// SHA-256 of the layers, the lowest first.
  public private(set) var layers: [String]
  private var environment: [String: String] = [:]
  /// Names of `environment` in the order of their first assignment.
  private var names: [String] = []
  /// `Labels`, `ExposedPorts` and `Volumes`.
  private var maps: [String: [String: JSON]] = [:]
  private var arguments: [String: String] = [:]
  private var hasOwnCommand = false
  private var size = 0

  /// - Parameter base: the configuration of an image; empty for `scratch`.
  public init(base: JSON, architecture: String) {
    for name in ["created", "author", "architecture", "variant", "os"] { image[name] = base[name] }
    if image["architecture"].text.isEmpty { image["architecture"] = .string(architecture) }
    image["os"] = "linux"
    config = base["config"]?.objectValue ?? [:]
    layers = (base["rootfs"]?["diff_ids"]).words
    history = base["history"].items
    // Tools refuse a history that does not have one entry for each layer.
    if history.count(where: { $0["empty_layer"] != true }) != layers.count { history = layers.map { _ in [:] } }
    for variable in config["Env"].words {
      if case (let name, let value?) = variable.divided(at: "=") { set(variable: name, value) }
    }
    if environment["PATH"] == nil { set(variable: "PATH", Self.defaultPath) }
    for map in ["Labels", "ExposedPorts", "Volumes"] {
      for member in config[map]?.objectValue?.members ?? [] { maps[map, default: [:]][member.name] = member.value }
    }
  }

  /// The configuration of the image so far.
  public var document: JSON {
    var (image, config) = (image, config)
    config["Env"] = JSON(names.map { "\($0)=\(environment[$0] ?? "")" })
    for (name, map) in maps { config[name] = .object(JSONObject(uniqueMembers: map.map { .init($0, $1) })) }
    image["config"] = .object(config)
    image["rootfs"] = ["type": "layers", "diff_ids": JSON(layers)]
    image["history"] = .array(history)
    return .object(image)
  }

  /// Begins a stage on top of this state.
  ///
  /// - Returns: the instructions that `ONBUILD` has left for it, with the line of `from`.
  public mutating func begin(_ from: Instruction) throws(ContainerfileError) -> [Instruction] {
    var triggers: [Instruction] = []
    for text in config["OnBuild"].words {
      do throws(ContainerfileError) {
        var reader = try InstructionReader(text)
        guard var trigger = try reader.next() else { continue }
        guard trigger.keyword != .from else { throw ContainerfileError("FROM cannot follow ONBUILD") }
        trigger.line = from.line
        triggers.append(trigger)
      } catch { throw from.error("ONBUILD \(text.quoted): \(error.message)") }
    }
    guard triggers.count <= Containerfile.instructionsMax else { throw from.error("it has too many ONBUILD") }
    (config["OnBuild"], hasOwnCommand) = (nil, false)
    return triggers
  }

  /// Notes in the history that an instruction is done.
  ///
  /// - Parameter time: when the layer was made, in RFC 3339. Only layers change the time of the image, so that a build
  ///   from the cache gives the same digest.
  public mutating func record(_ instruction: Instruction, layer: (digest: String, time: String)?) {
    if let layer {
      layers.append(layer.digest)
      image["created"] = .string(layer.time)
    }
    let entry: JSON = ["created_by": .string(instruction.text)]
    history.append(entry.with(["created": image["created"], "empty_layer": layer == nil ? .bool(true) : nil]))
  }

  public mutating func set(label name: String, _ value: String) { maps["Labels", default: [:]][name] = .string(value) }

  private mutating func set(variable name: String, _ value: String) {
    if environment.updateValue(value, forKey: name) == nil { names.append(name) }
  }

  var variables: [String: String] { arguments.merging(environment) { $1 } }
  var user: String { config["User"].text }
  var directory: String { "/" + parts(ofPath: config["WorkingDir"].text).joined(separator: "/") }
  var shell: [String] { config["Shell"].words.isEmpty ? ["/bin/sh", "-c"] : config["Shell"].words }

  /// A path that may be relative to the working directory.
  func absolute(_ path: String) -> String {
    "/" + parts(ofPath: path.utf8.first == 0x2F ? path : "\(directory)/\(path)").joined(separator: "/")
  }

  // MARK: Instructions

  /// - Returns: what remains to be done with files.
  public mutating func apply(_ instruction: Instruction, _ given: BuildArguments) throws(ContainerfileError) -> Step? {
    try instruction.expanding(variables) { expansion throws(ContainerfileError) in
      switch instruction.keyword {
      case .run: return .run(try RunStep(instruction, self, &expansion))
      case .copy, .add: return .copy(try CopyStep(instruction, self, &expansion))
      case .workdir:
        config["WorkingDir"] = try counted(absolute(try expansion.word(instruction.rest)))
        return .folder(directory, owner: user)
      default:
        try configure(instruction, given, &expansion)
        return nil
      }
    }
  }

  private mutating func configure(
    _ instruction: Instruction, _ given: BuildArguments, _ expansion: inout Expansion
  ) throws(ContainerfileError) {
    switch instruction.keyword {
    case .arg:
      for (name, value) in try instruction.declarations(&expansion) {
        arguments[name] = given.given[name] ?? value ?? given.global[name] ?? arguments[name]
        try count(value ?? "")
      }
    case .env, .label:
      for (name, value) in try instruction.assignments(&expansion) {
        try count(name + value)
        if instruction.keyword == .env { set(variable: name, value) } else { set(label: name, value) }
      }
    case .cmd: (config["Cmd"], hasOwnCommand) = (JSON(instruction.list ?? shell + [instruction.rest]), true)
    case .entrypoint:
      config["Entrypoint"] = JSON(instruction.list ?? shell + [instruction.rest])
      // The base image's arguments were meant for its own entry point.
      if !hasOwnCommand { config["Cmd"] = nil }
    case .shell:
      guard let shell = instruction.list, !shell.isEmpty else {
        throw instruction.error("SHELL takes the JSON form, such as [\"/bin/bash\", \"-c\"]")
      }
      config["Shell"] = JSON(shell)
    case .user:
      guard instruction.words.count == 1 else { throw instruction.error("write USER NAME, or USER NAME:GROUP") }
      config["User"] = try counted(try expansion.word(instruction.rest))
    case .stopsignal: config["StopSignal"] = .string(try Self.signal(try expansion.word(instruction.rest)))
    case .expose: for port in try expansion.fields(instruction.words) { try expose(port) }
    case .volume:
      for word in instruction.list ?? instruction.words {
        let path = try expansion.word(word)
        guard !path.isEmpty else { throw instruction.error("the path of a volume is empty") }
        try count(path)
        maps["Volumes", default: [:]][path] = [:]
      }
    case .healthcheck: config["Healthcheck"] = try Self.healthCheck(instruction)
    case .maintainer: image["author"] = .string(instruction.rest)
    case .onbuild: config["OnBuild"] = JSON(config["OnBuild"].words + [instruction.withDocuments(instruction.rest)])
    case .from, .run, .copy, .add, .workdir: break
    }
  }

  private mutating func count(_ text: String) throws(ContainerfileError) {
    size += text.utf8.count
    guard size <= Self.bytesMax else { throw ContainerfileError(Self.tooLarge) }
  }

  private mutating func counted(_ text: String) throws(ContainerfileError) -> JSON {
    try count(text)
    return .string(text)
  }

  /// Of `8080:80`, which Docker accepts, only the second number counts.
  private mutating func expose(_ text: String) throws(ContainerfileError) {
    let (numbers, written) = text.lowercased().divided(at: "/")
    let (first, last) = String(numbers.split(separator: ":").last ?? "").divided(at: "-")
    let transport = written ?? "tcp"
    guard let low = UInt16(first), let high = UInt16(last ?? first), low <= high,
      ["tcp", "udp", "sctp"].contains(transport)
    else { throw ContainerfileError("\(text.quoted) is not a port; accepted: such as 80, 53/udp, 8000-8010") }
    for port in low...high {
      try count("\(port)/\(transport)")
      maps["ExposedPorts", default: [:]]["\(port)/\(transport)"] = [:]
    }
  }

  private static func signal(_ text: String) throws(ContainerfileError) -> String {
    guard PosixSignal(name: text) != nil else {
      throw ContainerfileError("\(text.quoted) is not a signal; accepted: \(PosixSignal.accepted)")
    }
    return text
  }

  private static func healthCheck(_ instruction: Instruction) throws(ContainerfileError) -> JSON {
    let rest = instruction.rest.scalars
    let (kind, command) = (String(rest.prefix { !$0.isBlank }).uppercased(), String(rest.drop { !$0.isBlank }.trimmed))
    if kind == "NONE", command.isEmpty { return ["Test": ["NONE"]] }
    guard kind == "CMD", !command.isEmpty, Instruction.list(command) != [] else {
      throw instruction.error("write HEALTHCHECK CMD COMMAND, or HEALTHCHECK NONE")
    }
    var check: JSONObject = ["Test": JSON(Instruction.list(command).map { ["CMD"] + $0 } ?? ["CMD-SHELL", command])]
    for option in instruction.options {
      let (text, isCount) = (option.value.filter { $0 != "\"" && $0 != "'" }, option.name == "retries")
      guard let number = isCount ? UInt32(text).map(Int64.init) : nanoseconds(text) else {
        let accepted = isCount ? "a number" : "such as 30s or 1m30s"
        throw instruction.error("--\(option.name) is \(text.quoted); accepted: \(accepted)")
      }
      let name = option.name.split(separator: "-").map { $0.prefix(1).uppercased() + $0.dropFirst() }.joined()
      if number > 0 { check[name] = .integer(number) }
    }
    return .object(check)
  }

  /// A duration as Go writes it.
  private static func nanoseconds(_ text: String) -> Int64? {
    let units: [Substring: Double] = ["ns": 1, "us": 1e3, "µs": 1e3, "ms": 1e6, "s": 1e9, "m": 6e10, "h": 36e11]
    var (rest, sum) = (text == "0" ? "0s" : text[...], 0.0)
    repeat {
      let digits = rest.prefix { !$0.isLetter }
      let unit = rest.dropFirst(digits.count).prefix(while: \.isLetter)
      guard let number = Double(digits), number >= 0, let factor = units[unit] else { return nil }
      sum += number * factor
      rest = rest.dropFirst(digits.count + unit.count)
    } while !rest.isEmpty
    return Int64(exactly: sum.rounded())
  }
}

extension JSON {
  init(_ texts: [String]) { self = .array(texts.map { .string($0) }) }
}
