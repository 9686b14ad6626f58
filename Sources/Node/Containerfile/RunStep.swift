import JSON

/// `RUN`, with all that its result depends on besides files.
public struct RunStep: Sendable, Equatable {
  public enum Network: String, Sendable, CaseIterable { case standard = "default", none, host }

  public struct Mount: Sendable, Equatable {
    public enum Kind: String, Sendable { case bind, cache, tmpfs, secret }

    public var kind: Kind
    /// Absolute; `nil`: a secret that is only a variable.
    public var target: String?
    /// `bind`: the stage or image; `nil`: the context.
    public var from: String?
    /// `bind`: a path there. `cache`, `secret`: the id.
    public var source = ""
    public var isWritable = false
    /// `cache`: one step at a time.
    public var isLocked = false
    /// `secret`: the step fails without it.
    public var isRequired = false
    /// `secret`: the variable that gets it.
    public var variable: String?
    public var user: UInt32 = 0
    public var group: UInt32 = 0
    public var mode: UInt32 = 0
    /// `tmpfs`
    public var bytes: UInt64?
    /// Its fields, expanded.
    fileprivate var text = ""
  }

  /// Where a here-document that starts with `#!` is run.
  public static let scriptPath = "/dev/pipes/script"

  public var command: [String]
  /// The contents of ``scriptPath``.
  public var script: String?
  public var environment: [String: String]
  /// Empty: root.
  public var user: String
  public var directory: String
  public var mounts: [Mount] = []
  public var network = Network.standard

  /// For the key of the cache.
  public var description: JSON {
    [
      "run": JSON(command), "script": .string(script ?? ""), "user": .string(user), "directory": .string(directory),
      "environment": JSON(environment.map { "\($0)=\($1)" }.sorted()), "mounts": JSON(mounts.map(\.text)),
      "network": .string(network.rawValue),
    ]
  }

  init(_ instruction: Instruction, _ stage: StageState, _ expansion: inout Expansion) throws(ContainerfileError) {
    (environment, user, directory) = (stage.variables, stage.user, stage.directory)
    if let document = instruction.documents.first, document.marker == instruction.rest {
      script = document.text.hasPrefix("#!") ? document.text : nil
      command = script == nil ? stage.shell + [document.text] : [Self.scriptPath]
    } else {
      command = instruction.list ?? stage.shell + [instruction.withDocuments(instruction.rest)]
    }
    guard !command.isEmpty else { throw ContainerfileError("RUN needs a command") }
    for option in instruction.options {
      let value = try expansion.word(option.value)
      switch option.name {
      case "mount": mounts.append(try Mount(value, stage))
      case "network":
        guard let chosen = Network(rawValue: value) else {
          throw ContainerfileError("--network is \(value.quoted); accepted: default, none, host")
        }
        network = chosen
      default:
        guard value == "sandbox" else {
          throw ContainerfileError("--security is \(value.quoted), but steps always run in a cell; accepted: sandbox")
        }
      }
    }
  }
}

extension RunStep.Mount {
  private static let aliases = [
    "dst": "target", "destination": "target", "src": "source", "readonly": "ro", "readwrite": "rw",
  ]

  fileprivate init(_ text: String, _ stage: StageState) throws(ContainerfileError) {
    var fields: [String: String] = [:]
    for field in text.scalars.split(separator: ",") {
      let (name, value) = String(field).divided(at: "=")
      fields[Self.aliases[name.lowercased()] ?? name.lowercased()] = value ?? "true"
    }
    let type = fields.removeValue(forKey: "type") ?? "bind"
    guard let kind = Kind(rawValue: type.lowercased()) else {
      let hint = type == "ssh" ? "; pass a key with --secret and type=secret" : ""
      throw ContainerfileError("--mount has the type \(type.quoted); accepted: bind, cache, tmpfs, secret\(hint)")
    }
    self.init(kind: kind, target: fields["target"].map(stage.absolute), text: text)
    let accepted: [String] =
      switch kind {
      // Buildah's z and Z are about labels of SELinux, which cells do not have.
      case .bind: ["target", "source", "from", "ro", "rw", "z"]
      case .cache: ["target", "id", "sharing", "ro", "rw", "mode", "uid", "gid", "z"]
      case .tmpfs: ["target", "size"]
      case .secret: ["target", "id", "source", "env", "required", "mode", "uid", "gid"]
      }
    if let name = fields.keys.sorted().first(where: { !accepted.contains($0) }) {
      throw ContainerfileError(
        "--mount=type=\(kind) has no field \(name.quoted); accepted: \(accepted.joined(separator: ", "))")
    }
    try read(fields)
    guard target != "/", target != nil || variable != nil else {
      throw ContainerfileError("--mount needs a target other than /")
    }
  }

  private mutating func read(_ fields: [String: String]) throws(ContainerfileError) {
    func value<Value>(_ name: String, _ accepted: String, _ read: (String) -> Value?) throws(ContainerfileError)
      -> Value?
    {
      guard let text = fields[name] else { return nil }
      guard let value = read(text.lowercased()) else {
        throw ContainerfileError("\(name) of --mount is \(text.quoted); accepted: \(accepted)")
      }
      return value
    }
    func flag(_ name: String) throws(ContainerfileError) -> Bool? { try value(name, "true, false") { Bool($0) } }
    let (writes, onlyReads) = (try flag("rw"), try flag("ro"))
    isWritable = writes ?? !(onlyReads ?? (kind != .cache))
    isRequired = try flag("required") ?? false
    isLocked =
      try value("sharing", "shared, locked, private") { ["shared": false, "locked": true, "private": true][$0] }
      ?? false
    func id(_ name: String) throws(ContainerfileError) -> UInt32 {
      try value(name, "0 to 4294967294") { UInt32($0).flatMap { $0 == .max ? nil : $0 } } ?? 0
    }
    user = try id("uid")
    group = try id("gid")
    mode = try value("mode", "octal, such as 0755", ModeChange.octal) ?? (kind == .secret ? 0o400 : 0o755)
    bytes = try value("size", "such as 64m", Self.size)
    (from, variable) = (fields["from"], fields["env"])
    source = fields["id"] ?? fields["source"] ?? (kind == .cache ? target : nil) ?? ""
    guard kind == .secret else { return }
    if source.isEmpty { source = parts(ofPath: target ?? "").last ?? variable ?? "" }
    guard !source.isEmpty else { throw ContainerfileError("--mount=type=secret needs an id") }
    if target == nil, variable == nil { target = "/run/secrets/" + parts(ofPath: source).joined(separator: "/") }
  }

  private static func size(_ text: String) -> UInt64? {
    let digits = text.prefix(while: \.isNumber)
    let unit = text.dropFirst(digits.count).filter { $0 != "i" && $0 != "b" }
    guard let number = UInt64(digits), (1..<1 << 34).contains(number),
      let shift = ["": 0, "k": 10, "m": 20, "g": 30][unit]
    else { return nil }
    return number << shift
  }
}
