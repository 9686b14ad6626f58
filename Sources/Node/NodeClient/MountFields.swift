import Arguments
import ContainersSchema
import DockerSyntax
import JSON
import Model

/// Parses `--mount`, whose value is a line of CSV with a `NAME=VALUE` in each field.
extension ParsedArguments {
  private static let fieldAliases = ["src": "source", "dst": "target", "destination": "target", "ro": "readonly"]
  private static let fieldsByType = [
    "bind": ["source", "target", "readonly", "bind-propagation", "consistency"],
    "volume": ["source", "target", "readonly", "volume-subpath", "volume-nocopy"],
    "tmpfs": ["target", "tmpfs-size", "tmpfs-mode"],
  ]

  func mount(fields text: String, isAdministrator: Bool) throws -> V1.Cell.Spec.Mount {
    func invalid(_ accepted: String) -> UsageError { refusal("mount", text, accepted) }
    guard let line = Self.csvFields(text) else { throw invalid("quotes in pairs") }
    var fields: [String: String] = [:]
    for (name, value) in line.map(DockerOptions.pair) {
      let key = Self.fieldAliases[name.lowercased()] ?? name.lowercased()
      guard value != nil || ["readonly", "volume-nocopy"].contains(key) else {
        throw invalid("NAME=VALUE,... such as type=bind,source=./data,target=/data")
      }
      fields[key] = value ?? "true"
    }
    func flag(_ name: String) throws(UsageError) -> Bool {
      let values = ["true": true, "1": true, "false": false, "0": false]
      guard let value = values[fields[name]?.lowercased() ?? "false"] else { throw invalid("\(name)=true or false") }
      return value
    }
    let type = fields.removeValue(forKey: "type") ?? "volume"
    guard let allowedFields = Self.fieldsByType[type] else { throw invalid("type=bind, volume or tmpfs") }
    guard fields.keys.allSatisfy(allowedFields.contains) else {
      throw invalid("for type=\(type), the fields \(allowedFields.joined(separator: ", "))")
    }
    guard let target = fields["target"], target.hasPrefix("/") else { throw invalid("a target that begins with /") }
    let source = fields["source"] ?? ""
    let isReadOnly = try flag("readonly")
    switch type {
    case "tmpfs":
      guard let mode = Int64(fields["tmpfs-mode"] ?? "1777", radix: 8), (0...0o7777).contains(mode) else {
        throw invalid("an octal tmpfs-mode, such as 1770")
      }
      let size = try RunOptions.size(fields["tmpfs-size"] ?? RunOptions.tmpfsSize, option: "mount", self)
      return .init(target: Self.mountPoint(target), permissions: DockerSyntax.Tmpfs.permissions(mode), tmpfs: size)
    case "bind":
      let propagation = fields["bind-propagation"] ?? "private"
      guard V1.Cell.Spec.Mount.propagationWords.contains(propagation) else {
        throw invalid("bind-propagation=" + V1.Cell.Spec.Mount.propagationWords.joined(separator: ", "))
      }
      guard var mount = Self.bind(source, to: target, isReadOnly: isReadOnly, isAdministrator: isAdministrator) else {
        throw invalid("a source that exists")
      }
      mount.setPropagation(word: propagation)
      return mount
    default:
      guard ResourceName.isValid(source) else { throw invalid("the name of a volume as source, with a-z, 0-9 and -") }
      return .init(
        target: Self.mountPoint(target), mode: isReadOnly ? .readOnly : .readWrite, volume: source,
        subPath: fields["volume-subpath"], copy: try flag("volume-nocopy") ? false : nil)
    }
  }

  /// Splits a line of CSV into its fields. A field in double quotes may contain commas. Returns `nil` if a quote is not
  /// closed.
  static func csvFields(_ text: String) -> [String]? {
    var fields = [""]
    var isQuoted = false
    var previous: Character?
    for character in text {
      if character == "\"" {
        if !isQuoted, previous == "\"" { fields[fields.count - 1].append(character) }
        isQuoted.toggle()
      } else if character == ",", !isQuoted {
        fields.append("")
      } else {
        fields[fields.count - 1].append(character)
      }
      previous = character
    }
    return isQuoted ? nil : fields
  }
}
