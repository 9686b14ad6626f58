import Glibc
import JSON
import System

/// QEMU's machine type `microvm`, controlled by QMP.
public struct QEMU: Hypervisor {
  public let name = "qemu"
  public let program = "qemu-system-x86_64"
  public let features: HypervisorFeatures = [.emulation, .memoryFile, .diskOverlays, .sharedFolders, .waitsForSpace]
  public let stateFiles = ["state"]

  public init() {}

  public func arguments(_ hardware: Hardware, restores: Bool) -> [String] {
    var options = board(hardware) + devices(hardware)
    if restores {
      options.append(("incoming", "defer"))
    } else {
      options += [("kernel", hardware.kernel), ("append", hardware.kernelArguments.joined(separator: " "))]
      if let initrd = hardware.initrd { options.append(("initrd", initrd)) }
    }
    return ["-nodefaults", "-no-user-config", "-no-reboot", "-S"] + options.flatMap { ["-" + $0, $1] }
  }

  public func environment(_ hardware: Hardware) -> [String: String] {
    hardware.memory == .sharedFile ? Jailed.preload : [:]
  }

  private func board(_ hardware: Hardware) -> [(String, String)] {
    let memory =
      switch hardware.memory {
      case .anonymous: hardware.sharesFolder ? "memfd,share=on" : "ram"
      // Aligned, a huge page of the file is mapped at once. Otherwise the first write to each of its 512 pages makes the
      // file system go through all of them.
      case .ownFile: "file,mem-path=\(Jailed.memory),share=on,align=2M"
      case .sharedFile: "file,mem-path=\(Jailed.memory),share=off"
      }
    // An emulated guest has no clock without PIT, PIC and RTC, and Debian's kernel finds virtio devices by ACPI only.
    // Merged pages would tell one guest what another has in memory.
    let machine = "microvm,acpi=on,pit=on,pic=on,rtc=on,mem-merge=off,suppress-vmdesc=on"
    return [
      ("M", "\(machine),memory-backend=memory,pcie=\(hardware.isForeign ? "on" : "off")"),
      // SeaBIOS, the default of most distributions, keeps its ACPI tables where QEMU loads the end of the initrd.
      ("bios", "qboot.rom"),
      ("accel", hardware.usesKVM ? "kvm" : "tcg,tb-size=128"),
      // Emulated, five levels of page tables and copies by string instructions are slower than what they replace.
      // A kernel that finds FSRM without ERMS hangs.
      ("cpu", hardware.usesKVM ? "host,-vmx,-svm" : "max,-la57,-erms,-fsrm,-svm"),
      ("smp", "\(hardware.cpuCount)"), ("m", "\(hardware.memoryBytes >> 20)M"),
      ("object", "memory-backend-\(memory),id=memory,size=\(hardware.memoryBytes)"),
      ("global", "virtio-mmio.force-legacy=false"), ("global", "migration.send-configuration=off"),
      // A restored guest need not announce its hardware address: its only neighbour has that configured.
      ("global", "migration.announce-rounds=0"),
      ("sandbox", "on,obsolete=deny,elevateprivileges=deny,spawn=deny,resourcecontrol=deny"),
      ("display", "none"), ("qmp", "unix:\(Jailed.sockets)/qmp,server=on,wait=off"),
    ]
  }

