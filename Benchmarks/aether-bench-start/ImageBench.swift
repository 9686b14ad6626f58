import BenchDaemon
import BenchReport
import Glibc
import System

/// `aether run`, `exec`, `get` and `image import` as whole commands, beside their peers.
struct ImageBench {
  private static let options = ["--pull=never", "--network=none", "--memory=256m", "--pids-limit=64", "--cpus=1"]
  /// The default limits of podman need CAP_SYS_RESOURCE.
  private static let podmanOptions = options + ["--ulimit=nofile=1024:1024", "--ulimit=nproc=1024:1024"]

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

  /// - Parameter image: a large one, in an OCI layout.
  func measure(runs: Int, unpacking image: String?, _ report: inout BenchReport) throws {
    defer { daemon.stop() }
    let archive = directory + "/hello.tar"
    _ = try Command(["tar", "-C", bundle.root, "-cf", archive, "."]).run()
    _ = try Command(daemon.aether + ["image", "import", archive]).run()
    _ = try Command(podman + ["import", archive, "hello"]).run()
    try measureRun(runs: runs, &report)
    try measureExecAndGet(runs: runs, &report)
    if let image { try measureUnpacking(image, &report) }
  }

  /// Runs the commands in turn, each of which must print its text.
  ///
  /// - Returns: milliseconds until the first output and until the exit, by name.
  private func alternate(_ commands: [(peer: Peer, text: String)], runs: Int) throws
    -> (first: [String: Samples], whole: [String: Samples])
  {
    var first: [String: Samples] = [:]
    var whole: [String: Samples] = [:]
    for _ in 0..<runs {
      for (peer, text) in commands {
        // The kernel is still removing the namespaces of the last one.
        usleep(50_000)
        let watch = Stopwatch()
        let output = try Command(peer.arguments).run {
          first[peer.name, default: Samples()].append(watch.seconds * 1000)
        }
        whole[peer.name, default: Samples()].append(watch.seconds * 1000)
        guard output.contains(text) else { throw BenchFailure(message: "\(peer.name): \(output)") }
      }
    }
    return (first, whole)
  }

  private func measureRun(runs: Int, _ report: inout BenchReport) throws {
    let hello = ["hello", "/bin/hello"]
    let starts =
      [
        Peer(name: "ours", arguments: daemon.aether + ["run", "--rm"] + Self.options + hello),
        Peer(name: "podman run", arguments: podman + ["run", "--rm"] + Self.podmanOptions + hello),
      ] + bundle.peers.filter { $0.name.contains("run") }
    let client = Peer(name: "client", arguments: [daemon.aether[0], "--version"])
    var (first, whole) = try alternate(starts.map { ($0, "hello\n") } + [(client, "aether")], runs: runs)
    report.add(
      "aether run, whole command", unit: "ms", ours: whole["ours"] ?? Samples(), peer: whole["podman run"],
      peerName: "podman run", aim: "<= 0.1")
    first[Peer.crunWithoutShell] = Peer.crunAlone(first)
    for (peer, aim) in [("podman run", "<= 0.2"), ("runc run", ""), (Peer.crunWithoutShell, "<= 0.6")] {
      report.add(
        "aether run, until its first output", unit: "ms", ours: first["ours"] ?? Samples(), peer: first[peer],
        peerName: peer, aim: aim)
    }
    report.add("  of which: starting the program aether", unit: "ms", ours: first["client"] ?? Samples())
  }

  /// With one container that runs on each side.
  private func measureExecAndGet(runs: Int, _ report: inout BenchReport) throws {
    let run = ["run", "--detach", "--name=sleeper"]
    let sleep = ["hello", "/bin/sleep"]
    _ = try Command(daemon.aether + run + Self.options + sleep).run()
    _ = try Command(podman + run + Self.podmanOptions + sleep).run()
    // As process 1 the program would ignore its stop signal.
    defer { _ = try? Command(podman + ["rm", "--force", "--time=0", "sleeper"]).run() }
    let exec = ["exec", "sleeper", "/bin/hello"]
    let cases = [(exec, exec, "hello\n", "<= 0.07"), (["get", "cells"], ["ps"], "sleeper", "<= 0.25")]
    for (ourWords, theirWords, text, aim) in cases {
      let ours = Peer(name: "aether \(ourWords[0])", arguments: daemon.aether + ourWords)
      let theirs = Peer(name: "podman \(theirWords[0])", arguments: podman + theirWords)
      let times = try alternate([(ours, text), (theirs, text)], runs: runs).whole
      report.add(
        "\(ours.name), whole command", unit: "ms", ours: times[ours.name] ?? Samples(), peer: times[theirs.name],
        peerName: theirs.name, aim: aim)
    }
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
      _ = try Command(daemon.aether + ["image", "remove", "--purge", "large"]).run()
      try Files.removeTree(unpacked)
    }
    report.add("unpacking Debian with Redis (gzip)", unit: "MB/s", ours: ours, peer: peer, peerName: "umoci unpack")
  }
}
