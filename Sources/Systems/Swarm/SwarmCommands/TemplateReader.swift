import Client
import JSON
import Model
import SwarmFormats

/// Turns a configuration of Aether Swarm into a Swarm.
package struct TemplateReader: ManifestReader {
  package func read(_ manifest: inout Manifest, _ text: String, isWhole: Bool, readsSources: Bool) throws {
    if SwarmTemplate.recognizes(manifest.json) { manifest.json = try Self.template(manifest).swarm }
  }

  /// Converts a configuration, and prints the notes of the conversion to standard error.
  ///
  /// - Parameter name: a name for the swarm from the command line, which replaces the one in the file.
  package static func template(_ manifest: Manifest, name: String? = nil) throws -> SwarmTemplate {
    do {
      let template = try SwarmTemplate(manifest.json, name: name)
      for note in template.notes { Output.error("\(manifest.file): \(note)") }
      return template
    } catch {
      let isAboutArgument = name != nil && error.field == "name"
      throw isAboutArgument ? error : Manifest.located(error, in: [manifest])
    }
  }
}
