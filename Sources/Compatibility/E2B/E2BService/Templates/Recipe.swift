import Images
import JSON
import Model

/// How a template is made, as E2B's SDKs describe it.
struct Recipe: Sendable {
  enum Base: Sendable {
    /// - Parameter credentials: by registry, for the image builder.
    case image(String, credentials: JSON? = nil)
    case template(String)
  }

  struct Copy: Sendable {
    /// The name of the image that holds the upload.
    var files: String
    /// A file or folder in it. An upload has only what a pattern matched, so its folder stands for the pattern.
    var source: String
    var destination: String
    var owner: String?
    /// In octal.
    var mode: String?
  }

  enum Action: Sendable {
    case run(String, user: String?)
    case copy(Copy)
    case environment([(name: String, value: String)])
    case directory(String)
    case user(String)
  }

  struct Step: Sendable {
    var action: Action
    /// For logs and errors.
    var title: String
    /// It and the steps after it are not taken from the cache.
    var isForced = false
  }

  private static let stepsMax = 500
  /// Linux takes arguments of up to 128 KiB.
  private static let commandBytesMax = 120_000

  var base: Base
  var steps: [Step] = []
  var isForced = false
  /// `start` and `ready`, as in `spec.e2bProcess`.
  var commands: JSON = [:]

  init(from image: String, _ steps: [Step]) {
    base = .image(image)
    self.steps = steps
  }

  init(_ reader: inout FieldReader) throws(APIError) {
    let registry = try reader.optionalObject("fromImageRegistry")
    switch (try reader.optionalString("fromImage"), try reader.optionalString("fromTemplate")) {
    case (let name?, nil):
      let reference: ImageReference
      do { reference = try ImageReference(name) } catch {
        throw .invalid("fromImage", "cannot be used: \(error.message)")
      }
      base = .image(
        name, credentials: try registry.map { login throws(APIError) in try Self.credentials(login, reference) })
    case (nil, let name?): base = .template(name)
    default: throw .invalid("fromImage", "must be given, or fromTemplate", accepted: "exactly one of them")
    }
    let items = try reader.array("steps")
    guard items.count <= Self.stepsMax else {
      throw .invalid("steps", "has \(items.count) items", accepted: "up to \(Self.stepsMax)")
    }
    for (index, item) in items.enumerated() { steps.append(try Self.step(item, path: "steps[\(index)]")) }
    isForced = try reader.optionalBool("force") ?? false
    for (field, name) in [("startCmd", "start"), ("readyCmd", "ready")] {
      guard let command = try reader.optionalString(field), !command.isEmpty else { continue }
      commands = commands.with([name: .string(command)])
    }
    try reader.refuseUnknown()
  }

  static func imageName(ofUpload hash: String) throws(APIError) -> String {
    guard (1...128).contains(hash.count), hash.allSatisfy({ $0.isASCII && $0.isHexDigit }) else {
      throw .invalid("filesHash", "is \"\(hash.prefix(80))\"", accepted: "up to 128 hexadecimal digits")
    }
    return TemplateImage.upload.prefix + hash
  }

  private static func credentials(_ login: JSON, _ image: ImageReference) throws(APIError) -> JSON {
    let (user, password) =
      login["type"] == "gcp" ? ("_json_key", login["serviceAccountJson"]) : (login["username"], login["password"])
    guard let user, let password else {
      throw .invalid(
        "fromImageRegistry", "has no user name and password", accepted: "for ECR, AWS and aws ecr get-login-password")
    }
    return .object([String(image.description.prefix { $0 != "/" }): ["username": user, "password": password]])
  }

