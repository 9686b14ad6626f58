import Deadlines
import Dialer
import Foundation
import Glibc
import Linux
import Testing

@testable import Node

/// Cells with outside access in an isolated environment: this test runs the suite `OutsideWorld` again in a new network
/// namespace, connected to another one with servers. No traffic leaves the two.
@Suite struct OutsideTests {
  static let isInside = getenv("AETHER_OUTSIDE_WORLD") != nil
  static let canRun = !isInside && geteuid() == 0 && PacketFilter.program != nil

  @Test(.enabled(if: canRun, "needs root and the package nftables"))
  func cellsReachWhatTheyMay() async throws {
    let directory = "/tmp/aether-world-\(getpid())"
    try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(atPath: directory) }
    try OutsideTests.servers.write(toFile: directory + "/servers.py", atomically: true, encoding: .utf8)
    try OutsideTests.world.write(toFile: directory + "/world.sh", atomically: true, encoding: .utf8)
    let (status, output) = try await run([
      "/usr/bin/unshare", "-n", "/bin/bash", directory + "/world.sh", directory + "/servers.py",
      CommandLine.arguments[0], "--testing-library", "swift-testing", "--no-parallel", "--filter",
      "^NodeTests\\.OutsideWorld/",
    ])
    #expect(status == 0, "\(output.suffix(20_000))")
    #expect(output.contains("AETHER_OUTSIDE_WORLD seen"), "\(output.suffix(5000))")
  }

  private func run(_ words: [String]) async throws -> (Int32, String) {
    try await withCheckedThrowingContinuation { continuation in
      Thread.detachNewThread {
        let process = Foundation.Process()
        process.executableURL = URL(fileURLWithPath: words[0])
        process.arguments = Array(words.dropFirst())
        let pipe = Pipe()
        process.standardOutput = pipe
        process.standardError = pipe
        do { try process.run() } catch { return continuation.resume(throwing: error) }
        let output = pipe.fileHandleForReading.readDataToEndOfFile()
        process.waitUntilExit()
        continuation.resume(returning: (process.terminationStatus, String(decoding: output, as: UTF8.self)))
      }
    }
  }

  /// Runs in the namespace that acts as the node's. The other one has public and private addresses.
  private static let world = """
    set -eu
    servers=$1; shift
    ip link set lo up
    unshare -n /usr/bin/python3 "$servers" &
    outside=$!
    # Signals may be blocked: they are inherited.
    trap 'kill -9 $outside' EXIT
    for _ in $(seq 200); do
      [ "$(readlink /proc/$outside/ns/net)" = "$(readlink /proc/$$/ns/net)" ] || break
      sleep 0.05
    done
    ip link add out type veth peer name node netns $outside
    ip address add 198.51.100.2/24 dev out
    ip address add 2001:db8:1::2/64 dev out nodad
    ip link set out up
    nsenter -t $outside -n /bin/bash -eu -c '
      ip link set lo up
      for a in 203.0.113.5/32 203.0.113.6/32 10.9.0.5/32 169.254.7.7/32 2001:db8:5::5/128 fd99::5/128; do
        ip address add $a dev lo
      done
      ip address add 198.51.100.1/24 dev node
      ip address add 2001:db8:1::1/64 dev node nodad
      ip link set node up'
    ip route add default via 198.51.100.1
    ip -6 route add default via 2001:db8:1::1
    # The servers have four TCP and two UDP ports.
    for _ in $(seq 1200); do
      [ "$(nsenter -t $outside -n ss -Hlntu | wc -l)" -lt 6 ] || break
      sleep 0.05
    done
    AETHER_OUTSIDE_WORLD=1 "$@"
    """

  /// TCP and UDP servers that return the client's address, an echo server, and a DNS server.
  private static let servers = """
    import socket, struct, threading, time
    NAMES = {
      "web.example.test": ["203.0.113.5", "2001:db8:5::5"], "a.names.example.test": ["203.0.113.6"],
      "inner.example.test": ["10.9.0.5"], "trap.example.test": ["198.51.100.2"], "other.example.test": ["203.0.113.6"],
    }
    def start(work, *arguments): threading.Thread(target=work, args=arguments, daemon=True).start()
    def listening(port, kind):
      s = socket.socket(socket.AF_INET6, kind)
      s.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 0)
      s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
      s.bind(("::", port))
      if kind == socket.SOCK_STREAM: s.listen()
      return s
    def name(peer): return peer[0].removeprefix("::ffff:").encode()
    def tell(port):
      s = listening(port, socket.SOCK_STREAM)
      while True:
        c, peer = s.accept()
        c.sendall(name(peer))
        c.close()
    def is_here(address):
      with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as probe:
        try: probe.connect((address, 9))
        except OSError: return False
        return probe.getsockname()[0] == address
    def tell_datagrams(port):
      # An answer must come from the address that was asked. Bound before that is there, a socket answers from another.
      while not is_here("203.0.113.5"): time.sleep(0.02)
      s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
      s.bind(("203.0.113.5", port))
      while True:
        _, peer = s.recvfrom(100)
        s.sendto(name(peer), peer)
    def give_back(c):
      while data := c.recv(100): c.sendall(data)
    def echo(port):
      s = listening(port, socket.SOCK_STREAM)
      while True: start(give_back, s.accept()[0])
    def answer(q):
      at, labels = 12, []
      while q[at]:
        labels.append(q[at + 1:at + 1 + q[at]].decode().lower())
        at += q[at] + 1
      kind, = struct.unpack("!H", q[at + 1:at + 3])
      found = NAMES.get(".".join(labels))
      family = {1: socket.AF_INET, 28: socket.AF_INET6}.get(kind)
      data = [socket.inet_pton(family, a) for a in found or [] if family and (":" in a) == (kind == 28)]
      head = q[:2] + struct.pack("!HHHHH", 0x8180 if found else 0x8183, 1, len(data), 0, 0)
      return head + q[12:at + 5] + b"".join(struct.pack("!HHHIH", 0xc00c, kind, 1, 60, len(d)) + d for d in data)
    for port in (80, 8080, 5432): start(tell, port)
    start(tell_datagrams, 5353)
    start(echo, 7)
    s = listening(53, socket.SOCK_DGRAM)
    while True:
      question, peer = s.recvfrom(4096)
      s.sendto(answer(question), peer)
    """
}

