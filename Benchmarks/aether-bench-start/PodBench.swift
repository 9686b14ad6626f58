import BenchDaemon
import BenchReport
import Glibc
import System

/// Many pods of one container from an image: through the API until all run, and until all are gone; beside podman's.
struct PodBench {
  private struct Cost {
    var startSeconds: Double
    var endSeconds: Double
    var memoryKiB: Double
  }

  /// podman takes the better part of a second for each.
  private static let peerCountMax = 20

  private let directory: String
  private let daemon: BenchDaemon
  private let podman: [String]

  /// - Parameter runtime: a directory for what need not survive a reboot.
  init(_ bundle: Bundle, runtime: String) async throws {
    directory = bundle.directory + "/pods"
    try Files.makeDirectories(directory + "/daemon")
    try Files.makeDirectories(runtime + "/pods")
    symlink(runtime + "/pods", directory + "/daemon/run")
    _ = try Command(["tar", "-C", bundle.root, "-cf", directory + "/hello.tar", "."]).run()
    // Its default limits need CAP_SYS_RESOURCE, and a pod's own container has no option for them.
    let settings = "[containers]\ndefault_ulimits = [\"nofile=1024:1024\", \"nproc=1024:1024\"]\n"
    try Files.replace(directory + "/containers.conf", with: Array(settings.utf8), durable: false)
    podman =
      ["env", "CONTAINERS_CONF=\(directory)/containers.conf"]
      + ImageBench.podman(root: directory + "/podman", runRoot: runtime + "/podman-pods")
    daemon = try await BenchDaemon(directory, settings: "rate: {requestsPerSecond: 100000, burst: 100000}\n")
  }

  func measure(count: Int, _ report: inout BenchReport) async throws {
    defer { daemon.stop() }
    let user = try await daemon.user("bench", isAdministrator: true)
    let image = ["image", "import", directory + "/hello.tar", "--owner", "bench"]
    _ = try Command(daemon.aether + image).run()
    let (fewCount, peerCount) = (max(1, count / 10), min(count, Self.peerCountMax))
    _ = try await ours(1, user)
    let (few, many) = (try await ours(fewCount, user), try await ours(count, user))
    let peer = try theirs(peerCount)
    let name = "podman, \(peerCount) pods"
    report.add("\(count) pods, until all are Running", unit: "s", ours: Samples([many.startSeconds]))
    report.add("  until all are deleted", unit: "s", ours: Samples([many.endSeconds]))
    // Without the peer: what its few pods take is less than the noise of the machine's free memory.
    report.add("  total memory per pod", unit: "KiB", ours: Samples([many.memoryKiB / Double(count)]))
    let rows: [(String, String, (Cost) -> Double)] = [
      ("start", "ms", { $0.startSeconds * 1000 }), ("deletion", "ms", { $0.endSeconds * 1000 }),
    ]
    for (metric, unit, value) in rows {
      let each = value(many) / Double(count)
      report.add(
        "  \(metric) per pod", unit: unit, ours: Samples([each]), peer: Samples([value(peer) / Double(peerCount)]),
        peerName: name)
      report.add(
        "  \(metric) per pod, growth", unit: unit, ours: Samples([each]),
        peer: Samples([value(few) / Double(fewCount)]), peerName: "ours, \(fewCount) pods", aim: "<= 1.5")
    }
  }

  private func ours(_ count: Int, _ user: BenchUser) async throws -> Cost {
    let spec =
      #"{"rollout":{"minReady":"0s"},"containers":[{"name":"a","image":"hello","pull":"never","command":["/bin/sleep"]}]}"#
    let before = availableKiB()
    var watch = Stopwatch()
    for first in stride(from: 0, to: count, by: 50) {
      let pods = (first..<min(first + 50, count)).map {
        #"{"kind":"Pod","metadata":{"name":"p\#($0)"},"spec":\#(spec)}"#
      }
      try await user.send("POST", "/v1/apply", "[\(pods.joined(separator: ","))]")
    }
    try await untilEach(of: count, user) { $0 == 200 && $1.contains(#""status":{"phase":"Running""#) }
    let (started, memory) = (watch.seconds, before - availableKiB())
    watch = Stopwatch()
    try await inParallel(count) { try await user.send("DELETE", "/v1/pods/p\($0)") }
    try await untilEach(of: count, user) { status, _ in status == 404 }
    return Cost(startSeconds: started, endSeconds: watch.seconds, memoryKiB: Double(memory))
  }

  /// Asks for one pod after the other: a list would cost the daemon more the more there are.
  private func untilEach(of count: Int, _ user: BenchUser, _ isDone: (Int, String) -> Bool) async throws {
    let watch = Stopwatch()
    var index = 0
    while index < count {
      let answer = try await daemon.client.fetch(user.request("GET", "/v1/pods/p\(index)"))
      guard watch.seconds < 600 else { throw BenchFailure(message: "pod p\(index): \(answer.text)") }
      if isDone(answer.status, answer.text) { index += 1 } else { try await Task.sleep(for: .milliseconds(10)) }
    }
  }

  private func theirs(_ count: Int) throws -> Cost {
    func run(_ words: String...) throws { _ = try Command(podman + words).run() }
    try run("import", "--quiet", directory + "/hello.tar", "hello")
    let before = availableKiB()
    var watch = Stopwatch()
    do {
      for index in 0..<count {
        try run("pod", "create", "--network=none", "--infra-image=hello", "--infra-command=/bin/sleep", "p\(index)")
        try run("run", "--detach", "--pull=never", "--pod=p\(index)", "hello", "/bin/sleep")
      }
    } catch {
      try run("pod", "rm", "--all", "--force", "--time=0")
      throw error
    }
    let (started, memory) = (watch.seconds, before - availableKiB())
    watch = Stopwatch()
    // As process 1 the program would ignore its stop signal.
    try run("pod", "rm", "--all", "--force", "--time=0")
    return Cost(startSeconds: started, endSeconds: watch.seconds, memoryKiB: Double(memory))
  }
}
