import JSON
import Model
import Store

extension ResourceStore {
  /// What must be stopped for the files of a resource to stop growing.
  func writers(of key: ResourceKey) async throws -> Set<ResourceKey> {
    var direct = [key]
    if key.kind == "Volume" {
      let candidates = try await all(kind: "Cell", owner: key.owner) + all(kind: "Machine", owner: key.owner)
      direct = candidates.filter { workload in
        (workload.spec["mounts"].items + workload.spec["disks"].items).contains {
          $0["volume"].text == key.name && $0["readOnly"] != true && $0["mode"] != "readOnly"
        }
      }.map(\.key)
    }
    var writers: Set<ResourceKey> = []
    for var writer in direct {
      // A replica would be started again.
      for kind in ["Pod", "Deployment"] where writer.kind == "Cell" {
        let whole = ResourceKey(owner: key.owner, kind: kind, name: String(writer.name.prefix { $0 != "/" }))
        if try await find(whole) != nil { writer = whole }
      }
      writers.insert(writer)
    }
    return writers
  }
}

extension Resource {
  /// `nil` for kinds whose files have a small limit of their own, or never grow.
  var stoppedSpec: JSON? {
    switch kind {
    case "Cell", "Pod", "Deployment": spec.with(["stopped": true])
    // Hibernating writes the memory, which a stop would discard.
    case "Machine", "Agent":
      spec["state"] ?? "running" == "running" && status["phase"] != "Hibernated"
        ? spec.with(["state": "stopped"]) : .none
    default: .none
    }
  }
}
