import System
import Deadlines
import Glibc
import Linux
import Net
import Testing

@testable import Node

@Suite struct FailureTests {
  @Test func badRootIsUndone() async throws {
    try await TestNode.with { node, test in
      var cell = CellConfiguration(id: "c")
      cell.root = .directory("/no/such/root")
      await #expect(throws: NodeError.failed(step: "mount root file system", subject: "/no/such/root", errno: ENOENT)) {
        _ = try await node.createCell(cell)
      }
      #expect(test.leftovers() == [])
      cell.root = .host
      cell.mounts = [.bind(source: "/no/such/source", target: "/mnt")]
      await #expect(throws: NodeError.failed(step: "mount", subject: "/no/such/source", errno: ENOENT)) {
        _ = try await node.createCell(cell)
      }
      cell.mounts = []
      cell.namespaces.insert(.user)
      cell.root = .directory("/no/such/root")
      await #expect(throws: NodeError.failed(step: "mount root file system", subject: "/no/such/root", errno: ENOENT)) {
        _ = try await node.createCell(cell)
      }
      #expect(test.leftovers() == [])
    }
  }

  @Test func directoriesOfARemovedCellAreClosed() async throws {
    try await TestNode.with { node, test in
      func openCount() throws -> Int {
        let paths = try Files.names(in: "/proc/self/fd").map { name -> String in
          var bytes = [CChar](repeating: 0, count: 4096)
          let count = readlink("/proc/self/fd/" + name, &bytes, 4096)
          return String(decoding: bytes.prefix(max(0, count)).map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
        }
        return paths.filter { $0.hasPrefix(test.directory + "/state/cells/") }.count
      }
      _ = try await node.createCell(CellConfiguration(id: "c"))
      try await node.removeCell("c")
      #expect(test.leftovers() == [])
      var count = try openCount()
      let deadline = TestDeadline()
      while !deadline.hasPassed, count > 0 {
        try await Task.sleep(for: .milliseconds(10))
        count = try openCount()
      }
      #expect(count == 0)
    }
  }

  @Test func aTakenPortIsUndone() async throws {
    try await TestNode.with { node, test in
      let (listener, port) = try BoundSocket.open(SOCK_STREAM, "127.0.0.1", 0)
      defer { close(listener) }
      var cell = CellConfiguration(id: "c")
      cell.ports = [PublishedPort(hostPort: 0, cellPort: 1), PublishedPort(hostPort: port, cellPort: 80)]
      await #expect(throws: NodeError.failed(step: "listen", subject: "127.0.0.1:\(port)", errno: EADDRINUSE)) {
        _ = try await node.createCell(cell)
      }
      #expect(test.leftovers() == [])
    }
  }

  @Test func badProcessesAreUndone() async throws {
    try await TestNode.with { node, _ in
      _ = try await node.createCell(CellConfiguration(id: "c"))
      func start(_ change: (inout ProcessConfiguration) -> Void) async -> NodeError? {
        var configuration = ProcessConfiguration(id: "p", arguments: ["true"])
        change(&configuration)
        do throws(NodeError) {
          try await node.startProcess(cell: "c", configuration)
          return nil
        } catch {
          return error
        }
      }
      #expect(
        await start { $0.arguments = ["/no/such"] } == .failed(step: "execute", subject: "/no/such", errno: ENOENT))
      #expect(
        await start { $0.arguments = ["nosuchprogram"] }
          == .failed(step: "execute", subject: "nosuchprogram", errno: ENOENT))
      #expect(await start { $0.arguments = ["/etc"] } == .failed(step: "execute", subject: "/etc", errno: EACCES))
      #expect(
        await start { $0.directory = "/no/such" }
          == .failed(step: "enter directory", subject: "/no/such", errno: ENOENT))
      #expect(
        await start { $0.arguments = [] }
          == .invalid(field: "command", message: "a program is needed, since the cell has no entry point"))
      #expect(await start { $0.id = "../x" }?.code == "invalid")
      #expect(await start { $0.arguments = ["true", String(repeating: "x", count: 200_000)] }?.code == "invalid")
      #expect(await start { $0.resourceLimits = [ResourceLimit(.openFiles, soft: 5, hard: 4)] }?.code == "invalid")
      #expect(try await node.status(cell: "c").processes == [])
      #expect(await start { _ in } == nil)
      _ = try await node.waitForExit(cell: "c", process: "p")
      try await node.startProcess(cell: "c", ProcessConfiguration(id: "q", arguments: ["sleep", "100"]))
      #expect(await start { $0.id = "q" } == .processExists("q"))
      await #expect(throws: NodeError.stillRunning("q")) { try await node.removeProcess(cell: "c", process: "q") }
    }
  }

  @Test(arguments: ["", ".x", "a/b", "_", "x y", "ä", String(repeating: "x", count: 129)])
  func badNames(_ id: String) async throws {
    #expect(throws: NodeError.self) { try CellConfiguration(id: id).validate() }
  }

  @Test func cellsAreUnique() async throws {
    try await TestNode.with { node, _ in
      _ = try await node.createCell(CellConfiguration(id: "c"))
      await #expect(throws: NodeError.cellExists("c")) { _ = try await node.createCell(CellConfiguration(id: "c")) }
      try await node.removeCell("c")
      try await node.removeCell("c")
      await #expect(throws: NodeError.noSuchCell("c")) { _ = try await node.status(cell: "c") }
    }
  }

  @Test func manyCyclesLeaveNothing() async throws {
    try await TestNode.with { node, test in
      let descriptors = try Files.names(in: "/proc/self/fd").count
      try await withThrowingTaskGroup(of: Void.self) { group in
        for worker in 0..<4 {
          group.addTask {
            for round in 0..<50 {
              var cell = CellConfiguration(id: "c\(worker)-\(round)")
              cell.root = .directory("/", .overlay(upper: nil))
              if round % 2 == 0 { cell.limits.memoryMax = 64 << 20 }
              _ = try await node.createCell(cell)
              let (_, reason) = try await node.run("exit \(round)", cell: cell.id)
              #expect(reason == .code(Int32(round)))
              try await node.removeCell(cell.id)
            }
          }
        }
        try await group.waitForAll()
      }
      #expect(test.leftovers() == [])
      // Other suites run concurrently; a leak would show up as hundreds of descriptors.
      #expect(try Files.names(in: "/proc/self/fd").count < descriptors + 150)
    }
  }
}
