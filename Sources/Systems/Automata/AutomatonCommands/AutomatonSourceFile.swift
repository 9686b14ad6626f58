import Client
import Automata
import AutomatonFiles
import Bytes
import JSON
import Model

/// An automaton file as it is sent to the daemon, which does not read files itself.
struct AutomatonSourceFile: Sendable {
  /// Path on the client.
  var path: String
  /// File name for problems that the node reports.
  var name: String
  /// The value of `spec.source`.
  var json: JSON
}

extension AutomatonSourceFile {
  /// Text is sent unchanged, so that the node can report problems with their lines. Binary formats, and documents whose
  /// scripts are in a folder, are sent as an artifact.
  init(_ bytes: [UInt8], _ path: String) throws(APIError) {
    self.path = path
    name = String(path.split(separator: "/").last ?? "")
    let access = FileAccess.disk(folder: FileAccess.folder(of: path))
    let loaded: LoadedAutomaton
    do { loaded = try AutomatonFile.loadAny(bytes, file: path, access: access) } catch {
      throw APIError(
        .invalid, error.problems.filter { $0.severity == .error }.map(\.description).joined(separator: "\n"))
    }
    // Without its files, a document may be valid and still lack scripts.
    let isComplete =
      (try? AutomatonFile.loadAny(bytes, file: name)).map { ModelCodec.hash($0.automaton) }
      == ModelCodec.hash(loaded.automaton)
    if isComplete, AutomatonForm(of: bytes) == .yaml, let text = String(validating: bytes, as: UTF8.self) {
      json = ["file": .string(name), "text": .string(text)]
      return
    }
    let artifact = isComplete && Artifact.isArtifact(bytes) ? bytes : AutomatonSourceFile.artifact(of: loaded.automaton)
    json = ["file": .string(name), "artifact": .string(Base64.encode(artifact))]
  }

  /// An automaton from a file with several.
  init(_ automaton: Automaton, _ path: String) {
    self.path = path
    name = String(path.split(separator: "/").last ?? "")
    json = ["file": .string(name), "artifact": .string(Base64.encode(AutomatonSourceFile.artifact(of: automaton)))]
  }

  private static func artifact(of automaton: Automaton) -> [UInt8] {
    Artifact(kind: .model, label: automaton.name, payload: ModelCodec.encode(automaton)).encode()
  }
}
