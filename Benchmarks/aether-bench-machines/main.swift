import BenchDaemon
import BenchReport
import Glibc

// Machines beside bare QEMU and beside cells.
// Usage: aether-bench-machines [--output FILE] [--only boot]

func run(output: String?, isShort: Bool) async throws -> Bool {
  let scratch = String(try Command(["mktemp", "-d", "/var/tmp/aether-bench-XXXXXX"]).run().dropLast())
  defer { _ = try? Command(["rm", "-rf", scratch]).run() }
  let daemon = try await BenchDaemon(scratch)
  defer { daemon.stop() }
  var bench = MachineBench(daemon: daemon, user: try await daemon.user("root", isAdministrator: true), scratch: scratch)
  try await bench.boots()
  if isShort { return bench.report.finish(writingTo: output) }
  try await bench.clones()
  try await bench.work()
  try await bench.crowd()
  return bench.report.finish(writingTo: output)
}

var words = CommandLine.arguments.dropFirst()
var output: String?
var isShort = false
while let option = words.popFirst() {
  switch (option, words.popFirst()) {
  case ("--output", let path?): output = path
  case ("--only", "boot"): isShort = true
  default:
    print("usage: aether-bench-machines [--output FILE] [--only boot]")
    exit(2)
  }
}
do { exit(try await run(output: output, isShort: isShort) ? 0 : 1) } catch {
  print("aether-bench-machines: \(error)")
  exit(1)
}
