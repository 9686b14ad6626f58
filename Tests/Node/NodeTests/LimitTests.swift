import Deadlines
import Glibc
import Linux
import System
import Testing

@testable import Node

@Suite struct LimitTests {
  static let eater = "import time\nb=[]\nwhile True: b.append(bytearray(4<<20))"

  @Test func memoryOfAProcess() async throws {
    try await TestNode.with { node, _ in
      var cell = CellConfiguration(id: "c")
      cell.limits.memoryMax = 512 << 20
      _ = try await node.createCell(cell)
      var eater = ProcessConfiguration(id: "eater", arguments: ["/usr/bin/python3", "-c", LimitTests.eater])
      eater.limits.memoryMax = 48 << 20
      try await node.startProcess(cell: "c", eater)
      let state = try await node.waitForExit(cell: "c", process: "eater")
      #expect(state.exitReason == .outOfMemory(.process(bytes: 48 << 20)))
      #expect(try await node.status(cell: "c").phase == .running)
    }
  }

  @Test func memoryOfACell() async throws {
    try await TestNode.with { node, _ in
      var cell = CellConfiguration(id: "c")
      cell.limits.memoryMax = 64 << 20
      _ = try await node.createCell(cell)
      let (_, reason) = try await node.run("exec /usr/bin/python3 -c '\(LimitTests.eater)'", cell: "c")
      #expect(reason == .outOfMemory(.cell(bytes: 64 << 20)))
      // A later SIGKILL is not reported as out of memory.
      #expect(try await node.run("kill -9 $$", cell: "c", id: "q").reason == .signal(9))
      let stats = try await node.stats(cell: "c")
      #expect(stats.memoryPeakBytes ?? 0 > 32 << 20)
    }
  }

  /// A command gets copies of its cell's limits, which nothing updates after its end.
  @Test func copiedLimitsEndWithACommand() async throws {
    try await TestNode.with { node, _ in
      var cell = CellConfiguration(id: "c")
      cell.limits.memoryMax = 32 << 20
      cell.limits.cpuQuotaMicroseconds = 100_000
      _ = try await node.createCell(cell)
      let eat = "/usr/bin/python3 -c 'bytes([1]) * (64 << 20)'"
      let descendant = "until [ -e /tmp/go ]; do sleep 0.01; done; \(eat); echo $? >/tmp/status"
      for script in ["(\(descendant)) &", "true"] {
        let session = try await node.exec(cell: "c", ProcessConfiguration(id: "", arguments: ["sh", "-c", script]))
        #expect(await session.waitForExit() == .code(0))
      }
      cell.limits.memoryMax = 256 << 20
      cell.limits.cpuQuotaMicroseconds = 90_000
      _ = try await node.updateCell("c", limits: cell.limits, ports: [], labels: [:])
      let wait =
        "touch /tmp/go; until [ -s /tmp/status ] || [ $((i += 1)) = 3000 ]; do sleep 0.01; done; cat /tmp/status"
      #expect(try await node.run(wait, cell: "c").text == "0\n")
    }
  }

  @Test func processes() async throws {
    try await TestNode.with { node, _ in
      var cell = CellConfiguration(id: "c")
      cell.limits.processesMax = 8
      _ = try await node.createCell(cell)
      let (text, _) = try await node.run("for i in 1 2 3 4 5 6 7 8 9 10; do sleep 5 & done 2>&1; echo done", cell: "c")
      #expect(text.contains("Cannot fork") || text.contains("Resource temporarily unavailable"), "\(text)")
    }
  }

  @Test func cpu() async throws {
    try await TestNode.with { node, _ in
      var cell = CellConfiguration(id: "c")
      cell.limits.cpuQuotaMicroseconds = 10_000
      cell.limits.cpuWeight = 50
      _ = try await node.createCell(cell)
      var spin = ProcessConfiguration(id: "spin", arguments: ["sh", "-c", "while :; do :; done"])
      // Above the limit of its cell, the cell's limit applies.
      spin.limits.cpuQuotaMicroseconds = 50_000
      try await node.startProcess(cell: "c", spin)
      var stats = try await node.stats(cell: "c")
      let deadline = TestDeadline()
      while !deadline.hasPassed, stats.throttledPeriods ?? 0 == 0 || stats.cpuNanoseconds == 0 {
        try await Task.sleep(for: .milliseconds(20))
        stats = try await node.stats(cell: "c")
      }
      #expect(stats.throttledPeriods ?? 0 > 0 && stats.cpuNanoseconds > 0)
      #expect(stats.tasks ?? 0 >= 1 && stats.memoryBytes ?? 0 > 0)
      let own = try await node.stats(cell: "c", process: "spin")
      #expect(own.cpuNanoseconds > 0 && own.memoryBytes ?? 0 > 0)
    }
  }

  /// Only cgroup v2 has this limit.
  @Test func memoryHighIsSetOrRefusedByName() async throws {
    let hierarchy = try CgroupHierarchy.detect()
    let isAvailable = hierarchy.unifiedControllers.contains("memory")
    try await TestNode.with { node, test in
      var cell = CellConfiguration(id: "c")
      cell.limits.memoryHigh = 64 << 20
      do {
        _ = try await node.createCell(cell)
        try #require(isAvailable, "a limit that cannot be held was accepted")
        let driver = CgroupDriver(hierarchy: hierarchy, parent: "aether-\(test.instance)")
        let group = try #require(driver.find("c"))
        #expect(try Files.text(group.unifiedDirectory + "/memory.high") == "\(64 << 20)")
      } catch NodeError.unavailable(let feature, let reason) where !isAvailable {
        #expect(feature == "limits.memoryHigh" && reason.contains("cgroup v2"))
      }
    }
  }
}
