import Archive
import Containerfile
import ImageService
import Images
import JSON
import Model

/// Finds the images that stages start from and that steps copy from.
extension Build {
  struct ImageKey: Hashable {
    var name: String
    var platform: BuildPlatform?
  }

  /// Returns an image as a stage, pulling it if needed.
  ///
  /// - Parameter platform: The required platform. With `nil`, an image that the node has is used whatever its platform.
  func image(_ name: String, for platform: BuildPlatform?) async throws -> Stage {
    let key = ImageKey(name: name, platform: platform)
    if let cached = images[key] { return cached }
    let wanted = platform ?? request.arguments.node
    let (configuration, layers) = name == "scratch" ? ([:], []) : try await find(name, for: platform)
    if let actualPlatform = wanted.mismatch(ofImage: configuration) {
      let problem = "\(name) is for \(String(showing: actualPlatform.utf8)), not for \(wanted)"
      guard platform == nil else { throw APIError(.failedPrecondition, problem) }
      try await say(problem)
    }
    let stage = Stage(state: StageState(base: configuration, platform: wanted), platform: wanted, layers: layers)
    images[key] = stage
    return stage
  }

  /// Returns the configuration and the layers of a local or pulled image, and keeps the layers for this build.
  private func find(_ name: String, for platform: BuildPlatform?) async throws -> (JSON, layers: [String]) {
    func keepLayers(_ image: StoredImage) throws -> (JSON, [String]) { try workspace.keep(image) }
    if name.hasPrefix("sha256:") { return try keepLayers(try workspace.images.image(name, owner: caller.user)) }
    // The name is expanded to a full reference, since a word such as `cafe` could also be the start of a digest.
    let reference = try ImageReference(name)
    var localPlatform: String?
    if !request.pulls, let present = try? workspace.images.image(reference.description, owner: caller.user) {
      let (configuration, layers) = try keepLayers(present)
      localPlatform = platform?.mismatch(ofImage: configuration)
      if localPlatform == nil { return (configuration, layers) }
    }
    let foreign = platform.flatMap { $0.hasSameOSAndArchitecture(as: request.arguments.node) ? nil : $0 }
    try await say("pulling \(name)" + (foreign.map { " for \($0)" } ?? ""))
    do {
      let chosen = foreign.map { Platform(os: $0.os, architecture: $0.architecture, variant: $0.variant) }
      return try keepLayers(
        try await service.images.pull(reference, platform: chosen, for: caller, logins: request.logins))
    } catch {
      var failure = APIError(building: error)
      if let localPlatform { failure.message += "; the node's \(name) is for \(String(showing: localPlatform.utf8))" }
      throw failure
    }
  }
}
