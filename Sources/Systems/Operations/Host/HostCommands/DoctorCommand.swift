import Arguments
import Linux
import Model
import System

/// `aether doctor`, which runs `aetherd doctor`. The checks are in the daemon's executable, since it knows its
/// configuration and what its systems need.
enum DoctorCommand {
  static let command = Command(
    "doctor", "Check this host, and print the command that fixes each problem",
    discussion: """
      Checks this host's kernel, cgroups, firewall, the rules for nftables, AppArmor, the programs that
      Aether calls, disk, clock and ports. It changes nothing and needs no running daemon. Exits with
      status 1 if a check fails; warnings do not count.
      """,
    options: [
      .value("root", nil, "DIR", "The daemon's --root directory", completion: .directories),
      .value("config", "c", "FILE", "The daemon's configuration file", completion: .files),
      .value("output", "o", "FORMAT", "Output format", default: "text", choices: ["text", "json"]),
    ]
  ) { arguments in
    if let option = ["server", "context"].first(where: arguments.isGiven) {
      throw UsageError("--\(option) does not apply: run this command on the host to be checked", path: arguments.path)
    }
    let siblingDaemon = Files.programFolder + "/aetherd"
    let options = ["root", "config", "output"].compactMap { name in arguments.value(name).map { "--\(name)=\($0)" } }
    do { return try runProgram([Files.exists(siblingDaemon) ? siblingDaemon : "aetherd", "doctor"] + options) } catch {
      throw APIError(.notFound, "aetherd is not installed here (\(error)); run this command on the daemon's host")
    }
  }
}
