import CommonSchema
import ComposeFormat
import ComposeTranslation
import ContainersSchema
import HTTP
import Model

/// An image that must be pulled or built before the services start.
package struct NeededImage: Sendable {
  package let name: String
  package let service: Value.Member
  /// It is built only if that fails.
  package let pulls: Bool

  package var canBuild: Bool { service.value["build"] != nil }
  /// If it can be neither pulled nor built.
  package var refusal: String { "image \(name) is not on the node, and is not to be fetched" }
}

extension Project {
  /// - Parameters:
  ///   - builds: also what the node has already.
  ///   - pull: instead of each service's `pull_policy`.
  package func neededImages(besides present: [String: V1.Image], builds: Bool = false, pull policy: String? = nil)
    -> [NeededImage]
  {
    var done = Set<String>()
    // An image that one service builds is not fetched for another.
    return (services.filter { $0.value["build"] != nil } + services).compactMap { service in
      let name = image(of: service)
      let policy = policy ?? service.value["pull_policy"]?.text ?? "missing"
      guard done.insert(name).inserted else { return nil }
      if service.value["build"] != nil, builds || policy == "build" {
        return NeededImage(name: name, service: service, pulls: false)
      }
      let isStale = !["missing", "if_not_present", "never", "build", ""].contains(policy)
      guard present[name] == nil || isStale else { return nil }
      return NeededImage(name: name, service: service, pulls: policy != "never" && service.value["image"] != nil)
    }
  }
}

extension ProjectAPI {
  /// Those that the node has, by name.
  package func images(of project: Project) async throws -> [String: V1.Image] {
    var images: [String: V1.Image] = [:]
    for name in Set(project.services.map(project.image)) {
      do {
        images[name] = V1.Image(try await call("GET", "/v1/images/" + PercentCoding.encode(name), body: .none))
      } catch let error as APIError where error.code == .notFound || error.code == .invalid {
        continue
      }
    }
    return images
  }
}
