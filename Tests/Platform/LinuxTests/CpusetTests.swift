import Glibc
import System
import Testing

@testable import Linux

@Suite struct CpusetTests {
  /// Plain folders stand in for the v1 hierarchy, which not every host has. Like new groups, they have empty lists.
  @Test func aGroupBelowOneThatIsStillBeingCreatedGetsProcessors() throws {
    let mount = "/tmp/aether-cpuset-\(getpid())"
    defer { try? Files.removeTree(mount) }
    for (group, list) in [("top", "0-3"), ("top/pod", ""), ("top/pod/new", ""), ("top/pod/pinned", "1")] {
      try Files.makeDirectories("\(mount)/\(group)", mode: 0o755)
      for file in ["cpuset.cpus", "cpuset.mems"] {
        try Files.replace("\(mount)/\(group)/\(file)", with: Array(list.utf8), mode: 0o644, durable: false)
      }
    }
    let hierarchy = CgroupHierarchy(unified: mount, unifiedControllers: [], legacy: ["cpuset": mount])
    for (group, list) in [("pod/new", "0-3"), ("pod/pinned", "1")] {
      try CgroupDriver(hierarchy: hierarchy, parent: "top").makeLegacy(group, "cpuset")
      #expect(try Files.text("\(mount)/top/\(group)/cpuset.cpus") == list)
      #expect(try Files.text("\(mount)/top/\(group)/cpuset.mems") == list)
    }
  }
}
