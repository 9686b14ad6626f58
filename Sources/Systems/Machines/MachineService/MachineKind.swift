import Control
import Glibc
import GuestProtocol
import Images
import JSON
import MachinesSchema
import Model
import Node
import NodeAPI

/// A virtual machine.
enum MachineKind {
  static let definition: KindDefinition = {
    var definition = KindDefinition.embedded(
      V1.Machine.kind, plural: "machines", singular: "machine", shortNames: ["vm"],
      summary: "A microVM that runs an image with its own kernel.", schema: V1.Machine.schema,
      columns: [
        PrinterColumn("NAME", "metadata.name"), PrinterColumn("PHASE", "status.phase"),
        PrinterColumn("CPU", "status.usage.cpu", .cpu), PrinterColumn("MEMORY", "status.usage.memory", .bytes),
        PrinterColumn("ACCELERATOR", "status.accelerator"), PrinterColumn("RESTARTS", "status.restarts", .integer),
        PrinterColumn("AGE", "metadata.createdAt", .age),
        PrinterColumn("ADDRESSES", "status.addresses", .list, isWide: true),
        PrinterColumn("MESSAGE", "status.message", isWide: true),
      ],
      validate: { (machine, previous) throws(APIError) in
        try validate(Typed(expecting: machine), previous.map(Typed.init(expecting:)))
      },
      rights: { rights(Typed(expecting: $0)) },
      consequence: { consequence(Typed(expecting: $0), Typed(expecting: $1)) })
    definition.writtenHostPaths = { resource in
      let disks = Typed<V1.Machine>(expecting: resource).spec.disks.filter { $0.mode == .readWrite }
      return resource.writableMountSources + disks.map(\.source)
    }
    definition.site = .node { resource in
      var needs = NodeNeeds(cellOrMachine: resource)
      needs.tie(resource, to: SnapshotCore.definition.kind, Typed<V1.Machine>(expecting: resource).spec.from)
      needs.keepsData = true
      return needs
    }
    definition.amounts = { spec in
      var amounts = QuotaAmounts()
      amounts[.memory] = QuotaAmounts.bounded(V1.Machine.Spec(spec).memory ?? MachineSpec.defaultMemory)
      amounts[.cpu] = QuotaAmounts.bounded(V1.Machine.Spec(spec).cpus ?? 1) * 1000
      return amounts
    }
    return definition
  }()

  /// Fields that rule out others.
  private static let exclusions: [(V1.Machine.Spec.Field, [V1.Machine.Spec.Field])] = [
    (.from, [.image, .kernel, .disk, .driver]), (.kernel, [.image, .disk, .process, .mounts, .ports, .identity]),
  ]

  @Sendable static func validate(_ resource: Typed<V1.Machine>, _ previous: Typed<V1.Machine>?) throws(APIError) {
    let declared = resource.spec
    let spec = try MachineSpec(resource.untyped.spec)
    for (field, others) in exclusions where declared.has(field) {
      if let other = others.first(where: { declared[$0] ?? [] != [] }) {
        throw .invalid("spec.\(other)", "cannot be combined with spec.\(field)", accepted: "one of them")
      }
    }
    if declared.pull != nil, declared.image == nil { throw .invalid("spec.pull", "needs spec.image") }
    if spec.removesItself, spec.process == nil, declared.from == nil {
      throw .invalid("spec.autoRemove", "needs spec.process")
    }
    if spec.origin == .guest, spec.process?.arguments == [] {
      throw .invalid("spec.process.command", "is needed without spec.image")
    }
    if case .image(let name, _) = spec.origin, !name.trimmingPrefix("sha256:").allSatisfy(\.isHexDigit) {
      do { _ = try ImageReference(name) } catch { throw .invalid("spec.image", "cannot be used: \(error.message)") }
    }
    if spec.boot.stopGraceMilliseconds ?? 0 > 3_600_000 {
      throw .invalid("spec.stop.gracePeriod", "is too long", accepted: "up to 1h")
    }
    try spec.identity.check()
    try checkSizes(spec)
    try Dependencies.check(mounts: declared[.mounts])
    try checkFiles(spec, declared)
    try PublishedPort.check(V1.Cell.Spec(declared.json).ports)
    guard let previous, let old = try? MachineSpec(previous.untyped.spec) else { return }
    let changes =
      [V1.Machine.Spec.Field.image, .from, .driver].map { ($0.rawValue, declared[$0] != previous.spec[$0]) } + [
        ("kernel", (spec.origin == .kernel) != (old.origin == .kernel))
      ]
    if let (field, _) = changes.first(where: \.1) {
      throw .invalid(
        "spec.\(field)", "cannot be changed, since the machine's disk depends on it",
        accepted: "the earlier value; or delete the machine first")
    }
    if spec.diskBytes < old.diskBytes {
      throw .invalid("spec.disk", "cannot shrink", accepted: "\(old.diskBytes >> 20)Mi or more")
    }
    if spec.diskBytes > old.diskBytes, let driver = previous.status.driver ?? spec.driver, driver != "qemu" {
      throw .invalid("spec.disk", "cannot grow with the driver \(driver)", accepted: "\(old.diskBytes >> 20)Mi")
    }
  }

