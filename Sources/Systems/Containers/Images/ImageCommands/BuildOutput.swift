import Arguments
import Model

/// The `--output` option of a build. It is either an output format, as for other commands, or a destination in Docker's
/// syntax.
struct BuildOutput {
  static let option = Option.value(
    "output", "o", "OUTPUT",
    "text or json; DIRECTORY or type=tar,dest=FILE to save the image's files; type=oci,dest=FILE to save the image",
    default: "text", completion: .directories)

  /// Where to save the result, if anywhere.
  private(set) var export: ImageExport?
  /// An additional tag for the image.
  private(set) var name: String?

  init(_ arguments: ParsedArguments) throws(UsageError) {
    func refusal(_ message: String) -> UsageError { UsageError("--output \(message)", path: arguments.path) }
    let text = arguments.value("output") ?? "text"
    if ["text", "table", "json"].contains(text) { return }
    // These are formats of other commands, and must not be mistaken for directories.
    guard !["", "yaml", "wide", "name"].contains(text) else {
      throw refusal("is \"\(text)\"; accepted: text, json, a directory such as ./out, or type=TYPE,dest=PATH")
    }
    var fields: [String: String]
    if text.contains("=") {
      fields = ImageCommands.fields(text)
    } else {
      fields = ["type": text == "-" ? "tar" : "local", "dest": text]
    }
    let type = fields.removeValue(forKey: "type") ?? ""
    let destination = fields.removeValue(forKey: "dest")?.nonEmpty
    name = fields.removeValue(forKey: "name")
    let pushes = fields.removeValue(forKey: "push") ?? "false"
    guard type != "registry", pushes == "false" else {
      throw refusal("does not push; run aether image push afterwards")
    }
    if let field = fields.keys.min() { throw refusal("has no field \"\(field)\"; accepted: type, dest, name") }
    switch (type, destination) {
    case ("image", nil), ("docker", nil): break
    case ("oci", _), ("docker", _): export = try ImageExport(.image, to: destination ?? "-", arguments)
    case ("tar", _): export = try ImageExport(.files, to: destination ?? "-", arguments)
    case ("local", let folder?) where folder != "-": export = try ImageExport(.folder, to: folder, arguments)
    default:
      throw refusal("accepts type=local,dest=DIRECTORY; type=tar, oci or docker with dest=FILE; or type=image")
    }
  }
}
