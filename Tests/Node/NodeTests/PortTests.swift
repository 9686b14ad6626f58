import System
import Deadlines
import Foundation
import Glibc
import Linux
import Testing

@testable import Node

@Suite struct PortTests {
  @Test func anHTTPServerAnswersThroughAPublishedPort() async throws {
    try await TestNode.with { node, test in
      let site = test.directory + "/site"
      try Files.makeDirectory(site, mode: 0o755)
      let big = (0..<3_000_000).map { UInt8(truncatingIfNeeded: $0 &* 7 >> 2) }
      try Files.replace(site + "/big", with: big, mode: 0o644)
      var cell = CellConfiguration(id: "web")
      cell.mounts = [.bind(source: site, target: "/mnt")]
      cell.ports = [PublishedPort(hostPort: 0, cellPort: 8080)]
      let status = try await node.createCell(cell)
      let port = try #require(status.ports.first?.hostPort)
      try await node.startProcess(
        cell: "web",
        ProcessConfiguration(
          id: "server", arguments: ["/usr/bin/python3", "-m", "http.server", "-b", "127.0.0.1", "-d", "/mnt", "8080"]))
      var body: [UInt8] = []
      let deadline = TestDeadline()
      while !deadline.hasPassed, body.isEmpty {
        body = try await get(port, "/big")
        if body.isEmpty { try await Task.sleep(for: .milliseconds(50)) }
      }
      #expect(body == big)
      // Several concurrent clients, one of which disconnects early.
      try await withThrowingTaskGroup(of: Int.self) { group in
        for _ in 0..<8 { group.addTask { try await get(port, "/big").count } }
        for try await count in group { #expect(count == big.count) }
      }
      #expect(try await get(port, "/big", readMax: 1000).count <= 1000)
      #expect(try await get(port, "/big").count == big.count)
      try await node.removeCell("web")
      #expect(try await get(port, "/big").isEmpty)
    }
  }
}

extension PortTests {
  /// Answers each datagram with its size, the sender's port and the same bytes.
  private static let echo = """
    import socket
    s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    s.bind(("127.0.0.1", 5300))
    while True:
      data, peer = s.recvfrom(65535)
      s.sendto(data, peer)
    """

  @Test(arguments: ["127.0.0.1", "::1", "0.0.0.0"])
  func datagramsGoBothWaysWhole(address: String) async throws {
    try await TestNode.with { node, _ in
      var cell = CellConfiguration(id: "dns")
      cell.ports = [PublishedPort(hostAddress: address, hostPort: 0, cellPort: 5300, transport: .udp)]
      let port = try #require(try await node.createCell(cell).ports.first?.hostPort)
      try await node.startProcess(
        cell: "dns", ProcessConfiguration(id: "server", arguments: ["/usr/bin/python3", "-c", PortTests.echo]))
      // Two concurrent clients get their own replies; the largest datagram and an empty one are echoed unchanged.
      let client = """
        import socket, sys, time
        family = socket.AF_INET6 if ":" in "\(address)" else socket.AF_INET
        target = ("127.0.0.1" if "\(address)" == "0.0.0.0" else "\(address)", \(port))
        a, b = [socket.socket(family, socket.SOCK_DGRAM) for _ in range(2)]
        for s in (a, b): s.settimeout(0.2)
        for _ in range(5 * \(TestDeadline.seconds)):
          try: a.sendto(b"?", target); a.recv(9); break
          except OSError: pass
        else: sys.exit("no answer")
        for s in (a, b): s.settimeout(\(TestDeadline.seconds))
        # Late answers to the questions above come before this one.
        a.sendto(b"!", target)
        while a.recv(9) != b"!": pass
        for size in (0, 1, 1472, 9000, 65000):
          a.sendto(b"a" * size, target); b.sendto(b"b" * size, target)
          assert b.recv(70000) == b"b" * size and a.recv(70000) == b"a" * size, size
        print("whole")
        """
      #expect(try await python(client) == "whole\n")
    }
  }

  @Test func aPortStaysOpenWithoutTheDaemonAndOneThatIsTakenOpensWhenItIsFree() async throws {
    let test = try TestNode()
    var node = try await test.start()
    var cell = CellConfiguration(id: "web")
    cell.ports = [PublishedPort(hostPort: 0, cellPort: 81)]
    let open = try await node.createCell(cell).ports
    await node.shutdown()
    #expect(throws: NodeError.self) { try BoundSocket.open(SOCK_STREAM, "127.0.0.1", open[0].hostPort) }
    node = try await test.start()
    let (holder, port) = try BoundSocket.open(SOCK_STREAM, "0.0.0.0", 0)
    cell.ports.append(PublishedPort(hostPort: port, cellPort: 80))
    _ = try? await node.updateCell("web", limits: cell.limits, ports: cell.ports, labels: [:])
    let held = try await node.status(cell: "web")
    #expect(held.ports == open)
    #expect(held.notice?.contains("127.0.0.1:\(port)") == true)
    close(holder)
    let deadline = TestDeadline()
    while !deadline.hasPassed, try await node.status(cell: "web").notice != nil {
      try await Task.sleep(for: .milliseconds(50))
    }
    let free = try await node.status(cell: "web")
    #expect(free.notice == nil)
    #expect(free.ports.contains { $0.hostPort == port && $0.cellPort == 80 })
    try await test.finish(node)
  }

