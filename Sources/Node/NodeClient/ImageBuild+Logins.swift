import Client
import Containerfile
import JSON

extension ImageBuild {
  /// Docker's logins for the images that the daemon may have to pull for this build.
  ///
  /// - Parameter source: the Containerfile, whose mistakes the daemon reports.
  func credentials(for source: String, _ client: APIClient) async -> JSON? {
    let logins = DockerLogins()
    var missing: [String] = []
    for image in images(in: source) where logins.mayHaveLogin(for: image) {
      // A helper may ask for a passphrase, so it is not started without need.
      if !pulls, (try? await client.call("GET", "/v1/images/" + APIClient.segment(image))) != nil { continue }
      missing.append(image)
    }
    return await logins.credentials(for: missing)
  }

  private func images(in source: String) -> Set<String> {
    #if arch(arm64)
      let architecture = "arm64"
    #else
      let architecture = "amd64"
    #endif
    guard let file = try? Containerfile(source),
      let values = try? BuildArguments(file, given: arguments, architecture: architecture)
    else { return [] }
    var images: Set<String> = []
    for (index, stage) in file.stages.enumerated() {
      if let base = try? values.base(of: stage), (file.stage(named: base) ?? index) >= index { images.insert(base) }
      images.formUnion(stage.instructions.flatMap(\.origins).filter { file.stage(named: $0) == nil && Int($0) == nil })
    }
    return images.subtracting(["scratch"])
  }
}
