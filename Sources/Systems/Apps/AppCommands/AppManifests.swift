import AppsSchema
import Client
import JSON
import Model

/// Manifests of apps: uploads the file that a manifest refers to, since the daemon reads no local files.
struct AppManifests: ManifestReader {
  func read(_ manifest: inout Manifest, _ text: String, isWhole: Bool, readsSources: Bool) throws {
    guard readsSources, let path = try manifest.sourcePath(of: V1.App.kind) else { return }
    do { manifest.origin = AppFile(path: path, bytes: try AppUpload.read(path)) } catch {
      throw manifest.sourceFault("cannot be used: \(error.message)")
    }
  }
}

struct AppFile: ManifestOrigin {
  var path: String
  var bytes: [UInt8]

  func upload(_ manifest: inout Manifest, _ client: APIClient) async throws {
    manifest.setSource(["artifact": .string(try await AppUpload.artifact(bytes, of: path, client))])
  }
}
