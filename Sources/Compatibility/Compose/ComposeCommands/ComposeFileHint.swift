import Client
import JSON
import Model
import YAML

/// Refuses a Compose file that is passed to `aether apply`, and names the command that runs it.
struct ComposeFileHint: ManifestReader {
  func manifests(of document: YAMLDocument, _ text: String, _ file: String) throws -> [Manifest]? {
    guard document.value["kind"] == nil, document.value["services"]?.objectValue != nil else { return nil }
    throw APIError(.invalid, "\(file) is a Compose file; run it with: aether compose -f \(file) up -d")
  }

  func read(_ manifest: inout Manifest, _ text: String, isWhole: Bool, readsSources: Bool) {}
}
