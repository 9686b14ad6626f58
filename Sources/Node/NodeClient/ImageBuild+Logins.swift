import Client
import Containerfile
import JSON

extension ImageBuild {
  /// Returns Docker's logins for the images that the daemon may have to pull for this build.
  ///
  /// - Parameter source: The Containerfile. Errors in it are ignored here, because the daemon reports them.
  func credentials(for source: String, _ client: APIClient) async -> JSON? {
    let logins = DockerLogins()
    var missing: [String] = []
    for image in images(in: source) where logins.mayHaveLogin(for: image) {
      // A credential helper may ask for a passphrase, so it is not run for an image that the node already has.
      let mayUseLocalImage = !pulls && platform == nil
      if mayUseLocalImage, (try? await client.call("GET", "/v1/images/" + APIClient.segment(image))) != nil { continue }
      missing.append(image)
    }
    return await logins.credentials(for: missing)
  }

  /// Returns the names of the images that a Containerfile and the build contexts refer to.
  private func images(in source: String) -> Set<String> {
    #if arch(arm64)
      let architecture = "arm64"
    #else
      let architecture = "amd64"
    #endif
    let node = BuildPlatform(architecture: architecture)
    let target = platform.flatMap { BuildPlatform($0, on: node) }
    guard let file = try? Containerfile(source),
      let values = try? BuildArguments(file, given: arguments, node: node, target: target)
    else { return [] }
    var images: Set<String> = []
    for (index, stage) in file.stages.enumerated() {
      if let base = try? values.base(of: stage).name, (file.stage(named: base) ?? index) >= index {
        images.insert(base)
      }
      images.formUnion(stage.instructions.flatMap(\.origins).filter { file.stage(named: $0) == nil && Int($0) == nil })
    }
    let replacements = contexts.values.filter { $0.hasPrefix("docker-image://") }
    return images.subtracting(["scratch"] + contexts.keys)
      .union(replacements.map { String($0.trimmingPrefix("docker-image://")) })
  }
}