  private func devices(_ hardware: Hardware) -> [(String, String)] {
    let bus = hardware.isForeign ? "pci,romfile=" : "device"
    var options = [
      ("chardev", "stdio,id=console,signal=off"), ("device", "virtio-serial-\(bus),max_ports=3"),
      hardware.usesVirtioConsole ? ("device", "virtconsole,chardev=console") : ("serial", "chardev:console"),
      ("netdev", "tap,id=net,ifname=\(hardware.tap),script=no,downscript=no"),
      ("device", "virtio-net-\(bus),netdev=net,mac=\(hardware.hardwareAddress)"),
      // Reported pages would become holes in a memory file, whose space is reserved.
      ("device", "virtio-balloon-\(bus),free-page-reporting=\(hardware.memory == .anonymous ? "on" : "off")"),
    ]
    for (index, disk) in hardware.disks.enumerated() {
      // A full disk on the node pauses the guest. With an error instead, its kernel would drop data that programs have
      // written already, and make its file system read-only.
      let access = disk.isReadOnly ? "readonly=on,file.locking=off" : "discard=unmap,werror=enospc"
      options += [
        ("drive", "if=none,id=disk\(index),file=\(disk.path),format=\(disk.isOverlay ? "qcow2" : "raw"),\(access)"),
        ("device", "virtio-blk-\(bus),drive=disk\(index)"),
      ]
    }
    for channel in GuestChannel.allCases where !hardware.isForeign {
      options += [
        ("chardev", "socket,id=\(channel),path=\(Jailed.sockets)/\(channel),server=on,wait=off"),
        ("device", "virtserialport,chardev=\(channel),nr=\(channel.rawValue)"),
      ]
    }
    if hardware.isForeign { options.append(("device", "virtio-rng-\(bus)")) }
    if hardware.sharesFolder {
      options += [
        ("chardev", "socket,id=files,path=\(Jailed.fileServer)"),
        ("device", "vhost-user-fs-\(bus),chardev=files,tag=\(Jailed.shareTag)"),
      ]
    }
    return options
  }

  public func boot(_ hardware: Hardware, _ sockets: Sockets) throws { try setPaused(false, sockets) }

  public func restore(_ hardware: Hardware, from saved: String, _ sockets: Sockets) throws {
    let monitor = try Monitor(sockets)
    let state = try FileDescriptor.open(saved + "/state", O_RDONLY | O_NOFOLLOW | O_NONBLOCK)
    try monitor.call("getfd", ["fdname": "state"], descriptors: [state.raw])
    try monitor.call("migrate-incoming", ["uri": "fd:state"])
    while try monitor.call("query-status")["status"] == "inmigrate" { usleep(200) }
  }

  public func setPaused(_ isPaused: Bool, _ sockets: Sockets) throws {
    try Monitor(sockets).call(isPaused ? "stop" : "cont")
  }

  public func isWaitingForSpace(_ sockets: Sockets) throws -> Bool {
    try Monitor(sockets).call("query-status")["status"] == "io-error"
  }

  /// Despite its name the command works without Xen. It is the only one that leaves out privately mapped memory.
  public func save(_ sockets: Sockets) throws {
    try Monitor(sockets).call("xen-save-devices-state", ["filename": .string(Jailed.saved + "/state"), "live": false])
  }

  public func setMemory(bytes: Int64, _ hardware: Hardware, _ sockets: Sockets) throws {
    try Monitor(sockets).call("balloon", ["value": .integer(bytes)])
  }

  public func pressPowerButton(_ sockets: Sockets) throws { try Monitor(sockets).call("system_powerdown") }

  public func connect(_ channel: GuestChannel, _ sockets: Sockets) throws -> Channel {
    try sockets.connect("\(channel)")
  }
}

/// A QMP session.
private struct Monitor {
  private let channel: Channel

  init(_ sockets: Sockets) throws {
    channel = try sockets.connect("qmp")
    _ = try channel.readLine()
    try call("qmp_capabilities")
  }

  @discardableResult
  func call(_ command: String, _ arguments: JSON = [:], descriptors: [Int32] = []) throws -> JSON {
    let request: JSON = ["execute": .string(command), "arguments": arguments]
    try channel.write(request.bytes(), descriptors: descriptors)
    // Events come in between.
    while true {
      let message = try JSON.parse(channel.readLine())
      if let result = message["return"] { return result }
      if let reason = message["error"]?["desc"]?.stringValue {
        throw MachineError("QEMU refused \(command): \(reason.prefix(300))")
      }
    }
  }
}