  private static func step(_ json: JSON, path: String) throws(APIError) -> Step {
    var reader = try FieldReader(json, path: path)
    let (type, words) = (try reader.string("type").uppercased(), try reader.stringArray("args"))
    let (hash, isForced) = (try reader.optionalString("filesHash"), try reader.optionalBool("force") ?? false)
    // The client has acted on it.
    _ = try reader.optionalBool("forceUpload")
    try reader.refuseUnknown()
    func refusal(_ accepted: String) -> APIError {
      .invalid(path + ".args", "is not valid for \(type)", accepted: accepted)
    }
    guard words.allSatisfy({ !$0.utf8.contains(0) && $0.utf8.count <= commandBytesMax }) else {
      throw refusal("texts of up to \(commandBytesMax) bytes, without NUL")
    }
    func word(_ index: Int) -> String? { words.dropFirst(index).first.flatMap { $0.isEmpty ? nil : $0 } }
    func isLine(_ text: String) -> Bool { !text.utf8.contains { $0 < 32 } }
    func isName(_ text: String?) -> Bool {
      (text ?? "").allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "._-:@${}".contains($0)) }
    }
    var title = "\(type) \(words.filter { !$0.isEmpty }.joined(separator: " "))"
    let action: Action
    switch type {
    case "RUN":
      guard let command = word(0), words.count <= 2, isName(word(1)) else { throw refusal("a command, and a user") }
      action = .run(command, user: word(1))
      title = "RUN " + command
    case "COPY", "ADD":
      guard let source = word(0), let destination = word(1), isLine(source + destination), isName(word(2)),
        UInt16(word(3) ?? "0", radix: 8) ?? .max <= 0o7777, !source.split(separator: "/").contains("..")
      else { throw refusal("a relative source, a destination, an owner, and a mode in octal") }
      let fixed = source.split(separator: "/").prefix { !$0.contains(where: "*?[{".contains) }
      let files = try imageName(ofUpload: hash ?? "")
      action = .copy(
        Copy(
          files: files, source: "/" + fixed.joined(separator: "/"), destination: destination, owner: word(2),
          mode: word(3)))
    case "ENV", "ARG":
      let pairs = stride(from: 0, to: words.count - 1, by: 2).map { (name: words[$0], value: words[$0 + 1]) }
      guard !pairs.isEmpty, words.count % 2 == 0, pairs.allSatisfy({ isVariableName($0.name) }) else {
        throw refusal("pairs of a name and a value")
      }
      action = .environment(pairs)
      title = "ENV " + pairs.map(\.name).joined(separator: " ")
    case "WORKDIR":
      guard let path = word(0), words.count == 1, isLine(path) else { throw refusal("a path") }
      action = .directory(path)
    case "USER":
      guard let name = word(0), words.count == 1, isName(name) else { throw refusal("a user") }
      action = .user(name)
    default: throw .invalid(path + ".type", "is \(type.prefix(80))", accepted: "RUN, COPY, ENV, WORKDIR, USER")
    }
    return Step(action: action, title: String(title.prefix(300)), isForced: isForced)
  }

  /// As on E2B, a user whom the image lacks is added.
  ///
  /// - Returns: `nil` for what is not a plain name.
  static func script(addingUser name: String) -> String? {
    guard isVariableName(name), name.first?.isLetter == true, name != "root" else { return nil }
    return "name=\(name)\n" + String(decoding: PackageResources.user_sh, as: UTF8.self)
  }

  static func isVariableName(_ text: String) -> Bool {
    !text.isEmpty && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "_.-".contains($0)) }
  }
}

/// The user and the working directory of the next step.
struct StepPlace: Sendable {
  var user: String
  /// `nil`: the home of the user of each step.
  var directory: String?

  /// - Parameter process: of the template that it is built on.
  init(_ process: JSON) {
    user = process["user"]?.stringValue ?? "user"
    directory = process["directory"]?.stringValue
  }

  /// A path that begins with another variable is taken to be absolute.
  func absolute(_ path: String) -> String {
    let name = user.prefix { $0 != ":" }
    let home = name == "root" || name == "0" ? "/root" : "/home/\(name)"
    let first = path.prefix { $0 != "/" }
    if ["~", "$HOME", "${HOME}"].contains(first) { return home + path[first.endIndex...] }
    return first.isEmpty || first.hasPrefix("$") ? path : "\(directory ?? home)/\(path)"
  }
}

extension String {
  /// As one word of a Containerfile or a shell, in which variables are replaced and nothing else is special.
  func quotedWithVariables(forShell: Bool = false) -> String {
    let escaped = replacing("\\", with: "\\\\").replacing("\\\\$", with: "\\$").replacing("\"", with: "\\\"")
    return "\"" + (forShell ? escaped.replacing("`", with: "\\`").replacing("$(", with: "\\$(") : escaped) + "\""
  }

  /// As one word of a Containerfile or a shell.
  var quotedLiterally: String { "'" + replacing("'", with: #"'\''"#) + "'" }
}
