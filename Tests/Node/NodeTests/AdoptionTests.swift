import System
import Deadlines
import Glibc
import Linux
import Testing

@testable import Node

@Suite struct AdoptionTests {
  @Test func workGoesOnWhileTheDaemonRestarts() async throws {
    let test = try TestNode()
    var node = try await test.start()
    var configuration = CellConfiguration(id: "c", name: "a/b")
    configuration.limits.memoryMax = 256 << 20
    configuration.limits.processesMax = 100
    let created = try await node.createCell(configuration)
    try await node.startProcess(
      cell: "c",
      ProcessConfiguration(
        id: "counter", arguments: ["sh", "-c", "i=0; while :; do echo $i; i=$((i+1)); sleep 0.01; done"]))
    try await node.startProcess(
      cell: "c", ProcessConfiguration(id: "ends", arguments: ["sh", "-c", "sleep 0.2; echo last; exit 9"]))
    var cat = ProcessConfiguration(id: "cat", arguments: ["cat"])
    cat.input = .open
    cat.environment = ["X": "y"]
    cat.limits.processesMax = 10
    cat.resourceLimits = [ResourceLimit(.core, 0)]
    try await node.startProcess(cell: "c", cat)
    let before = try await node.status(cell: "c")

    // Only one daemon may use the directories at a time.
    await #expect(throws: NodeError.inUse(test.directory + "/run")) { _ = try await test.start() }
    await node.shutdown()
    // Meanwhile the counter writes more lines, and the supervisor reaps the process that ends.
    func lineCount() -> Int {
      (try? Files.read(test.directory + "/state/cells/c/logs/counter.log"))?.count { $0 == 0x0A } ?? 0
    }
    let linesWanted = lineCount() + 21
    let deadline = TestDeadline()
    while !deadline.hasPassed {
      if lineCount() >= linesWanted { break }
      try await Task.sleep(for: .milliseconds(10))
    }
    if case .running(let pid, _) = before.processes.first(where: { $0.configuration.id == "ends" })?.state {
      let deadline = TestDeadline()
      while !deadline.hasPassed, Files.exists("/proc/\(pid)") { try await Task.sleep(for: .milliseconds(10)) }
    }
    node = try await test.start()

    #expect(node.adoption == .init(adopted: ["c"]))
    let after = try await node.status(cell: "c")
    #expect(after.configuration == before.configuration && after.supervisorPid == created.supervisorPid)
    #expect(after.processes.map(\.configuration) == before.processes.map(\.configuration))
    let states = Dictionary(uniqueKeysWithValues: after.processes.map { ($0.configuration.id, $0.state) })
    #expect(states["counter"]?.isRunning == true && states["cat"]?.isRunning == true)
    #expect(states["counter"] == before.processes.first { $0.configuration.id == "counter" }?.state)
    #expect(states["ends"]?.exitReason == .code(9))
    // The log has no gap, and writing to standard input still works.
    try await node.stopProcess(cell: "c", process: "counter", signal: .kill)
    var numbers: [Int] = []
    for await entry in try node.logs(cell: "c", process: "counter") { numbers.append(Int(entry.text) ?? -1) }
    #expect(numbers.count > 20 && numbers == Array(0..<numbers.count))
    try await node.write(cell: "c", process: "cat", Array("after\n".utf8))
    try await node.closeInput(cell: "c", process: "cat")
    #expect(try await node.waitForExit(cell: "c", process: "cat").exitReason == .code(0))
    for await entry in try node.logs(cell: "c", process: "cat") { #expect(entry.text == "after") }
    #expect(try await node.run("echo new", cell: "c", id: "new").text == "new\n")
    try await test.finish(node)
  }

  /// Without their daemon, nothing could access their output.
  @Test func commandsEndWithTheirDaemon() async throws {
    let test = try TestNode()
    var node = try await test.start()
    _ = try await node.createCell(CellConfiguration(id: "c"))
    let command = try await node.exec(
      cell: "c", ProcessConfiguration(id: "x", arguments: ["sh", "-c", "setsid sleep 4321 & echo on; wait"]))
    #expect(await command.read() == .output(Array("on\n".utf8)))
    await node.shutdown()
    node = try await test.start()
    var left = ""
    let deadline = TestDeadline()
    while !deadline.hasPassed, left != "0\n" {
      left = try await node.run("ps -e -o args= | grep -c '^sleep 4321'", cell: "c").text
    }
    #expect(left == "0\n")
    try await test.finish(node)
  }

  @Test func aLostCellKeepsItsLogs() async throws {
    let test = try TestNode()
    var node = try await test.start()
    let cell = try await node.createCell(CellConfiguration(id: "c"))
    _ = try await node.run("echo first", cell: "c")
    await node.shutdown()
    let handle = try Pidfd(pid: cell.supervisorPid)
    try handle.send(signal: SIGKILL)
    _ = handle.waitUntilEnded(milliseconds: Int32(TestDeadline.seconds) * 1000)
    node = try await test.start()
    #expect(node.adoption.lost == ["c"] && node.adoption.adopted == [])
    #expect(await node.list() == [])
    _ = try await node.createCell(CellConfiguration(id: "c"))
    _ = try await node.run("echo second", cell: "c")
    var lines: [String] = []
    for await entry in try node.logs(cell: "c", process: "p") { lines.append(entry.text) }
    #expect(lines == ["first", "second"])
    try await test.finish(node)
  }

  @Test func workThatWasLeftRunningIsEndedInOrder() async throws {
    let test = try TestNode()
    var node = try await test.start()
    _ = try await node.createCell(CellConfiguration(id: "c"))
    try await node.startProcess(
      cell: "c",
      ProcessConfiguration(
        id: "p", arguments: ["sh", "-c", "trap 'echo ends; exit' TERM; echo up; while :; do sleep 0.05; done"]))
    var deaf = ProcessConfiguration(id: "deaf", arguments: ["sh", "-c", "trap '' TERM; while :; do sleep 0.05; done"])
    deaf.stopGracePeriod = .milliseconds(300)
    try await node.startProcess(cell: "c", deaf)
    for await entry in try node.logs(cell: "c", process: "p", follow: true) where entry.text == "up" { break }
    await node.shutdown()

    node = try await test.start()
    await node.endWork()
    #expect(await node.list() == [])
    #expect(test.leftovers() == ["/state/cells/c"])
    var lines: [String] = []
    for await entry in try node.logs(cell: "c", process: "p") { lines.append(entry.text) }
    // The shell says that its sleep was terminated.
    #expect(lines.first == "up" && lines.last == "ends", "\(lines)")
    try await node.removeCell("c")
    try await test.finish(node)
  }

  enum Damage: CaseIterable { case unreadable, dangling, garbled }

  @Test(arguments: ["cell", "process", "processes", "folder", "cells", "sockets"], Damage.allCases)
  func aRecordThatCannotBeReadEndsNoCell(record: String, damage: Damage) async throws {
    let test = try TestNode()
    var node = try await test.start()
    _ = try await node.createCell(CellConfiguration(id: "c"))
    try await node.startProcess(cell: "c", ProcessConfiguration(id: "p", arguments: ["sleep", "999"]))
    let before = try await node.status(cell: "c").processes.map(\.state)
    await node.shutdown()
    let directories = test.options.directories
    let paths = [
      "cell": directories.configuration("c"), "process": directories.processes("c") + "/p.json",
      "processes": directories.processes("c"), "folder": directories.cell("c"), "cells": directories.cells,
      "sockets": directories.runCell("c"),
    ]
    let path = try #require(paths[record])
    try #require(rename(path, test.directory + "/saved") == 0)
    switch damage {
    // Permissions do not stop root, but a link to itself does.
    case .unreadable: try #require(symlink(path, path) == 0)
    case .dangling: try #require(symlink(test.directory + "/unmounted", path) == 0)
    case .garbled: try Files.replace(path, with: Array("{".utf8), durable: false)
    }

    let error = await #expect(throws: NodeError.self) { _ = try await test.start() }
    #expect(error?.description.hasPrefix("cannot read \(path)") == true)
    unlink(path)
    try #require(rename(test.directory + "/saved", path) == 0)
    node = try await test.start()
    #expect(try await node.status(cell: "c").processes.map(\.state) == before)
    try await test.finish(node)
  }

  @Test func halfMadeThingsAreCollected() async throws {
    let test = try TestNode()
    var node = try await test.start()
    await node.shutdown()
    let driver = CgroupDriver(hierarchy: try .detect(), parent: "aether-\(test.instance)")
    try driver.prepare()
    _ = try driver.make("orphan", limits: CgroupLimits(), figures: true, hasChildren: true)
    try Files.makeDirectories(test.directory + "/run/cells/half")
    try Files.makeDirectories(test.directory + "/state/cells/broken/logs")
    node = try await test.start()
    #expect(Set(node.adoption.removed) == ["orphan", "half", "broken"])
    try await test.finish(node)
  }
}
