import GRPC
import JSON
import MachinesSchema
import Model
import System

/// Virtual machines of Aurae as resources, and the other way round.
enum MachineTranslation {
  /// The annotation with the id, which can be any text. Machines that have it get an `auraed_address`.
  static let idAnnotation = "aurae/vm"
  /// The paths by which a client asked for Aether's guest; the specification does not have them.
  private static let kernelAnnotation = "aurae/kernel"
  private static let rootAnnotation = "aurae/root"

  /// Checks the fields of a request.
  static func resource(_ machine: AuraeVmsV0.VirtualMachine) throws(GRPCError) -> (
    spec: JSON, annotations: [String: String]
  ) {
    var annotations = [idAnnotation: try FieldCheck.text(machine.id, "machine.id")]
    let folder = guestFolder(of: machine.kernelImgPath)
    let isForeign = !machine.kernelImgPath.isEmpty && folder == nil
    try FieldCheck.range(UInt64(machine.memSizeMb), (isForeign ? 16 : 128)...UInt64.max, "machine.mem_size_mb")
    try FieldCheck.range(UInt64(machine.vcpuCount), 1...64, "machine.vcpu_count")
    var spec: JSONObject = [
      "state": "stopped", "memory": .string("\(machine.memSizeMb)Mi"), "cpus": .integer(Int64(machine.vcpuCount)),
    ]
    guard isForeign || machine.initrdPath.isEmpty else {
      throw GRPCError(.failedPrecondition, "machine.initrd_path needs a kernel other than Aether's")
    }
    if isForeign {
      var kernel: JSONObject = [
        "path": try path(machine.kernelImgPath, "kernel_img_path"), "args": .array(machine.kernelArgs.map(JSON.string)),
      ]
      if !machine.initrdPath.isEmpty { kernel["initrd"] = try path(machine.initrdPath, "initrd_path") }
      spec["kernel"] = .object(kernel)
      // Aurae cuts the power at once, so its guests need not know the power button.
      spec["stop"] = ["gracePeriod": "2s"]
    }
    var disks: [JSON] = []
    func add(_ field: String, _ source: String, at target: String, _ format: String, _ isReadOnly: Bool)
      throws(GRPCError)
    {
      var disk: JSONObject = [
        "source": try path(source, field + ".image_path"), "mode": isReadOnly ? "readOnly" : "readWrite",
      ]
      if !isForeign, !target.isEmpty { disk["target"] = try path(target, field + ".vm_path") }
      if !isForeign, !format.isEmpty { disk["format"] = .string(format) }
      disks.append(.object(disk))
    }
    let root = try FieldCheck.required(machine.rootDrive, "machine.root_drive")
    if let folder, Files.resolved(root.imagePath) == folder + "/root.img" {
      annotations[rootAnnotation] = root.imagePath
    } else if isForeign || !root.imagePath.isEmpty {
      try add("root_drive", root.imagePath, at: "/", "", root.readOnly)
    }
    if folder != nil { annotations[kernelAnnotation] = machine.kernelImgPath }
    for (index, drive) in machine.driveMounts.enumerated() {
      try add("drive_mounts[\(index)]", drive.imagePath, at: drive.vmPath, drive.fsType, drive.readOnly)
    }
    spec["disks"] = .array(disks)
    return (.object(spec), annotations)
  }

  private static func path(_ value: String, _ field: String) throws(GRPCError) -> JSON {
    guard try FieldCheck.text(value, "machine." + field).hasPrefix("/") else {
      throw FieldCheck.failure("machine." + field, "Invalid")
    }
    return .string(value)
  }

  /// The folder of Aether's guest image, if that is its kernel.
  private static func guestFolder(of kernel: String) -> String? {
    guard kernel.hasPrefix("/"), kernel.hasSuffix("/vmlinux") else { return nil }
    let folder = String(kernel.dropLast("vmlinux".count))
    return ["id", "initrd", "root.img"].allSatisfy { Files.exists(folder + $0) } ? Files.resolved(folder) : nil
  }

  static func summary(of machine: Typed<V1.Machine>) -> AuraeVmsV0.VirtualMachineSummary {
    let (spec, annotations, name) = (machine.spec.json, machine.metadata.annotations, machine.metadata.name)
    let root = spec["disks"]?.arrayValue?.first { spec["kernel"] != nil || $0["target"] == "/" }
    return .init(
      id: annotations[idAnnotation].flatMap { CellTranslation.name(for: $0) == name ? $0 : nil } ?? name,
      status: status(of: machine), memSizeMb: UInt32(clamping: (machine.spec.memory ?? 512 << 20) >> 20),
      vcpuCount: UInt32(clamping: machine.spec.cpus ?? 1),
      kernelImgPath: machine.spec.kernel?.path ?? annotations[kernelAnnotation] ?? "",
      rootDirPath: root?["source"]?.stringValue ?? annotations[rootAnnotation] ?? "")
  }

  private static func status(of machine: Typed<V1.Machine>) -> String {
    if machine.phase == "Paused" || machine.phase == "Hibernated" { return "Paused" }
    if machine.status.booted != nil { return "Running" }
    return machine.metadata.generation == 1 && machine.status.lastLoss == nil ? "Created" : "Shutdown"
  }
}
