import Arguments
import CommonSchema
import Glibc
import JSON
import Model
import System
import YAML

/// `aether edit`
enum EditCommand {
  static let command = Command(
    "edit", "Change a resource in your text editor",
    discussion: """
      It opens the resource as YAML in $VISUAL, $EDITOR or vi, and applies it when you save and quit. If the daemon
      rejects the change, the editor opens again with the error. The next apply of the resource's file undoes the edit.
      example:
        aether edit shop
      """,
    options: [.json],
    operands: ResourceTarget.operands(.one, .optional)
  ) { arguments in
    let client = try APIClient(arguments)
    let target = try await ResourceTarget.one(arguments, client)
    let original = try await client.resource(target.path)
    if let maker = original.metadata.annotations[Metadata.madeBy] {
      throw APIError(.failedPrecondition, "\(target) is managed by \(maker); use aether edit \(maker)")
    }
    var template = Array(
      ((getenv("TMPDIR").map { String(cString: $0) }?.nonEmpty ?? "/tmp") + "/aether-XXXXXX").utf8CString)
    guard
      let folder = mkdtemp(&template).map({ _ in
        String(decoding: template.dropLast().map(UInt8.init(bitPattern:)), as: UTF8.self)
      })
    else {
      throw APIError(
        .internal, "cannot create a temporary directory: \(String(cString: strerror(errno))); check TMPDIR")
    }
    let edit = Edit(
      target: target, original: original, file: "\(folder)/\(ResourceName.leaf(target.name)).yaml", client: client)
    let result: JSON?
    do { result = try await edit.run() } catch {
      Output.error("your changes are in \(edit.file)")
      throw error
    }
    try Files.removeTree(folder)
    try Output.write(result ?? original.json, arguments, or: "\(target) \(result == nil ? "unchanged" : "edited")\n")
    return 0
  }
}

private struct Edit {
  private static let errorPrefix = "# error: "
  private static let conflictsMax = 10

  let target: ResourceTarget
  let original: V1.Resource
  let file: String
  let client: APIClient

  /// - Returns: the changed resource; `nil`: the user changed nothing.
  func run() async throws -> JSON? {
    var text = YAML.text(Self.declared(original))
    var refusal: APIError?
    while true {
      let heading = refusal.map { Self.errorPrefix + Readable.whole($0.message) + "\n" } ?? ""
      let edited = try open(heading + text)
      if let refusal, edited == text { throw refusal }
      text = edited
      do {
        guard let document = try YAML.parse(text).first(where: { !$0.value.isNull })?.value else { return nil }
        guard try YAML.parse(text).count == 1 else { throw APIError(.invalid, "the file has more than one document") }
        return document == Self.declared(original) ? nil : try await save(document)
      } catch let error as YAMLError {
        refusal = APIError(.invalid, "\(error)")
      } catch let error as APIError where error.code == .invalid {
        refusal = error
      }
    }
  }

  /// - Returns: the text after editing, without the error.
  private func open(_ text: String) throws -> String {
    try Files.replace(file, with: Array(text.utf8), mode: 0o600)
    let editor =
      ["VISUAL", "EDITOR"].compactMap { (name: String) in getenv(name).map { String(cString: $0) }?.nonEmpty }.first
      ?? "vi"
    // The variable may have options, as in `code --wait`.
    let status = try runProgram(["/bin/sh", "-c", editor + " \"$1\"", "sh", file])
    guard status == 0 else {
      throw APIError(
        .internal, "\(editor) exited with status \(status), so nothing was changed; EDITOR selects another editor")
    }
    guard let edited = String(validating: try Files.read(file, limit: 16 << 20), as: UTF8.self) else {
      throw APIError(.invalid, "the edited file is not valid UTF-8")
    }
    return edited.hasPrefix(Self.errorPrefix) ? String(edited.drop { !$0.isNewline }.dropFirst()) : edited
  }

  /// A new status is no conflict, though it changes the revision.
  private func save(_ document: JSON) async throws -> JSON {
    var conflicts = 0
    while true {
      let now = try await client.resource(target.path)
      guard now.metadata.uid == original.metadata.uid, Self.declared(now) == Self.declared(original) else {
        throw APIError(.conflict, "\(target) was changed while you edited it; edit it again")
      }
      do {
        return try await client.call(
          "PUT", target.path, body: document, headers: ["if-match": "\"\(now.metadata.revision)\""])
      } catch let error as APIError where error.code == .conflict && conflicts < Self.conflictsMax {
        conflicts += 1
      }
    }
  }

  /// Without what only the daemon sets.
  private static func declared(_ resource: V1.Resource) -> JSON {
    var resource = resource.without(.status)
    resource.metadata = resource.metadata.only(.name, .labels, .annotations, .approval, .placement)
    return resource.json
  }
}
