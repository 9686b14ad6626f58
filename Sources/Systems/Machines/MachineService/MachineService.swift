import Control
import GRPC
import Gateway
import GuestProtocol
import HTTPServer
import Hypervisors
import Images
import JSON
import MachineRuntime
import MachinesSchema
import Model
import Node
import NodeAPI
import Secrets

/// Virtual machines, as the daemon runs them.
public struct MachineService: Service {
  public struct Settings: ServiceSettings {
    public static let section = "machines"
    var options = MachineOptions()

    public init() {}

    public var diagnoses: [Diagnosis] { options.diagnoses }
    public func diagnoses(of folders: ServiceFolders) -> [Diagnosis] {
      options.guestDiagnoses(in: folders.state + "/machines")
    }

    public mutating func read(_ section: JSON) throws(APIError) {
      var reader = try FieldReader(section, path: Self.section)
      func choice(_ field: String, _ choices: [String]) throws(APIError) -> String? {
        guard let text = try reader.optionalString(field) else { return nil }
        guard choices.contains(text) else {
          throw .invalid(reader.path(field), "is \"\(text.prefix(80))\"", accepted: choices.joined(separator: ", "))
        }
        return text
      }
      options.driver = try choice("driver", hypervisors.map(\.name)) ?? options.driver
      options.accelerator =
        try choice("accelerator", MachineOptions.Accelerator.allCases.map(\.rawValue)).flatMap { .init(rawValue: $0) }
        ?? .auto
      options.guest = try reader.optionalString("guest")
      if options.guest?.hasPrefix("/") == false {
        throw .invalid(reader.path("guest"), "is relative", accepted: "the absolute path of a guest image's folder")
      }
      if let count = try reader.optionalInteger("spares") {
        guard (0...16).contains(count) else {
          throw .invalid(reader.path("spares"), "is \(count)", accepted: "0 to 16")
        }
        options.spares = Int(count)
      }
      try reader.refuseUnknown()
    }
  }

  public static let kinds = MachineDriver.kinds
  public static var contract: [UInt8] { PackageResources.machines_yaml }

  public static func features() -> [ServiceFeature] {
    var reason: String?
    do {
      try MachineOptions().check(driver: MachineOptions().driver)
      _ = try MachineOptions().guestFolder()
    } catch { reason = "\(error)" }
    return [
      ServiceFeature(name: "machines", reason: reason),
      ServiceFeature(
        name: "kvm",
        reason: MachineOptions.hasKVM ? nil : "the processor's virtualization cannot be used; machines are emulated"),
    ]
  }

  let machines: MachineDriver
  public let staging: String

  public init(_ settings: Settings, _ context: ServiceContext) async throws {
    guard let node = context.service((any NodeProvider).self)?.node,
      let images = context.service((any ImageProvider).self), let certificates = context.certificates,
      let volumes = context.service((any VolumeProvider).self),
      let workloadSockets = context.service((any WorkloadSocketProvider).self)
    else { throw APIError(.internal, "machines need a node, images, volumes, identities and certificates") }
    let fleet = try await MachineFleet(
      settings.options, directory: context.folders.state + "/machines", node: node, certificates: certificates,
      volumes: volumes, workloadSockets: workloadSockets)
    staging = context.folders.state + "/machines/arriving"
    machines = MachineDriver(
      fleet: fleet, store: context.store, images: images, values: ValueSupply(context.service((any SecretSource).self)))
  }

  public var driver: (any Driver)? { machines }

  public func routes(_ gateway: Gateway) -> [Route] { MachineRoutes(gateway: gateway, fleet: machines.fleet).all }

  public func workloads(_ gateway: Gateway) -> [Workload] {
    [MachineRoutes(gateway: gateway, fleet: machines.fleet).workload]
  }

  /// A clone's specification gets what it inherits, so that quotas count it and it outlasts the snapshot.
  public func admit(_ resource: Resource, previous: Resource?) async throws(APIError) -> Resource {
    guard var machine = Typed<V1.Machine>(resource) else { return resource }
    let previous = previous.map(Typed<V1.Machine>.init(expecting:))
    var spec = machine.spec
    try CellNetworkSpec.checkNames(in: spec[.network], previous: previous?.spec[.network])
    guard let name = spec.from else { return resource }
    var inherited = previous?.spec ?? .empty
    if previous == nil {
      let legacy = try await machines.legacy(ofSnapshot: name, owner: resource.metadata.owner)
      let wanted = try MachineSpec(resource.spec)
      let rebooting: [(V1.Machine.Spec.Field, Bool)] = [
        (.memory, wanted.boot.memoryBytes > legacy.booted.memory), (.cpus, wanted.boot.cpuCount > legacy.booted.cpus),
        (.disks, !wanted.boot.volumes.isEmpty),
        (.mounts, wanted.labels[MachineSpec.Label.devices] != legacy.booted.devices),
      ]
      if let (field, _) = rebooting.first(where: { $1 && spec.has($0) }) {
        throw .invalid(
          "spec.\(field)", "needs a reboot, which would lose the memory of the snapshot",
          accepted: "what its machine booted with; change the clone afterwards")
      }
      inherited = .init(legacy.json)
    }
    for field in [V1.Machine.Spec.Field.memory, .cpus, .process] where !spec.has(field) {
      spec[field] = inherited[field]
    }
    // Only those in memory.
    let mounts = inherited.mounts.filter { $0.has(.tmpfs) || $0.has(.secret) || $0.has(.config) }
    if !spec.has(.mounts), !mounts.isEmpty { spec.mounts = mounts }
    machine.spec = spec
    // Another node may have reported what it inherits.
    if previous == nil { _ = try MachineSpec(machine.untyped.spec) }
    return machine.untyped
  }

  /// A snapshot has everything that can be seen in its machine.
  public static func accesses(of resource: Resource, previous: Resource?) -> [ResourceAccess] {
    if let snapshot = Typed<V1.MachineSnapshot>(resource) {
      return [(.exec, V1.Machine.kind, snapshot.spec.machine)]
    }
    guard let machine = Typed<V1.Machine>(resource) else { return [] }
    let previous = previous.flatMap(Typed<V1.Machine>.init(_:))
    var accesses = machine.spec.dependencies.accesses
    if previous == nil, let name = machine.spec.from { accesses.append((.exec, V1.MachineSnapshot.kind, name)) }
    // The clients of its API can run commands in it.
    if machine.spec.api != nil, machine.spec[.api] != previous?.spec[.api] {
      accesses.append((.exec, V1.Machine.kind, resource.metadata.name))
    }
    if machine.spec.autoRemove == true, previous?.spec.autoRemove != true {
      accesses.append((.delete, V1.Machine.kind, resource.metadata.name))
    }
    return accesses
  }

  public func stop(endsWork: Bool) async { await machines.fleet.shutDown(endsWork: endsWork) }

  public static func endWork(_ settings: Settings, _ folders: ServiceFolders) async throws {
    let lock = try NodeRuntime.lock(folders.runtime)
    try await MachineFleet.powerOff(in: folders.state + "/machines")
    withExtendedLifetime(lock) {}
  }
}

extension MachineService: GuestProvider {
  public var sandboxes: any MachineSandboxHost { MachineSandboxes(fleet: machines.fleet) }

  public func jail(ofMachine uid: String) -> String? { machines.fleet.machine(uid)?.id }

  public func client(ofMachine uid: String) async throws -> GRPCClient {
    guard let machine = machines.fleet.machine(uid) else { throw MachineError("the machine has been deleted") }
    return try await machine.guestClient()
  }
}
