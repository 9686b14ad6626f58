import ContainersSchema
import Control
import JSON
import KubernetesClient
import Model

extension Family {
  /// A volume is a PersistentVolumeClaim, which nothing but the deletion of the volume removes.
  mutating func planVolume() {
    guard let volume = core.resources[key].flatMap(Part<V1.Volume>.init(_:)) else { return }
    let name = ObjectKey(claimOf: volume)
    let claim = core.ledger.objects[name]
    let uid = claim?.objectUID ?? volume.record.uid
    let members = V1.Volume.Status(
      kubernetes: .init(claim: name.name, uid: uid), size: volume.spec.size == nil ? nil : claim?.claimedBytes)
    if volume.isDeleting {
      if let user = core.users[key]?.min() {
        keep(name)
        let progress = Progress(phase: "Terminating", reason: "InUse", message: "used by cell \(user.name)")
        return report(volume, progress, members: members)
      }
      remove(name)
      if core.ledger.isGone(name) { return release(volume.untyped) }
      let message = refusal(of: name, phase: "")?.message ?? "waiting for Kubernetes to remove \(name)"
      return report(volume, Progress(phase: "Terminating", reason: "Deleted", message: message), members: members)
    }
    if claim == nil ? uid != nil : claim?["status"]?["phase"] == "Lost" {
      // An empty one in its place would hide the loss.
      keep(name)
      let message = "\(name) or its storage has been deleted; restore it, or delete the volume and apply it again"
      return report(volume, Progress(phase: "Failed", reason: "Lost", message: message), members: members)
    }
    want(manifest(of: volume))
    var progress = refusal(of: name, phase: claim == nil ? "Failed" : "Degraded")
    // The kind lets a size be taken back for this reason.
    if claim == nil, progress?.phase == "Failed" { progress?.reason = "NotCreated" }
    guard let claim else {
      return report(volume, progress ?? Progress(pending: "Preparing", "waiting for \(name)"), members: members)
    }
    // Most storage classes bind a claim only when a pod uses it.
    let warning = claim["status"]?["phase"] == "Bound" ? nil : core.warnings[name]?["message"]
    if claim.deletionDeadline != nil {
      progress = Progress(phase: "Degraded", reason: "Lost", message: "\(name) is being deleted; copy its data now")
    }
    report(
      volume, progress ?? Progress(phase: "Ready", reason: "Ready", message: warning.text), isReady: true,
      members: members)
  }

  func manifest(of volume: Part<V1.Volume>) -> Manifest {
    let settings = core.tenancy.settings
    let bytes = volume.spec.size ?? settings.volumeSize
    let spec: JSON = [
      "accessModes": [.string(settings.accessMode)], "resources": ["requests": ["storage": .string("\(bytes)")]],
    ]
    let metadata = core.tenancy.metadata(ObjectKey(claimOf: volume).name, part: Manifest.part, of: key, isOwned: false)
    return Manifest(
      .claim, metadata: metadata, ["spec": spec.with(["storageClassName": settings.storageClass.map(JSON.string)])])
  }
}
