import BenchDaemon
import BenchReport
import Glibc
import System

/// `aether image build` as a whole command, beside `buildah build --layers` with the overlay driver.
struct BuildBench {
  private static let containerfile = """
    FROM localhost/base AS compile
    WORKDIR /src
    COPY sources .
    RUN cat */* >/program && head -c 20000000 /dev/urandom >>/program
    FROM localhost/base
    RUN mkdir -p /usr/lib/packages && cd /usr/lib/packages && for i in $(seq 1000); do echo $i >$i; done
    ENV MODE=production
    COPY --from=compile /program /usr/bin/
    COPY version /etc/
    RUN cat /etc/version >/etc/motd
    CMD ["program"]
    """

  /// - Parameters:
  ///   - scratch: a directory of its own.
  ///   - runtime: one for what need not survive a reboot.
  static func measure(runs: Int, scratch: String, runtime: String, _ report: inout BenchReport) async throws {
    let (directory, context) = (scratch + "/builds", scratch + "/builds/context")
    for folder in [context, directory + "/daemon", runtime + "/builds"] { try Files.makeDirectories(folder) }
    symlink(runtime + "/builds", directory + "/daemon/run")
    let daemon = try await BenchDaemon(directory)
    defer { daemon.stop() }
    try Files.replace(context + "/Containerfile", with: Array(containerfile.utf8), durable: false)
    let files = """
      cd "$0"; mkdir -p base/bin base/etc; cp /bin/busybox base/bin; chroot base /bin/busybox --install -s /bin
      tar -C base -cf base.tar .
      for i in $(seq 20); do
        mkdir -p context/sources/$i; head -c 400000 /dev/urandom | split -b 8000 - context/sources/$i/
      done
      """
    _ = try Command(["sh", "-ec", files, directory]).run()
    let storage = ["--root", directory + "/buildah", "--runroot", runtime + "/buildah", "--storage-driver", "overlay"]
    // The driver mounts its folder on itself, and usually undoes that.
    defer { _ = try? Command(["umount", "-q", directory + "/buildah/overlay"]).run() }
    _ = try Command(daemon.aether + ["image", "import", directory + "/base.tar", "--name", "localhost/base"]).run()
    _ = try Command(["podman"] + storage + ["import", "-q", directory + "/base.tar", "localhost/base"]).run()
    // Its default limits need CAP_SYS_RESOURCE.
    let peer = [
      "build", "--layers", "--pull-never", "--ulimit=nofile=1024:1024", "--ulimit=nproc=1024:1024", "--runtime",
      Files.isDirectory("/sys/fs/cgroup/unified") ? "runc" : "crun",
    ]
    let commands: [[String]] = [daemon.aether + ["image", "build"], ["buildah"] + storage + peer]
    let cases: [(name: String, options: [String], changes: Bool)] = [
      ("cold", ["--no-cache"], true), ("cached", [], false), ("last file changed", [], true),
    ]
    for (name, options, changes) in cases {
      var times = [Samples(), Samples()]
      for run in 0..<runs {
        if changes { try Files.replace(context + "/version", with: Array("\(name) \(run)".utf8), durable: false) }
        for (index, command) in commands.enumerated() {
          // Otherwise one would write out the files of the other.
          sync()
          let watch = Stopwatch()
          _ = try Command(command + options + ["-q", "--network=none", "-t", "built", context]).run()
          times[index].append(watch.seconds * 1000)
        }
      }
      report.add(
        "build of 2 stages from 1000 files: \(name)", unit: "ms", ours: times[0], peer: times[1],
        peerName: "buildah build --layers", aim: "<= 1")
    }
  }
}