  @Test func aChangeOfPortsKeepsTheOthers() async throws {
    try await TestNode.with { node, _ in
      let (probe, port) = try BoundSocket.open(SOCK_STREAM, "127.0.0.1", 0)
      close(probe)
      var cell = CellConfiguration(id: "web")
      cell.ports = [PublishedPort(hostPort: port, cellPort: 80)]
      _ = try await node.createCell(cell)
      // The same address leads to another port of the cell, and another port is added.
      cell.ports = [PublishedPort(hostPort: port, cellPort: 81), PublishedPort(hostPort: 0, cellPort: 82)]
      let changed = try await node.updateCell("web", limits: cell.limits, ports: cell.ports, labels: [:])
      #expect(changed.ports.map(\.cellPort) == [81, 82])
      let (holder, taken) = try BoundSocket.open(SOCK_STREAM, "127.0.0.1", 0)
      defer { close(holder) }
      let wanted = cell.ports + [PublishedPort(hostPort: taken, cellPort: 83)]
      await #expect(throws: NodeError.failed(step: "listen", subject: "127.0.0.1:\(taken)", errno: EADDRINUSE)) {
        _ = try await node.updateCell("web", limits: cell.limits, ports: wanted, labels: [:])
      }
      #expect(try await node.status(cell: "web").ports == changed.ports)
    }
  }

  @Test func cellsExchangeTheirPorts() async throws {
    try await TestNode.with { node, _ in
      var ports: [PublishedPort] = []
      for id in ["a", "b"] {
        let (probe, port) = try BoundSocket.open(SOCK_STREAM, "127.0.0.1", 0)
        close(probe)
        ports.append(PublishedPort(hostPort: port, cellPort: 80))
        var cell = CellConfiguration(id: id)
        cell.ports = [ports[ports.count - 1]]
        _ = try await node.createCell(cell)
      }
      let limits = CellConfiguration(id: "a").limits
      // The first one finds its new port taken, and has it as soon as the second one gives it up.
      await #expect(throws: NodeError.self) {
        _ = try await node.updateCell("a", limits: limits, ports: [ports[1]], labels: [:])
      }
      #expect(try await node.updateCell("b", limits: limits, ports: [ports[0]], labels: [:]).ports == [ports[0]])
      let deadline = TestDeadline()
      while !deadline.hasPassed, try await node.status(cell: "a").ports != [ports[1]] {
        try await Task.sleep(for: .milliseconds(50))
      }
      #expect(try await node.status(cell: "a").ports == [ports[1]])
    }
  }
}

/// The output of a Python program.
private func python(_ program: String) async throws -> String {
  await withCheckedContinuation { continuation in
    Thread.detachNewThread {
      let process = Foundation.Process()
      process.executableURL = URL(fileURLWithPath: "/usr/bin/python3")
      process.arguments = ["-c", program]
      let pipe = Pipe()
      process.standardOutput = pipe
      do { try process.run() } catch { return continuation.resume(returning: "\(error)") }
      let output = pipe.fileHandleForReading.readDataToEndOfFile()
      process.waitUntilExit()
      continuation.resume(returning: String(decoding: output, as: UTF8.self))
    }
  }
}

/// The body of an HTTP/1.0 response; empty if nothing responds. Blocks. Closes its own output first (half-close).
private func get(_ port: UInt16, _ path: String, readMax: Int = .max) async throws -> [UInt8] {
  // On a separate thread, because it blocks.
  await withCheckedContinuation { continuation in
    Thread.detachNewThread { continuation.resume(returning: blockingGet(port, path, readMax: readMax)) }
  }
}

private func blockingGet(_ port: UInt16, _ path: String, readMax: Int) -> [UInt8] {
  let raw = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
  defer { close(raw) }
  var address = sockaddr_in()
  address.sin_family = sa_family_t(AF_INET)
  address.sin_port = port.bigEndian
  address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
  let status = withUnsafePointer(to: &address) {
    $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { connect(raw, $0, socklen_t(MemoryLayout<sockaddr_in>.size)) }
  }
  guard status == 0 else { return [] }
  let request = Array("GET \(path) HTTP/1.0\r\n\r\n".utf8)
  _ = request.withUnsafeBytes { send(raw, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL)) }
  shutdown(raw, Int32(SHUT_WR))
  var answer: [UInt8] = []
  var piece = [UInt8](repeating: 0, count: 65_536)
  while answer.count < readMax {
    let count = recv(raw, &piece, min(piece.count, readMax - answer.count), 0)
    if count <= 0 { break }
    answer += piece.prefix(count)
  }
  if readMax < .max { return answer }
  var index = 0
  while index + 3 < answer.count {
    if answer[index..<index + 4] == [13, 10, 13, 10] { return Array(answer[(index + 4)...]) }
    index += 1
  }
  return []
}
