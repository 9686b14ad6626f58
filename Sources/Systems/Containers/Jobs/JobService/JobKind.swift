import ContainersSchema
import Control
import JSON
import Model

/// A program that runs to its end, once or on a schedule. Fields, checks and rights are those of the kind `Process`.
enum JobKind {
  /// Leaves room for `-` and ten digits in the names of its processes.
  static let nameLengthMax = ResourceName.componentLengthMax - 11

  static func definition(process: KindDefinition) -> KindDefinition {
    var definition = KindDefinition.embedded(
      V1.Job.kind, plural: "jobs", singular: "job", shortNames: [],
      summary: "A program that runs to completion in a cell or a pod's container, once or on a schedule.",
      schema: V1.Job.schema,
      columns: [
        PrinterColumn("NAME", "metadata.name"),
        PrinterColumn("PHASE", "status.phase"),
        PrinterColumn("SCHEDULE", "spec.schedule"),
        PrinterColumn("LAST-RUN", "status.lastRun.createdAt", .age),
        PrinterColumn("RESULT", "status.lastRun.phase"),
        PrinterColumn("NEXT-RUN", "status.nextRun"),
        PrinterColumn("LAST-SUCCESS", "status.lastSuccessAt", .age, isWide: true),
        PrinterColumn("COMMAND", "spec.command", .list, isWide: true),
        PrinterColumn("MESSAGE", "status.message", isWide: true),
      ],
      parentKind: process.parentKind,
      validate: { (resource, _) throws(APIError) in
        let job = Typed<V1.Job>(expecting: resource)
        try validate(job)
        try process.check(sampleProcess(of: job).untyped, previous: nil)
      },
      rights: { process.rights(sampleProcess(of: Typed(expecting: $0)).untyped) },
      consequence: { consequence(Typed(expecting: $0), Typed(expecting: $1)) })
    definition.quotaFields = process.quotaFields
    definition.otherParents = JobHost.parentRule
    definition.validateInParent = { (spec, cell) throws(APIError) in
      if let field = JobHost.fields.first(where: V1.Job.Spec(spec).has) {
        throw .invalid("spec.\(field)", "contradicts metadata.name, which is in a cell", accepted: "no value")
      }
      guard V1.Cell.Spec(cell).autoRemove != true else {
        throw .invalid(
          "metadata.name", "is in a cell that autoRemove deletes after the first run", accepted: "another cell")
      }
      try process.validateInParent?(V1.Job.Spec(spec).process.json, cell)
    }
    return definition
  }

  static func sampleProcess(of job: Typed<V1.Job>) -> Typed<V1.Process> {
    let time = Timestamp(milliseconds: 0)
    return Run(number: 1, of: job.key, .apply, dueAt: time, at: time).process(of: job)
  }

  private static func validate(_ job: Typed<V1.Job>) throws(APIError) {
    let length = ResourceName.leaf(job.metadata.name).count
    guard length <= nameLengthMax else {
      throw .invalid(
        "metadata.name", "has \(length) characters after the last /",
        accepted: "up to \(nameLengthMax), since the number of each run is appended")
    }
    _ = try JobSpec(job.untyped.spec)
    for field in job.spec.only(.timeZone, .catchUp, .overlap).object.names where job.spec.schedule == nil {
      throw .invalid("spec.\(field)", "needs spec.schedule")
    }
  }

  @Sendable private static func consequence(_ job: Typed<V1.Job>, _ previous: Typed<V1.Job>) -> String? {
    guard let spec = try? JobSpec(job.untyped.spec), spec.schedule == nil, !spec.isSuspended,
      spec.work != previous.status.position?.work
    else { return nil }
    return "the job runs"
  }

  /// Approval is asked for when a job is declared, not for each run: so a rule that guards the processes of a job must
  /// guard the job or what it runs in as well.
  static func requireGuard(of process: ResourceKey, on declared: Typed<V1.Job>, _ policy: ApprovalPolicy)
    throws(APIError)
  {
    let job = declared.key
    let cell = ResourceKey(owner: job.owner, kind: V1.Cell.kind, name: ResourceName.parent(job.name) ?? "")
    let host = JobHost(declared)?.key ?? cell
    guard let approval = policy.approval(of: process), ![job, host].map(policy.approval).contains(approval) else {
      return
    }
    throw APIError(
      .forbidden,
      "process \(process.name) needs the approval of \(approval), and job \(job.name) does not; the daemon's "
        + "configuration allows the job when that rule of policy.approvals covers it as well", field: "metadata.name")
  }
}