  private static func checkSizes(_ spec: MachineSpec) throws(APIError) {
    let (least, most) = (
      Int64(spec.origin == .kernel ? 16 : 128), Int64(sysconf(Int32(_SC_PHYS_PAGES)) * Int(getpagesize())) >> 20
    )
    guard spec.boot.memoryBytes >> 20 >= least, spec.boot.memoryBytes >> 20 <= most else {
      throw .invalid(
        "spec.memory", "is \(spec.boot.memoryBytes >> 20)Mi",
        accepted: "\(least)Mi to \(most)Mi, the memory of the node")
    }
    guard spec.origin == .kernel || ((256 << 20)...(4 << 40)).contains(spec.diskBytes) else {
      throw .invalid("spec.disk", "is \(spec.diskBytes >> 20)Mi", accepted: "256Mi to 4Ti")
    }
  }

  private static func checkFiles(_ spec: MachineSpec, _ declared: V1.Machine.Spec) throws(APIError) {
    if spec.state == .hibernated, spec.mounts.contains(where: { if case .bind = $0 { true } else { false } }) {
      throw .invalid(
        "spec.state", "cannot be hibernated with spec.mounts of the node, whose open files cannot be saved",
        accepted: "running, paused, stopped; spec.disks can hibernate")
    }
    if spec.state == .hibernated, spec.origin == .kernel {
      throw .invalid("spec.state", "cannot be hibernated with spec.kernel", accepted: "running, paused, stopped")
    }
    var seen: Set<String> = spec.origin == .guest ? [] : ["/"]
    let targets =
      spec.boot.volumes.enumerated().map { ("disks[\($0)]", $1.target) }
      + declared.mounts.enumerated().map { ("mounts[\($0)]", $1.target) }
    for (field, target) in targets where !target.isEmpty {
      if spec.origin == .kernel {
        throw .invalid("spec.\(field).target", "cannot be combined with spec.kernel, which mounts its disks itself")
      }
      if !seen.insert(target).inserted {
        throw .invalid("spec.\(field).target", "is \(target), where something else is mounted")
      }
    }
  }

  @Sendable static func rights(_ resource: Typed<V1.Machine>) -> [NodeRight.Request] {
    let spec = resource.spec
    let files =
      [("kernel.path", spec.kernel?.path), ("kernel.initrd", spec.kernel?.initrd)]
      + spec.disks.enumerated().map { ("disks[\($0)].source", $1.source) }
    return NodeRight.requests(ofMountsAndPorts: spec.json)
      + files.compactMap { field, path in path.map { .init("spec." + field, .path($0, isModest: false)) } }
  }

  @Sendable static func consequence(_ resource: Typed<V1.Machine>, _ previous: Typed<V1.Machine>) -> String? {
    guard let new = try? MachineSpec(resource.untyped.spec), let old = try? MachineSpec(previous.untyped.spec),
      let booted = previous.status.booted,
      new.labels[MachineSpec.Label.devices] != old.labels[MachineSpec.Label.devices]
        || new.boot.memoryBytes > booted.memory || new.boot.cpuCount > booted.cpus
        || new.diskBytes > old.diskBytes
    else { return nil }
    return "the machine is rebooted: it keeps its disk, and loses what it has in memory"
  }
}
