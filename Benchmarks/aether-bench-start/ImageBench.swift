import BenchDaemon
import BenchReport
import Glibc
import System

/// `aether run` and `aether image import` as whole commands, beside their peers.
struct ImageBench {
  private let bundle: Bundle
  private let directory: String
  private let daemon: BenchDaemon
  private let podman: [String]

  /// - Parameter runtime: a directory for what need not survive a reboot.
  init(_ bundle: Bundle, runtime: String) async throws {
    self.bundle = bundle
    directory = bundle.directory + "/images"
    try Files.makeDirectories(directory + "/daemon")
    try Files.makeDirectories(runtime + "/daemon")
    symlink(runtime + "/daemon", directory + "/daemon/run")
    daemon = try await BenchDaemon(directory)
    podman = Self.podman(root: directory + "/podman", runRoot: runtime + "/podman")
  }

  /// The command, with a store of its own.
  static func podman(root: String, runRoot: String) -> [String] {
    [
      "podman", "--root", root, "--runroot", runRoot, "--cgroup-manager", "cgroupfs",
      "--events-backend", "none", "--log-level", "error", "--runtime",
      Files.isDirectory("/sys/fs/cgroup/unified") ? "runc" : "crun",
    ]
  }

  func measure(runs: Int, _ report: inout BenchReport) throws {
    defer { daemon.stop() }
    try measureFirstOutput(runs: runs, &report)
    if let image = getenv("AETHER_IMAGE") { try measureUnpacking(String(cString: image), &report) }
  }

  private func measureFirstOutput(runs: Int, _ report: inout BenchReport) throws {
    let archive = directory + "/hello.tar"
    _ = try Command(["tar", "-C", bundle.root, "-cf", archive, "."]).run()
    _ = try Command(daemon.aether + ["image", "import", archive]).run()
    _ = try Command(podman + ["import", archive, "hello"]).run()
    let run = ["run", "--rm", "--pull=never", "--network=none", "--memory=256m", "--pids-limit=64", "--cpus=1"]
    let commands =
      [
        Peer(name: "ours", arguments: daemon.aether + run + ["hello", "/bin/hello"]),
        Peer(name: "client", arguments: [daemon.aether[0], "--version"]),
        // Its default limits need CAP_SYS_RESOURCE.
        Peer(
          name: "podman run",
          arguments: podman + run + ["--ulimit=nofile=1024:1024", "--ulimit=nproc=1024:1024", "hello", "/bin/hello"]),
      ] + bundle.peers.filter { $0.name.contains("run") }
    var times: [String: Samples] = [:]
    for _ in 0..<runs {
      for command in commands {
        // The kernel is still removing the namespaces of the last one.
        usleep(50_000)
        let watch = Stopwatch()
        let output = try Command(command.arguments).run {
          times[command.name, default: Samples()].append(watch.seconds * 1000)
        }
        guard output == "hello\n" || command.name == "client" else {
          throw BenchFailure(message: "\(command.name): \(output)")
        }
      }
    }
    let shell = times["the shell around crun alone"]?.median ?? 0
    times["crun run without its shell"] = times["crun run"].map { Samples($0.values.map { $0 - shell }) }
    for (peer, aim) in [("podman run", "<= 0.2"), ("runc run", ""), ("crun run without its shell", "<= 0.6")] {
      report.add(
        "aether run, until its first output", unit: "ms", ours: times["ours"] ?? Samples(), peer: times[peer],
        peerName: peer, aim: aim)
    }
    report.add("  of which: starting the program aether", unit: "ms", ours: times["client"] ?? Samples())
  }

  /// Ours is on the disk when the command ends, umoci's is not.
  private func measureUnpacking(_ image: String, _ report: inout BenchReport) throws {
    let unpacked = directory + "/unpacked"
    func seconds(_ arguments: [String]) throws -> Double {
      sync()
      let watch = Stopwatch()
      _ = try Command(arguments).run()
      return watch.seconds
    }
    var (ours, peer) = (Samples(), Samples())
    for _ in 0..<5 {
      let theirs = try seconds(["umoci", "unpack", "--image", image, unpacked])
      let megabytes =
        (Double(try Command(["du", "-sb", unpacked + "/rootfs"]).run().prefix { $0.isNumber }) ?? 0) / 1e6
      peer.append(megabytes / theirs)
      ours.append(megabytes / (try seconds(daemon.aether + ["image", "import", image, "--name", "large"])))
      _ = try Command(daemon.aether + ["image", "remove", "large"]).run()
      try Files.removeTree(unpacked)
    }
    report.add("unpacking Debian with Redis (gzip)", unit: "MB/s", ours: ours, peer: peer, peerName: "umoci unpack")
  }
}
