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
  /// Whether the image is pulled first. In that case it is built only if the pull fails.
  package let pulls: Bool

  package var canBuild: Bool { service.value["build"] != nil }
  /// The error message for an image that can be neither pulled nor built.
  package var unavailableMessage: String { "image \(name) is not on the node, and is not to be fetched" }
}

extension Project {
  /// Returns the images that must be pulled or built.
  ///
  /// - Parameters:
  ///   - present: The images that the node already has, by name.
  ///   - builds: Whether to rebuild images that the node already has.
  ///   - policy: A pull policy that overrides the `pull_policy` of every service.
  package func neededImages(besides present: [String: V1.Image], builds: Bool = false, pull policy: String? = nil)
    -> [NeededImage]
  {
    var seenNames = Set<String>()
    // An image that one service builds is not fetched for another.
    return (services.filter { $0.value["build"] != nil } + services).compactMap { service in
      let name = image(of: service)
      let policy = policy ?? service.value["pull_policy"]?.text ?? "missing"
      guard seenNames.insert(name).inserted else { return nil }
      if service.value["build"] != nil, builds || policy == "build" {
        return NeededImage(name: name, service: service, pulls: false)
      }
      let pullsAgain = !["missing", "if_not_present", "never", "build", ""].contains(policy)
      guard present[name] == nil || pullsAgain else { return nil }
      return NeededImage(name: name, service: service, pulls: policy != "never" && service.value["image"] != nil)
    }
  }
}

extension ProjectAPI {
  /// Returns the project's images that the node already has, by name.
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
