import Linux
import System
import Testing

@testable import Node

@Suite struct NestedCellTests {
  private func cell(_ id: String, in parent: String? = nil, memory: UInt64? = nil) -> CellConfiguration {
    var cell = CellConfiguration(id: id)
    cell.ancestors = parent.map { [$0] } ?? []
    cell.limits.memoryMax = memory
    return cell
  }

  @Test func limitsOfTheOuterCellHold() async throws {
    try await TestNode.with { node, _ in
      _ = try await node.createCell(cell("a", memory: 64 << 20))
      _ = try await node.createCell(cell("b", in: "a"))
      let deepest = try await node.createCell(cell("c", in: "b", memory: 1 << 30))
      #expect(deepest.configuration.ancestors == ["a", "b"])
      let (_, reason) = try await node.run("exec /usr/bin/python3 -c '\(LimitTests.eater)'", cell: "c")
      guard case .outOfMemory = reason else {
        Issue.record("the process ended with \(String(describing: reason))")
        return
      }
      #expect(try await node.run("echo on", cell: "c", id: "q").text == "on\n")
      #expect(try await node.stats(cell: "a").memoryPeakBytes ?? 0 > 32 << 20)
    }
  }

  @Test func containersShareTheNamespacesOfTheirPod() async throws {
    try await TestNode.with { node, _ in
      var pod = cell("pod")
      (pod.isPod, pod.hostname) = (true, "shop")
      _ = try await node.createCell(pod)
      var seen: [[Substring]] = []
      for id in ["a", "b"] {
        _ = try await node.createCell(cell(id, in: "pod"))
        let script = "cd /proc/self/ns; hostname; readlink net ipc uts user mnt pid"
        seen.append(try await node.run(script, cell: id).text.split(separator: "\n"))
      }
      #expect(seen[0].first == "shop")
      #expect(zip(seen[0], seen[1]).map { $0 == $1 } == [true, true, true, true, true, false, false])
      var published = cell("c", in: "pod")
      published.ports = [PublishedPort(hostPort: 0, cellPort: 80)]
      await #expect(throws: NodeError.self) { try await node.createCell(published) }
    }
  }

  @Test func endWithTheOuterCell() async throws {
    try await TestNode.with { node, _ in
      _ = try await node.createCell(cell("a"))
      _ = try await node.createCell(cell("b", in: "a"))
      try await node.startProcess(cell: "b", ProcessConfiguration(id: "p", arguments: ["sleep", "1000"]))
      let events = node.events()
      try await node.removeCell("a")
      for await event in events where event == .cellLost("b") { break }
      #expect(try await node.status(cell: "b").phase == .lost)
      await #expect(throws: NodeError.noSuchCell("a")) { try await node.createCell(cell("d", in: "a")) }
    }
  }

  @Test func survivesTheDaemon() async throws {
    let test = try TestNode()
    var node = try await test.start()
    _ = try await node.createCell(cell("a"))
    _ = try await node.createCell(cell("b", in: "a"))
    try await node.startProcess(cell: "b", ProcessConfiguration(id: "p", arguments: ["sleep", "1000"]))
    await node.shutdown()
    node = try await test.start()
    #expect(node.adoption.adopted == ["a", "b"])
    #expect(try await node.status(cell: "b").configuration.ancestors == ["a"])
    #expect(try await node.run("echo on", cell: "b", id: "q").text == "on\n")
    // The configuration of the inner one is lost: nothing of it stays.
    await node.shutdown()
    try Files.removeTree(test.options.directories.cell("b"))
    node = try await test.start()
    #expect(node.adoption.adopted == ["a"] && node.adoption.removed == ["b"])
    try await test.finish(node)
  }

  @Test func programsOfAnImage() async throws {
    try await TestNode.with { node, _ in
      var cell = cell("a")
      cell.defaults.entryPoint = ["/bin/sh", "-c"]
      cell.defaults.arguments = ["echo $GREETING from $(pwd) as $(id -u):$(id -g)"]
      cell.defaults.environment = ["GREETING": "hello"]
      cell.defaults.directory = "/usr"
      cell.defaults.user = "daemon"
      _ = try await node.createCell(cell)
      func output(_ arguments: [String], _ change: (inout ProcessConfiguration) -> Void = { _ in }) async throws
        -> String
      {
        var program = ProcessConfiguration(id: "x", arguments: arguments)
        program.inherited = [.entryPoint, .directory, .user]
        change(&program)
        let (output, errors, _) = try await node.exec(cell: "a", program).collect()
        return String(decoding: output + errors, as: UTF8.self)
      }
      #expect(try await output([]) == "hello from /usr as 1:1\n")
      #expect(try await output(["id -un; pwd"]) { $0.environment = ["GREETING": "x"] } == "daemon\n/usr\n")
      #expect(try await output(["id -u; id -G"]) { $0.userName = "nobody:users" } == "65534\n100\n")
      #expect(try await output(["id -u; id -g"]) { $0.userName = "4242" } == "4242\n0\n")
      #expect(try await output(["id -u; id -g"]) { $0.userName = "4242:4343" } == "4242\n4343\n")
      await #expect(throws: NodeError.self) { try await output([]) { $0.userName = "nobodyhere" } }
    }
  }
}
