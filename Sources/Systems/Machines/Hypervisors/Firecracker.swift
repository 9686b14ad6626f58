import JSON

/// Firecracker, controlled through its HTTP API.
///
/// The process ends when the guest reboots, but not when it powers off. Saving closes the guest's channels.
public struct Firecracker: Hypervisor {
  public let name = "firecracker"
  public let program = "firecracker"
  public let features: HypervisorFeatures = []
  public let stateFiles = ["state", "pages"]

  let api = HTTPAPI(title: "Firecracker") { $0["fault_message"]?.stringValue }
  private let state = JSON.string(Jailed.saved + "/state")
  private let pages = JSON.string(Jailed.saved + "/pages")

  public init() {}

  public func arguments(_ hardware: Hardware, restores: Bool) -> [String] {
    // Its log shares the standard output with the console.
    ["--api-sock", HTTPAPI.socketPath, "--level", "Error"] + (hardware.isForeign ? ["--enable-pci"] : [])
  }

  public func boot(_ hardware: Hardware, _ sockets: Sockets) throws {
    for (path, body) in configuration(hardware) { try api.call("PUT", path, body, on: sockets) }
    try api.call("PUT", "/actions", ["action_type": "InstanceStart"], on: sockets)
  }

  func configuration(_ hardware: Hardware) -> [(path: String, body: JSON)] {
    var source: JSONObject = [
      "kernel_image_path": .string(hardware.kernel), "boot_args": .string(commandLine(hardware)),
    ]
    if let initrd = hardware.initrd { source["initrd_path"] = .string(initrd) }
    let size: JSON = [
      "vcpu_count": .integer(Int64(hardware.cpuCount)), "mem_size_mib": .integer(hardware.memoryBytes >> 20),
    ]
    let link: JSON = [
      "iface_id": "net", "host_dev_name": .string(hardware.tap), "guest_mac": .string(hardware.hardwareAddress),
    ]
    let vsock: JSON = ["guest_cid": .integer(HybridVsock.guestCID), "uds_path": .string(HybridVsock.socketPath)]
    var resources: [(String, JSON)] = [
      ("/machine-config", size), ("/boot-source", .object(source)), ("/network-interfaces/net", link),
      ("/balloon", ["amount_mib": 0, "deflate_on_oom": false, "free_page_reporting": true]),
      hardware.isForeign ? ("/entropy", [:]) : ("/vsock", vsock),
    ]
    for (index, disk) in hardware.disks.enumerated() {
      // A root device would add `root=` to the kernel's arguments. With the default cache type, nothing is flushed.
      let drive: JSON = [
        "drive_id": .string("disk\(index)"), "path_on_host": .string(disk.path), "is_read_only": .bool(disk.isReadOnly),
        "is_root_device": false, "cache_type": "Writeback",
      ]
      resources.append(("/drives/disk\(index)", drive))
    }
    return resources
  }

  /// The keyboard controller resets the machine but is too incomplete to be probed, and there is no virtio console.
  private func commandLine(_ hardware: Hardware) -> String {
    (["reboot=k i8042.noaux i8042.nomux i8042.dumbkbd"] + hardware.kernelArguments).joined(separator: " ")
      .replacing("console=hvc0", with: "console=ttyS0")
  }

  /// The saved memory is mapped privately, so its file must not change while the process lives.
  public func restore(_ hardware: Hardware, from saved: String, _ sockets: Sockets) throws {
    let memory: JSON = ["backend_type": "File", "backend_path": pages]
    try api.call(
      "PUT", "/snapshot/load", ["snapshot_path": state, "mem_backend": memory, "resume_vm": false], on: sockets)
  }

  public func setPaused(_ isPaused: Bool, _ sockets: Sockets) throws {
    try api.call("PATCH", "/vm", ["state": isPaused ? "Paused" : "Resumed"], on: sockets)
  }

  public func save(_ sockets: Sockets) throws {
    let snapshot: JSON = ["snapshot_type": "Full", "snapshot_path": state, "mem_file_path": pages]
    try api.call("PUT", "/snapshot/create", snapshot, on: sockets, patience: HTTPAPI.snapshotPatience)
  }

  public func setMemory(bytes: Int64, _ hardware: Hardware, _ sockets: Sockets) throws {
    try api.call("PATCH", "/balloon", ["amount_mib": .integer(max(0, hardware.memoryBytes - bytes) >> 20)], on: sockets)
  }

  /// There is no such button. Ctrl-Alt-Del asks the guest to reboot, which ends the process.
  public func pressPowerButton(_ sockets: Sockets) throws {
    try api.call("PUT", "/actions", ["action_type": "SendCtrlAltDel"], on: sockets)
  }

  public func connect(_ channel: GuestChannel, _ sockets: Sockets) throws -> Channel {
    try HybridVsock.connect(channel, sockets)
  }
}
