import Hypervisors
import Testing

@Test(arguments: [
  ("qemu", "QEMU emulator version 6.2.0 (Debian 1:6.2+dfsg-2ubuntu6)", false),
  ("qemu", "QEMU emulator version 7.2.22 (Debian 1:7.2+dfsg-7)\nCopyright 1.0", true),
  ("qemu", "QEMU emulator version 10.0.2", true), ("firecracker", "Firecracker v1.13.9", false),
  ("firecracker", "Firecracker v1.14.0", true), ("firecracker", "Firecracker v1.16.1", false),
  ("firecracker", "Firecracker v1.16.2-dev", true), ("cloud-hypervisor", "cloud-hypervisor v51.1", false),
  ("cloud-hypervisor", "cloud-hypervisor v52.0", true),
])
func versionsAreJudged(name: String, output: String, works: Bool) throws {
  let driver = try #require(hypervisors.first { $0.name == name })
  #expect((driver.versions(insteadOf: try #require(HypervisorVersion(output))) == nil) == works)
}
