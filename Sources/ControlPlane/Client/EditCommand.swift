import Arguments
import CommonSchema
import Glibc
import JSON
import Model
import System
import YAML

/// Implements `aether edit`.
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
    let temporaryFolder = getenv("TMPDIR").map { String(cString: $0) }?.nonEmpty ?? "/tmp"
    var template = Array((temporaryFolder + "/aether-XXXXXX").utf8CString)
    guard
      let folder = mkdtemp(&template).map({ _ in
        String(decoding: template.dropLast().map(UInt8.init(bitPattern:)), as: UTF8.self)
      })
    else {
      throw APIError(
        .internal, "cannot create a temporary directory: \(String(cString: strerror(errno))); check TMPDIR")
    }
    let edit = EditSession(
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

/// One editing session, which reopens the editor until the daemon accepts the change or the user gives up.
private struct EditSession {
  private static let errorPrefix = "# error: "
  private static let conflictsMax = 10

  let target: ResourceTarget
  let original: V1.Resource
  let file: String
  let client: APIClient

  /// Lets the user edit the resource, and stores the result. Returns the stored resource, or `nil` if the user changed
  /// nothing.
  func run() async throws -> JSON? {
    var text = YAML.text(Self.withoutDaemonFields(original))
    var lastError: APIError?
    while true {
      let heading = lastError.map { Self.errorPrefix + Readable.whole($0.message) + "\n" } ?? ""
      let edited = try runEditor(on: heading + text)
      if let lastError, edited == text { throw lastError }
      text = edited
      do {
        guard let document = try YAML.parse(text).first(where: { !$0.value.isNull })?.value else { return nil }
        guard try YAML.parse(text).count == 1 else { throw APIError(.invalid, "the file has more than one document") }
        return document == Self.withoutDaemonFields(original) ? nil : try await save(document)
      } catch let error as YAMLError {
        lastError = APIError(.invalid, "\(error)")
      } catch let error as APIError where error.code == .invalid {
        lastError = error
      }
    }
  }

  /// Opens the text in the editor, and returns the edited text without the error line at its top.
  private func runEditor(on text: String) throws -> String {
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

  /// Stores the edited resource. A change of status alone is not a conflict, although it changes the revision.
  private func save(_ document: JSON) async throws -> JSON {
    var conflicts = 0
    while true {
      let current = try await client.resource(target.path)
      guard current.metadata.uid == original.metadata.uid,
        Self.withoutDaemonFields(current) == Self.withoutDaemonFields(original)
      else {
        throw APIError(.conflict, "\(target) was changed while you edited it; edit it again")
      }
      do {
        return try await client.call(
          "PUT", target.path, body: document, headers: ["if-match": "\"\(current.metadata.revision)\""])
      } catch let error as APIError where error.code == .conflict && conflicts < Self.conflictsMax {
        conflicts += 1
      }
    }
  }

  /// Returns the resource without the fields that only the daemon sets.
  private static func withoutDaemonFields(_ resource: V1.Resource) -> JSON {
    var resource = resource.without(.status)
    resource.metadata = resource.metadata.only(.name, .labels, .annotations, .approval, .placement)
    return resource.json
  }
}
