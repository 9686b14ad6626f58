import Archive
import Containerfile
import ImageService
import Images
import JSON
import Model

/// The images that stages start from, and that steps read.
extension Build {
  struct ImageKey: Hashable {
    var name: String
    var platform: BuildPlatform?
  }

  /// - Parameter platform: `nil`: none is asked for, and an image that the node has is used as it is.
  func image(_ name: String, for platform: BuildPlatform?) async throws -> Stage {
    let key = ImageKey(name: name, platform: platform)
    if let known = images[key] { return known }
    let wanted = platform ?? request.arguments.node
    let (configuration, layers) = name == "scratch" ? ([:], []) : try await find(name, for: platform)
    if let own = wanted.mismatch(ofImage: configuration) {
      let problem = "\(name) is for \(String(showing: own.utf8)), not for \(wanted)"
      guard platform == nil else { throw APIError(.failedPrecondition, problem) }
      try await say(problem)
    }
    let stage = Stage(state: StageState(base: configuration, platform: wanted), platform: wanted, layers: layers)
    images[key] = stage
    return stage
  }

  private func find(_ name: String, for platform: BuildPlatform?) async throws -> (JSON, layers: [String]) {
    func kept(_ image: StoredImage) throws -> (JSON, [String]) { try workspace.keep(image) }
    if name.hasPrefix("sha256:") { return try kept(try workspace.images.image(name, owner: caller.user)) }
    // In full, since a word such as `cafe` could also be the start of a digest.
    let reference = try ImageReference(name)
    var other: String?
    if !request.pulls, let present = try? workspace.images.image(reference.description, owner: caller.user) {
      let (configuration, layers) = try kept(present)
      other = platform?.mismatch(ofImage: configuration)
      if other == nil { return (configuration, layers) }
    }
    let foreign = platform.flatMap { $0.isSameKind(as: request.arguments.node) ? nil : $0 }
    try await say("pulling \(name)" + (foreign.map { " for \($0)" } ?? ""))
    do {
      let chosen = foreign.map { Platform(os: $0.os, architecture: $0.architecture, variant: $0.variant) }
      return try kept(try await service.images.pull(reference, platform: chosen, for: caller, logins: request.logins))
    } catch {
      var failure = APIError(building: error)
      if let other { failure.message += "; the node's \(name) is for \(String(showing: other.utf8))" }
      throw failure
    }
  }
}
