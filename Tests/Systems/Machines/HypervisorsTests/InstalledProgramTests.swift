import Foundation
import JSON
import Testing

@testable import Hypervisors

/// The real programs accept the arguments and the configuration. No guest is started.
@Suite struct InstalledProgramTests {
  /// There is no jail: `body` gets a function that moves the jail's paths into a temporary directory.
  private func run(_ driver: any Hypervisor, _ body: (Sockets, (JSON) throws -> JSON) throws -> Void) throws {
    try withDirectory { directory in
      func moved(_ text: String) -> String { text.replacing(/\/(run|machine)\//, with: directory + "/") }
      for file in ["kernel", "initrd", "root", "disk"] {
        try Data(count: 4096).write(to: URL(filePath: "\(directory)/\(file)"))
      }
      let process = Process()
      process.executableURL = URL(filePath: driver.path!)
      process.arguments = driver.arguments(.large, restores: false).map(moved)
      process.standardInput = Pipe()
      try process.run()
      defer {
        if process.isRunning { kill(process.processIdentifier, SIGKILL) }
        process.waitUntilExit()
      }
      try body(Sockets(directory: directory) { process.isRunning }) { try JSON.parse(moved($0.text())) }
    }
  }

  @Test(.enabled(if: Firecracker().path != nil, "Firecracker is not installed")) func firecracker() throws {
    let driver = Firecracker()
    try run(driver) { sockets, moved in
      // The tap device would be opened at once, which needs privileges.
      for (path, body) in driver.configuration(.large) where !path.hasPrefix("/network") {
        try driver.api.call("PUT", path, moved(body), on: sockets)
      }
      let machine = try driver.api.call("GET", "/machine-config", on: sockets)
      #expect(machine["mem_size_mib"] == 12288)
      #expect(throws: MachineError.self) { try driver.setPaused(true, sockets) }
    }
  }

  /// It opens KVM before it serves its API.
  @Test(
    .enabled(
      if: CloudHypervisor().path != nil && access("/dev/kvm", R_OK | W_OK) == 0, "needs Cloud Hypervisor and KVM"))
  func cloudHypervisor() throws {
    let driver = CloudHypervisor()
    try run(driver) { sockets, moved in
      try driver.api.call("PUT", "/vm.create", moved(driver.configuration(.large)), on: sockets)
      let machine = try driver.api.call("GET", "/vm.info", on: sockets)
      #expect(machine["config"]?["memory"]?["size"] == 12_884_901_888)
      #expect(throws: MachineError.self) { try driver.setPaused(true, sockets) }
    }
  }
}
