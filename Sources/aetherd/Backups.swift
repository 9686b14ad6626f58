import Artifacts
import Glibc
import Model
import RolloutService

/// The folders of the state with artifacts that belong to a backup, since nobody may have another copy of them.
private let backedUp = [RolloutService.folder]

/// From the state to a backup, or back.
func copyArtifacts(from source: String, to target: String) throws {
  for folder in backedUp {
    if access("\(source)/\(folder)", R_OK) != 0 {
      if errno != ENOENT { printOut("\(source)/\(folder) is left out: \(String(cString: strerror(errno)))") }
      continue
    }
    do throws(ArtifactError) {
      let count = try ArtifactStore.copy("\(source)/\(folder)", to: "\(target)/\(folder)")
      if count > 0 { printOut("\(source)/\(folder) copied: \(count) files") }
    } catch {
      throw APIError(artifact: error)
    }
  }
}
