import BenchReport
import Dialer
import Glibc
import JSON
import Node
import System

/// Cells in networks against a bare veth pair, and published ports by the kernel against the supervisor. Needs iperf3,
/// nginx and wrk, which run in the network namespaces of the cells.
struct NetworkBench {
  let node: NodeRuntime
  let scratch: String

  static func run(_ options: Options, scratch: String, runtime: String, _ report: inout BenchReport) async throws {
    let node = try await NodeRuntime.start(
      .init(directories: .init(state: scratch + "/networks", run: runtime), instance: "bench-\(getpid())"))
    var failure: (any Error)?
    do { try await NetworkBench(node: node, scratch: scratch).measure(options, &report) } catch { failure = error }
    await node.endWork()
    await node.shutdown()
    if let failure { throw failure }
  }

  private func measure(_ options: Options, _ report: inout BenchReport) async throws {
    let restricted: JSON = ["policy": ["default": "deny", "rules": [["protocol": "tcp"]]]]
    for (name, spec) in [("declared", [:]), ("restricted", restricted)] {
      let definition = try NetworkDefinition(NetworkKey(owner: "bench", name: name), spec: spec)
      try node.networks.declare(definition, pool: IPNetwork([10, 208, 0, 0], length: 12))
    }
    // Each run takes seconds.
    let runs = min(options.runs, 3)
    try await measureThroughput(runs: runs, &report)
    try await measurePorts(runs: runs, &report)
    for network in ["declared", "undeclared"] { try await measureJoining(network, cells: options.cells, &report) }
  }

  /// - Returns: the words that run a program in its network namespace, and its address.
  @discardableResult
  private func cell(_ id: String, in network: String) async throws -> (enter: [String], address: String) {
    var cell = CellConfiguration(id: id)
    cell.network = CellNetwork(owner: "bench", cell: id, name: network)
    let pid = try await node.createCell(cell).supervisorPid
    return (["nsenter", "-n", "-t", "\(pid)"], node.addresses(cell: id).first?.description ?? "")
  }

  /// Runs a client until its server has started.
  private func output(_ arguments: [String]) throws -> String {
    for _ in 0..<50 {
      // With -J, iperf3 tells of an error in its output alone.
      if let output = try? Command(arguments).run(), !output.contains("\"error\":") { return output }
      usleep(100_000)
    }
    return try Command(arguments).run()
  }

  private func gigabits(from enter: [String], to address: String, port: UInt16 = 5201) throws -> Double {
    let text = try output(enter + ["iperf3", "-J", "-t", "2", "-c", address, "-p", "\(port)"])
    guard let bits = try JSON.parse(Array(text.utf8))["end"]?["sum_received"]?["bits_per_second"]?.doubleValue else {
      throw BenchFailure(message: "iperf3: \(text)")
    }
    // The server takes the next client a moment later.
    usleep(100_000)
    return bits / 1e9
  }

  private func iperf(in enter: [String]) throws -> RunningCommand {
    try Command(enter + ["iperf3", "-s", "--logfile", "/dev/null"]).start()
  }

  private func measureThroughput(runs: Int, _ report: inout BenchReport) async throws {
    var running = try (0..<2).map { _ in try Command(["unshare", "-n", "sleep", "3600"]).start() }
    defer { for command in running { command.stop() } }
    for command in running {
      _ = try output(["grep", "-q", "sleep", "/proc/\(command.pid)/comm"])
    }
    let bare = running.map { ["nsenter", "-n", "-t", "\($0.pid)"] }
    _ = try Command(bare[0] + ["sh", "-c", "ip link add eth0 type veth peer name eth0 netns \(running[1].pid)"]).run()
    for (index, enter) in bare.enumerated() {
      _ = try Command(enter + ["sh", "-ec", "ip addr add 10.0.0.\(index + 1)/24 dev eth0; ip link set eth0 up"]).run()
    }
    var ways = [(name: "", client: bare[0], address: "10.0.0.2", samples: Samples())]
    running.append(try iperf(in: bare[1]))
    for network in ["declared", "restricted", "undeclared"] {
      let server = try await cell(network + "-server", in: network)
      running.append(try iperf(in: server.enter))
      ways.append((network, try await cell(network + "-client", in: network).enter, server.address, Samples()))
    }
    for _ in 0..<runs {
      for index in ways.indices {
        let rate = try gigabits(from: ways[index].client, to: ways[index].address)
        ways[index].samples.append(rate)
      }
    }
    for way in ways.dropFirst() {
      report.add(
        "TCP between two cells, network \(way.name)", unit: "Gbit/s", ours: way.samples, peer: ways[0].samples,
        peerName: "bare veth pair")
    }
  }

