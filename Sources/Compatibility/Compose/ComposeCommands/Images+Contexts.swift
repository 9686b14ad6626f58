import ComposeFormat
import ComposeTranslation
import Model
import NodeClient
import Synchronization

/// The images that one command has built, by service.
final class BuiltImages: Sendable {
  enum State: Sendable {
    case waitsForContexts
    case built(digest: String)
  }

  let states = Mutex<[String: State]>([:])
}

extension Images {
  /// Returns the `additional_contexts` of a service, in the form of ``ImageBuild/contexts``.
  ///
  /// - Parameter build: Builds the image of another service that is used as a context.
  func contexts(of service: Value.Member, build: (Value.Member) async throws -> Void) async throws -> [String: String] {
    built.states.withLock { $0[service.name] = .waitsForContexts }
    var contexts: [String: String] = [:]
    for (name, context) in service.value.at("build.additional_contexts")?.members ?? [] {
      contexts[name] = context.text
      guard let other = Project.service(ofContext: context) else { continue }
      guard let value = project.service(other), value["build"] != nil else {
        throw APIError(.invalid, "\(context.place): there is no service \(other.prefix(80)) that has build:")
      }
      if built.states.withLock({ $0[other] == nil }) {
        var findings = Findings()
        Translation.check(build: value, &findings)
        if !findings.errors.isEmpty { try findings.check() }
        try await build((other, value))
      }
      guard case .built(let digest) = built.states.withLock({ $0[other] }) else {
        throw APIError(.invalid, "\(context.place): \(service.name) and \(other) are built from each other")
      }
      // The image is referenced by digest, since `pull` would look up a name in a registry.
      contexts[name] = "docker-image://" + digest
    }
    return contexts
  }
}
