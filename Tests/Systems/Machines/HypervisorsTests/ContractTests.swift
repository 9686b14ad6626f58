import Hypervisors
import JSON
import Testing

let httpDrivers = ["firecracker", "cloud-hypervisor"]

func hypervisor(_ name: String) -> any Hypervisor { hypervisors.first { $0.name == name }! }

@Suite struct ContractTests {
  @Test(arguments: httpDrivers, [false, true]) func lifecycle(name: String, restores: Bool) throws {
    let driver = hypervisor(name)
    try StrictAPI.run(for: driver) { api, sockets in
      try restores ? driver.restore(.large, from: "unused", sockets) : driver.boot(.large, sockets)
      #expect(api.state == (restores ? .paused : .running))
      for isPaused in [true, true, false, false] {
        try driver.setPaused(isPaused, sockets)
        #expect(api.state == (isPaused ? .paused : .running))
        if isPaused { try driver.save(sockets) }
      }
      try driver.setMemory(bytes: 13 << 30, .large, sockets)
      try driver.pressPowerButton(sockets)
    }
  }

  @Test(arguments: httpDrivers) func refusalsAreThrown(name: String) throws {
    let driver = hypervisor(name)
    var invalid = Hardware.large
    invalid.cpuCount = 0
    try StrictAPI.run(for: driver) { _, sockets in
      #expect(throws: MachineError.self) { try driver.boot(invalid, sockets) }
      #expect(throws: MachineError.self) { try driver.setPaused(true, sockets) }
      try driver.boot(.large, sockets)
      #expect(throws: MachineError.self) { try driver.save(sockets) }
      #expect(throws: MachineError.self) { try driver.restore(.large, from: "unused", sockets) }
    }
  }

  @Test(arguments: [false, true]) func firecrackerGetsTheHardware(isForeign: Bool) throws {
    let (driver, hardware) = (Firecracker(), isForeign ? Hardware.foreign : .large)
    #expect(driver.arguments(hardware, restores: false).contains("--enable-pci") == isForeign)
    try StrictAPI.run(for: driver) { api, sockets in
      try driver.boot(hardware, sockets)
      try driver.setMemory(bytes: 5 << 30, hardware, sockets)
      #expect(api["PUT /machine-config"] == ["vcpu_count": 2, "mem_size_mib": 12288])
      #expect(api["PATCH /balloon"] == ["amount_mib": 7168])
      #expect(api["PUT /boot-source"]["initrd_path"]?.stringValue == hardware.initrd)
      #expect(api["PUT /boot-source"]["boot_args"]!.text().contains(" console=ttyS0 "))
      #expect(api["PUT /drives/disk0"]["is_read_only"] == true)
      #expect(api["PUT /drives/disk1"]["cache_type"] == "Writeback")
      #expect(api["PUT /vsock"].isNull == isForeign)
      try driver.setPaused(true, sockets)
      try driver.save(sockets)
      let files = ["snapshot_path", "mem_file_path"].compactMap { api["PUT /snapshot/create"][$0]?.stringValue }
      #expect(files == driver.stateFiles.map { "/machine/saved/" + $0 })
    }
  }

  @Test(arguments: [false, true], [false, true]) func cloudHypervisorGetsTheHardware(isForeign: Bool, shares: Bool)
    throws
  {
    let driver = CloudHypervisor()
    var hardware = isForeign ? Hardware.foreign : .large
    hardware.sharesFolder = shares
    try StrictAPI.run(for: driver) { api, sockets in
      try driver.boot(hardware, sockets)
      try driver.setMemory(bytes: 5 << 30, hardware, sockets)
      let machine = api["PUT /api/v1/vm.create"].objectValue!
      #expect(machine["memory"] == ["size": 12_884_901_888, "shared": .bool(shares)])
      #expect(api["PUT /api/v1/vm.resize"] == ["desired_balloon": 7_516_192_768])
      #expect(machine["payload"]?["initramfs"]?.stringValue == hardware.initrd)
      #expect(machine["disks"]?.arrayValue?.first == ["path": "/machine/root", "readonly": true, "image_type": "Raw"])
      #expect(machine.names.filter { machine[$0]?["mode"] == "Tty" } == [isForeign ? "console" : "serial"])
      #expect(machine.names.contains("vsock") != isForeign)
      #expect(machine.names.contains("fs") == shares)
    }
  }
}