/// What cells can reach. Only in the namespaces created by `OutsideTests`.
@Suite(.serialized, .enabled(if: OutsideTests.isInside)) struct OutsideWorld {
  private func start(_ test: TestNode) async throws -> NodeRuntime {
    var options = test.options
    options.network.nameServers = [try #require(NameServer("198.51.100.1"))]
    return try await NodeRuntime.start(options)
  }

  /// Runs `body` on a node there and checks that the network is restored afterwards.
  func with(_ body: (NodeRuntime, TestNode) async throws -> NodeRuntime?) async throws {
    print("AETHER_OUTSIDE_WORLD seen")
    let before = network()
    let test = try TestNode()
    var node = try await start(test)
    do { node = try await body(node, test) ?? node } catch {
      Issue.record(error)
    }
    try await test.finish(node)
    #expect(network() == before)
  }

  /// Links, rules and forwarding settings of the node.
  private func network() -> [String] {
    let links = (try? NetworkLinks().all().map(\.name)) ?? []
    let settings = ["ipv4/conf/out/forwarding", "ipv6/conf/all/forwarding", "ipv6/conf/out/accept_ra"]
    return links.sorted() + rules() + settings.map { Surroundings.get($0) ?? "" }
  }

  /// Sorted, because tables are listed in the order of their creation.
  private func rules() -> [String] {
    ((try? PacketFilter.everything()) ?? "?").split(separator: "\n").map(String.init).sorted()
  }

  /// The result of a connection from a cell to `host,port,tcp|udp,4|6`: the server's response, or the error.
  private func reach(_ node: NodeRuntime, _ cell: String, _ targets: [String]) async throws -> [String: String] {
    let program = """
      import errno, socket, sys
      for target in sys.argv[1:]:
        host, port, kind, family = target.split(",")
        try:
          kind = socket.SOCK_STREAM if kind == "tcp" else socket.SOCK_DGRAM
          family = socket.AF_INET if family == "4" else socket.AF_INET6
          place = socket.getaddrinfo(host, int(port), family, kind)[0][4]
          s = socket.socket(family, kind)
          s.settimeout(20)
          s.connect(place)
          if kind == socket.SOCK_DGRAM:
            # Datagrams may get lost.
            for attempt in range(10):
              s.settimeout(2)
              s.send(b"?")
              try: result = s.recv(99).decode()
              except socket.timeout: result = "silence"
              else: break
          else: result = s.recv(99).decode()
        except socket.gaierror: result = "no name"
        except socket.timeout: result = "silence"
        except OSError as error: result = errno.errorcode[error.errno]
        print(target, result)
      """
    let id = "reach\(UInt32.random(in: 0...(.max)))"
    let ended = try await node.run("", cell: cell, id: id) {
      $0.arguments = ["/usr/bin/python3", "-c", program] + targets
    }
    var results: [String: String] = [:]
    for line in ended.text.split(separator: "\n") {
      let words = line.split(separator: " ", maxSplits: 1).map(String.init)
      results[words[0]] = words.count > 1 ? words[1] : ""
    }
    #expect(results.count == targets.count, "\(ended.text)")
    return results
  }

  func expect(_ node: NodeRuntime, _ cell: String, _ wanted: [String: String]) async throws {
    let found = try await reach(node, cell, wanted.keys.sorted())
    for (target, result) in wanted where found[target] != result {
      Issue.record("\(cell) to \(target): \(found[target] ?? "nothing"), not \(result)")
    }
  }

  func cell(_ id: String, owner: String = "ada", _ name: String? = nil, _ egress: CellNetwork.Egress = .none)
    -> CellConfiguration
  {
    var cell = CellConfiguration(id: id)
    cell.network = CellNetwork(owner: owner, cell: id, name: name, egress: egress)
    return cell
  }

  private static let refused = "EHOSTUNREACH"
  private static let refusedIPv6 = "EACCES"

  @Test func theWholeOutsideAndNothingElse() async throws {
    try await with { node, _ in
      let (listener, port) = try BoundSocket.open(SOCK_STREAM, "0.0.0.0", 0)
      defer { close(listener) }
      _ = try await node.createCell(cell("c", nil, .all))
      let wanted = [
        // Servers outside see the node's address.
        "203.0.113.5,80,tcp,4": "198.51.100.2", "203.0.113.5,5353,udp,4": "198.51.100.2",
        "2001:db8:5::5,80,tcp,6": "2001:db8:1::2", "web.example.test,80,tcp,4": "198.51.100.2",
        "web.example.test,80,tcp,6": "2001:db8:1::2", "nobody.example.test,80,tcp,4": "no name",
        // Private, link-local, and the node itself by address and by name.
        "10.9.0.5,80,tcp,4": OutsideWorld.refused, "169.254.7.7,80,tcp,4": OutsideWorld.refused,
        "fd99::5,80,tcp,6": OutsideWorld.refusedIPv6, "198.51.100.2,\(port),tcp,4": OutsideWorld.refused,
        "10.203.0.1,\(port),tcp,4": OutsideWorld.refused, "trap.example.test,\(port),tcp,4": "no name",
      ]
      try await expect(node, "c", wanted)
      let switched = Forwarding.record(try #require(try PacketFilter.table(Forwarding.table)))
      #expect(switched.links == ["out"] && switched.hasIPv6)
      return nil
    }
  }

  @Test func onlyWhatIsListed() async throws {
    try await with { node, _ in
      let list: CellNetwork.Egress = .only([
        .init(target: .name("web.example.test"), ports: [80...80]), .init(target: .name("*.names.example.test")),
        .init(target: .network(try #require(IPNetwork("10.9.0.0/16"))), ports: [5000...6000], transport: .tcp),
        .init(target: .network(try #require(IPNetwork("2001:db8:5::/48"))), ports: [80...80]),
      ])
      _ = try await node.createCell(cell("c", nil, list))
      let closed = ["203.0.113.5,80,tcp,4": OutsideWorld.refused, "203.0.113.6,80,tcp,4": OutsideWorld.refused]
      try await expect(node, "c", closed)
      let wanted = [
        "web.example.test,80,tcp,4": "198.51.100.2", "web.example.test,8080,tcp,4": OutsideWorld.refused,
        "a.names.example.test,8080,tcp,4": "198.51.100.2", "names.example.test,80,tcp,4": "no name",
        "other.example.test,80,tcp,4": "no name", "10.9.0.5,5432,tcp,4": "198.51.100.2",
        "10.9.0.5,80,tcp,4": OutsideWorld.refused, "2001:db8:5::5,80,tcp,6": "2001:db8:1::2",
        "2001:db8:5::5,8080,tcp,6": OutsideWorld.refusedIPv6,
      ]
      try await expect(node, "c", wanted)
      // Another list, then none, for a running cell.
      let inner: CellNetwork.Egress = .only([.init(target: .name("inner.example.test"))])
      try await node.updateNetwork(cell: "c", CellNetwork(owner: "ada", cell: "c", egress: inner))
      let changed = [
        "inner.example.test,80,tcp,4": "198.51.100.2", "web.example.test,80,tcp,4": "no name",
        "203.0.113.5,80,tcp,4": OutsideWorld.refused,
      ]
      try await expect(node, "c", changed)
      try await node.updateNetwork(cell: "c", nil)
      try await expect(node, "c", ["203.0.113.5,80,tcp,4": "ENETUNREACH"])
      return nil
    }
  }

  @Test func cellsOfOneOwnerMeetByName() async throws {
    try await with { node, _ in
      for (id, owner, network) in [
        ("db", "ada", "backend"), ("web", "ada", "backend"), ("else", "ada", "front"), ("spy", "bob", "backend"),
      ] {
        _ = try await node.createCell(cell(id, owner: owner, network, owner == "bob" ? .all : .none))
      }
      let server = """
        import socket
        s = socket.create_server(("::", 7000), family=socket.AF_INET6, dualstack_ipv6=True)
        while True:
          c, peer = s.accept()
          c.sendall(peer[0].encode())
        """
      try await node.startProcess(
        cell: "db", ProcessConfiguration(id: "server", arguments: ["/usr/bin/python3", "-c", server]))
      var address = ""
      let deadline = TestDeadline()
      while !deadline.hasPassed, address.isEmpty {
        let told = try await reach(node, "web", ["db,7000,tcp,4"])["db,7000,tcp,4"] ?? ""
        if told.contains("10.203.") { address = told } else { try await Task.sleep(for: .milliseconds(50)) }
      }
      #expect(address.hasPrefix("::ffff:10.203."))
      let named = try await reach(node, "web", ["db.backend,7000,tcp,4", "db,7000,tcp,6", "spy,7000,tcp,4"])
      #expect(named["db.backend,7000,tcp,4"] == address)
      #expect(named["db,7000,tcp,6"]?.hasPrefix("fd61:") == true)
      #expect(named["spy,7000,tcp,4"] == "no name")
      let place = try await node.run("getent ahostsv4 db | head -1 | cut -d' ' -f1", cell: "web").text.dropLast()
      #expect(place.hasPrefix("10.203."))
      for other in ["spy", "else"] {
        try await expect(
          node, other, ["db,7000,tcp,4": "no name", "\(place),7000,tcp,4": OutsideWorld.refused])
      }
      return nil
    }
  }

  @Test func connectionsOutliveTheDaemonAndRulesComeBack() async throws {
    try await with { node, test in
      _ = try await node.createCell(cell("c", "n", .only([.init(target: .name("web.example.test"))])))
      let client = """
        import os, socket, time
        s = socket.create_connection(("web.example.test", 7))
        print("connected", flush=True)
        while not os.path.exists("/tmp/enough"):
          s.sendall(b"x")
          assert s.recv(1) == b"x"
          time.sleep(0.01)
        print("whole")
        """
      try await node.startProcess(
        cell: "c", ProcessConfiguration(id: "client", arguments: ["/usr/bin/python3", "-c", client]))
      for await entry in try node.logs(cell: "c", process: "client", follow: true) where entry.text == "connected" {
        break
      }
      let rules = rules()
      let links = try NetworkLinks().all().map(\.name)
      await node.shutdown()
      let next = try await start(test)
      #expect(next.adoption.adopted == ["c"])
      // No rule is duplicated, and the addresses of the name are known.
      #expect(self.rules() == rules)
      #expect(try NetworkLinks().all().map(\.name) == links)
      try await expect(next, "c", ["203.0.113.5,80,tcp,4": "198.51.100.2"])
      #expect(try await next.run("touch /tmp/enough", cell: "c", id: "end").reason == .code(0))
      #expect(try await next.waitForExit(cell: "c", process: "client").exitReason == .code(0))
      // A firewall often starts with flushing all rules. Packets sent meanwhile can end a connection.
      try PacketFilter.apply("flush ruleset\n")
      let deadline = TestDeadline()
      while !deadline.hasPassed, self.rules() != rules { try await Task.sleep(for: .milliseconds(50)) }
      #expect(self.rules() == rules)
      try await expect(next, "c", ["web.example.test,80,tcp,4": "198.51.100.2"])
      return next
    }
  }
}
