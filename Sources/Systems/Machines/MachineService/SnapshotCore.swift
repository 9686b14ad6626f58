import CommonSchema
import ContainersSchema
import Control
import GuestProtocol
import JSON
import MachinesSchema
import Model

/// The kind MachineSnapshot: taken once, and kept until it is deleted.
struct SnapshotCore: WorkloadCore {
  static let definition = KindDefinition.embedded(
    V1.MachineSnapshot.kind, plural: "machinesnapshots", singular: "machinesnapshot",
    shortNames: ["snapshot", "snapshots"],
    summary: "A point-in-time copy of a machine's memory and disk, from which clones start.",
    schema: V1.MachineSnapshot.schema,
    columns: [
      PrinterColumn("NAME", "metadata.name"), PrinterColumn("PHASE", "status.phase"),
      PrinterColumn("MACHINE", "spec.machine"),
      PrinterColumn("SIZE", "status.bytes", .bytes), PrinterColumn("SPARES", "status.spares", .integer),
      PrinterColumn("AGE", "metadata.createdAt", .age), PrinterColumn("MESSAGE", "status.message", isWide: true),
    ],
    validate: { resource, previous throws(APIError) in
      if let previous, previous.spec != resource.spec {
        throw .invalid("spec.machine", "cannot be changed", accepted: "a snapshot of another name")
      }
    }
  ).passive().at(
    .node { resource in
      var needs = NodeNeeds()
      needs.tie(resource, to: V1.Machine.kind, Typed<V1.MachineSnapshot>(expecting: resource).spec.machine)
      (needs.keepsData, needs.features) = (true, [NodeNeeds.machines])
      return needs
    })

  private struct Spec: WorkloadSpec {
    var machine: String

    init(_ spec: JSON) { machine = V1.MachineSnapshot.Spec(spec).machine }
  }

  private var declared: Declared<Spec>
  private var wasTaken: Bool

  init(resource: Resource) {
    declared = Declared(resource)
    wasTaken = resource.phase == "Ready" || resource.commonStatus.reason == "Lost"
  }

  mutating func update(_ resource: Resource) { declared.update(resource) }

  var summary: WorkloadSummary {
    WorkloadSummary(workload: declared.workload, isDeleting: declared.isDeleting, isRunning: false)
  }

  mutating func plan(_ view: WorkloadView) -> Plan {
    var (plan, members, progress) = (Plan(), JSONObject(), Progress(phase: "Ready", reason: "Ready"))
    if declared.isDeleting {
      progress = plan.delete(view)
    } else if let record = (view.observation as? SnapshotObservation)?.record {
      wasTaken = true
      members =
        V1.MachineSnapshot.Status(
          version: Int64(record.version), driver: record.driver, bytes: record.savedBytes, memory: record.memoryBytes,
          cpus: Int64(record.cpuCount),
          // The gateway that admits a clone may be on another node.
          clones: view.resource.metadata.node == nil ? nil : record.legacy
        ).object
    } else if wasTaken {
      // A new one would be of another moment.
      progress = Progress(
        phase: "Failed", reason: "Lost",
        message: "its files are missing or of another version; delete it and take a new one", isUpdated: false)
    } else {
      plan.command = MachineCommand(
        workload: declared.workload,
        step: .snapshot(
          of: ResourceKey(owner: declared.key.owner, kind: V1.Machine.kind, name: declared.spec?.machine ?? ""))
      )
      plan.isTransient = view.failure == nil
      progress =
        view.failure.map { Progress(phase: "Failed", $0) }
        ?? Progress(phase: "Creating", reason: "Creating", message: "copying memory and disk", isUpdated: false)
    }
    assert(!wasTaken || declared.isDeleting || plan.command == nil, "a snapshot is never taken twice")
    plan.status = declared.status(progress, isReady: progress.phase == "Ready", view, members: members)
    return plan
  }
}

extension Wire.Record {
  /// The fields that the clones of a snapshot inherit, and what its machine has booted with.
  var legacy: V1.MachineSnapshot.Status.Clones {
    .init(
      memory: "\(memoryBytes >> 20)Mi", cpus: Int64(cpuCount),
      booted: .init(
        memory: boot?.memoryBytes ?? 0, cpus: Int64(boot?.cpuCount ?? 0), devices: labels[MachineSpec.Label.devices]),
      process: processSpec.flatMap { try? JSON.parse($0) },
      mounts: labels[MachineSpec.Label.mounts].flatMap { try? JSON.parse($0).arrayValue })
  }
}
