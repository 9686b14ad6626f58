import CommonSchema
import ComposeSchema
import ComposeTranslation
import Control
import Crypto
import Bytes
import Model

typealias StoredSource = V1.Project.Spec.Source

/// The kind `Project`. Only the daemon writes its spec, so that nobody can have another user's run deploy their files.
enum ProjectKind {
  static let definition = {
    var definition = KindDefinition.embedded(
      V1.Project.kind, plural: "projects", singular: "project", shortNames: [],
      summary: "A Compose project, with the files that it was deployed from.", schema: V1.Project.schema,
      columns: [
        PrinterColumn("NAME", "metadata.name"), PrinterColumn("PHASE", "status.phase"),
        PrinterColumn("AGE", "metadata.createdAt", .age), PrinterColumn("MESSAGE", "status.message"),
      ],
      validate: { (resource, previous) throws(APIError) in
        guard resource.spec != previous?.spec else { return }
        throw .invalid("spec", "is written by the daemon", accepted: "the stored one; deploy with aether compose up")
      }
    ).passive()
    definition.allowsUnderscores = true
    definition.trashKeepsDefinition = true
    definition.hasOwnStatus = true
    return definition
  }()

  /// Returns the key of a project's resource. A name that no resource can have gets a hash at its end.
  static func key(of project: String, owner: String) -> ResourceKey {
    guard !ResourceName.isValid(project, allowsUnderscores: true) else {
      return V1.Project.key(owner: owner, name: project)
    }
    let hash = Hex.encode(Digest.sha256(project.utf8).prefix(4))
    return V1.Project.key(owner: owner, name: Names.resource("\(project.prefix(54))-\(hash)"))
  }
}

extension V1.Project.Status {
  private static let endedRunsMax = 10

  /// Adds a run, or replaces the one with the same id. Only the latest of those that have ended are kept.
  mutating func record(_ run: V1.ProjectRun) {
    var all = runs
    if let index = all.firstIndex(where: { $0.id == run.id }) { all[index] = run } else { all.append(run) }
    let lastDeployment = all.last(where: \.hasDeployed)?.id
    let ended = all.filter { $0.state != .running && $0.id != lastDeployment && $0.id != run.id }
    let forgotten = Set(ended.dropLast(Self.endedRunsMax).map(\.id))
    runs = all.filter { !forgotten.contains($0.id) }
  }

  /// Derives the phase from the run in progress, or else from how the last deployment has ended.
  mutating func summarize(at now: Timestamp) {
    var phase = "Ready"
    var message = ""
    if let active = runs.last(where: { $0.state == .running }) {
      let phases = ["start": "Starting", "stop": "Stopping", "restart": "Restarting", "down": "Removing"]
      phase = phases[active.action] ?? "Deploying"
      message = "\(active.action) by \(active.author) is in progress"
    } else if let last = runs.last(where: \.hasDeployed), last.state != .succeeded {
      phase = last.state == .failed ? "Failed" : "Stopped"
      message = "\(last.action) is incomplete: \(last.failure?.message ?? "")"
    }
    self.phase = phase
    self.message = message.nonEmpty
    conditions.set("Ready", phase == "Ready", reason: phase, message: message, at: now)
  }
}

extension V1.ProjectRun {
  /// Whether the run has ended, and has decided which services exist.
  fileprivate var hasDeployed: Bool { state != .running && ["up", "create", "down", "undo"].contains(action) }
}
