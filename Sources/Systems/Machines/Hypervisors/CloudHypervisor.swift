import JSON

/// Cloud Hypervisor, controlled through its HTTP API.
///
/// The process ends when the guest powers off, but not when it reboots. The console takes no input from a pipe.
public struct CloudHypervisor: Hypervisor {
  public let name = "cloud-hypervisor"
  public let program = "cloud-hypervisor"
  public let features: HypervisorFeatures = [.sharedFolders, .terminalConsole]
  public let stateFiles = ["config.json", "state.json", "memory-ranges"]

  /// An error is a list of messages, each caused by the next.
  let api = HTTPAPI(title: "Cloud Hypervisor", prefix: "/api/v1") {
    $0.arrayValue?.compactMap(\.stringValue).joined(separator: ": ")
  }
  private let savedURL = JSON.string("file://" + Jailed.saved)

  public init() {}

  public func arguments(_ hardware: Hardware, restores: Bool) -> [String] {
    ["--api-socket", "path=" + HTTPAPI.socketPath]
  }

  public func boot(_ hardware: Hardware, _ sockets: Sockets) throws {
    try api.call("PUT", "/vm.create", configuration(hardware), on: sockets)
    try api.call("PUT", "/vm.boot", on: sockets)
  }

  func configuration(_ hardware: Hardware) -> JSON {
    var payload: JSONObject = [
      "kernel": .string(hardware.kernel), "cmdline": .string(hardware.kernelArguments.joined(separator: " ")),
    ]
    if let initrd = hardware.initrd { payload["initramfs"] = .string(initrd) }
    let cpus = JSON.integer(Int64(hardware.cpuCount))
    // Without a type, the format would be guessed from what the guest has written.
    let disks: [JSON] = hardware.disks.map {
      ["path": .string($0.path), "readonly": .bool($0.isReadOnly), "image_type": "Raw"]
    }
    var machine: JSONObject = [
      "payload": .object(payload), "disks": .array(disks),
      "cpus": ["boot_vcpus": cpus, "max_vcpus": cpus, "nested": false],
      // virtiofsd maps the guest's memory.
      "memory": ["size": .integer(hardware.memoryBytes), "shared": .bool(hardware.sharesFolder)],
      "net": [["tap": .string(hardware.tap), "mac": .string(hardware.hardwareAddress)]],
      "balloon": ["size": 0, "free_page_reporting": true],
      "serial": ["mode": hardware.usesVirtioConsole ? "Null" : "Tty"],
      "console": ["mode": hardware.usesVirtioConsole ? "Tty" : "Off"],
    ]
    if !hardware.isForeign {
      machine["vsock"] = ["cid": .integer(HybridVsock.guestCID), "socket": .string(HybridVsock.socketPath)]
    }
    if hardware.sharesFolder {
      machine["fs"] = [
        ["tag": .string(Jailed.shareTag), "socket": .string(Jailed.fileServer), "num_queues": 1, "queue_size": 1024]
      ]
    }
    return .object(machine)
  }

  /// The tap device must have the MAC address of the saved machine's tap: changing it would need `CAP_NET_ADMIN`.
  public func restore(_ hardware: Hardware, from saved: String, _ sockets: Sockets) throws {
    try api.call("PUT", "/vm.restore", ["source_url": savedURL], on: sockets, patience: HTTPAPI.snapshotPatience)
  }

  public func setPaused(_ isPaused: Bool, _ sockets: Sockets) throws {
    // A transition to the current state is an error.
    let state = try api.call("GET", "/vm.info", on: sockets)["state"]?.stringValue
    guard state != (isPaused ? "Paused" : "Running") else { return }
    try api.call("PUT", isPaused ? "/vm.pause" : "/vm.resume", on: sockets)
  }

  public func save(_ sockets: Sockets) throws {
    try api.call("PUT", "/vm.snapshot", ["destination_url": savedURL], on: sockets, patience: HTTPAPI.snapshotPatience)
  }

  public func setMemory(bytes: Int64, _ hardware: Hardware, _ sockets: Sockets) throws {
    try api.call("PUT", "/vm.resize", ["desired_balloon": .integer(max(0, hardware.memoryBytes - bytes))], on: sockets)
  }

  public func pressPowerButton(_ sockets: Sockets) throws { try api.call("PUT", "/vm.power-button", on: sockets) }

  public func connect(_ channel: GuestChannel, _ sockets: Sockets) throws -> Channel {
    try HybridVsock.connect(channel, sockets)
  }
}
