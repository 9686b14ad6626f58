import Artifacts
import EtcdStore
import Gateway
import Glibc
import Model
import RolloutService
import Store

extension Configuration {
  var storeName: String { etcd == nil ? store.own : "the store in etcd" }
}

let leftOutOfBackups =
  "not in a backup: keys (without which secrets cannot be read), users, images, logs, and the data of volumes, "
  + "machines, agents, apps, automata and swarms; for a backup of everything, see docs/guides/backup.md"

/// While no daemon runs.
func backUpStore(of configuration: Configuration, to directory: String) async throws {
  let location = configuration.store
  // Opening the store would create a missing one.
  guard configuration.etcd != nil || access(location.own, F_OK) == 0 else {
    throw APIError(
      .notFound,
      "cannot open the store \(location.own): \(String(cString: strerror(errno))); "
        + "use --root DIR for the state of another daemon")
  }
  let store: ResourceStore
  do { store = try await location.open(name: nil) } catch {
    guard configuration.etcd != nil, access(location.cache, F_OK) == 0 else { throw error }
    report("\(error)")
    printOut("copying the store as its cache has it, which may lack the last writes")
    store = try ResourceStore(cache: location.cache)
  }
  defer { store.close() }
  printOut("\(configuration.storeName) copied: \(try await store.backup(to: directory).summary)")
}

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