  private func measurePorts(runs: Int, _ report: inout BenchReport) async throws {
    let server = try await cell("ports", in: "declared")
    // An address of the node other than loopback.
    let address =
      node.networks.status(of: NetworkKey(owner: "bench", name: "declared"))?.gateways.first?.description ?? ""
    let first = UInt16.random(in: 20_000..<32_000)
    let ports = (0..<4 as Range<UInt16>).map { index in
      var port = PublishedPort(hostAddress: address, hostPort: first + index, cellPort: index < 2 ? 5201 : 80)
      port.isDirect = index % 2 == 0
      return port
    }
    _ = try await node.updateCell("ports", limits: .init(), ports: ports, labels: [:])
    let temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map { "\($0)_temp_path \(scratch);" }.joined()
    let configuration = """
      daemon off; master_process off; pid \(scratch)/nginx.pid; user root root; events {}
      http { access_log off; keepalive_requests 100000000; \(temporary) server { listen 80 backlog=4096; return 200 hello; } }
      """
    try Files.replace(scratch + "/nginx.conf", with: Array(configuration.utf8), durable: false)
    let running = [
      try iperf(in: server.enter),
      try Command(server.enter + ["/usr/sbin/nginx", "-e", "stderr", "-c", scratch + "/nginx.conf"]).start(),
    ]
    defer { for command in running { command.stop() } }
    func requests(_ arguments: [String], _ port: UInt16) throws -> Double {
      let text = try output(["wrk", "-t1", "-d2s"] + arguments + ["http://\(address):\(port + 2)/"])
      let line = text.split(separator: "\n").first { $0.hasPrefix("Requests/sec:") }
      guard !text.contains("Socket errors"), let rate = line?.split(separator: " ").last.flatMap({ Double($0) }) else {
        throw BenchFailure(message: "requests failed:\n\(text)")
      }
      return rate
    }
    let metrics: [(String, String, (UInt16) throws -> Double)] = [
      ("throughput", "Gbit/s", { try gigabits(from: [], to: address, port: $0) }),
      ("round trip", "µs", { try 1e6 / requests(["-c1"], $0) }),
      ("connections", "1/s", { try requests(["-c64", "-H", "Connection: close"], $0) }),
    ]
    for (name, unit, measure) in metrics {
      var (direct, forwarded) = (Samples(), Samples())
      for _ in 0..<runs {
        direct.append(try measure(first))
        forwarded.append(try measure(first + 1))
      }
      report.add("direct port: \(name)", unit: unit, ours: direct, peer: forwarded, peerName: "supervisor")
    }
  }

  private func measureJoining(_ network: String, cells: Int, _ report: inout BenchReport) async throws {
    var (joining, leaving): ([Double], [Double]) = ([], [])
    for index in 0..<cells {
      let watch = Stopwatch()
      try await cell("member-\(index)", in: network)
      joining.append(watch.seconds * 1000)
    }
    for index in (0..<cells).reversed() {
      let watch = Stopwatch()
      try await node.removeCell("member-\(index)")
      leaving.insert(watch.seconds * 1000, at: 0)
    }
    let tenth = max(1, cells / 10)
    for (step, times) in [("create", joining), ("remove", leaving)] {
      report.add(
        "\(step) one of \(cells) cells, network \(network)", unit: "ms", ours: Samples(Array(times.suffix(tenth))),
        peer: Samples(Array(times.prefix(tenth))), peerName: "one of \(tenth)")
    }
  }
}
