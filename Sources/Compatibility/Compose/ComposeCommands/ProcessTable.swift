import Arguments
import Client
import CommonSchema
import ComposePlanning
import ContainersSchema
import Glibc
import JSON
import Model

/// The `aether compose top` command. It reads `/proc` inside each container, which works on every kind of node and
/// needs no `ps`.
enum ProcessTable {
  private static let titles = ["SERVICE", "#", "UID", "PID", "PPID", "C", "STIME", "TTY", "TIME", "CMD"]
  /// `USER_HZ`, the unit of times in `/proc`.
  private static let ticksPerSecond = 100
  /// Prints the uptime and three files for each process, separated by `$0`. The shell lists the processes before it
  /// starts any of its own.
  private static let script = """
    cat /proc/uptime || exit
    for p in /proc/[0-9]*; do
      [ $p = /proc/$$ ] || for f in stat status cmdline; do printf %s "$0"; cat $p/$f; done
    done 2>/dev/null
    exit 0
    """

  static let command = Command(
    "top", "List the processes in the containers of the services",
    discussion: "User and process IDs are those inside the container. For CPU and memory usage, use aether top.",
    options: [.json], operands: [ComposeCommands.services]
  ) { arguments in
    let scope = try await Scope(arguments)
    var rows: [[String]] = []
    for pod in try await scope.pods().sorted(by: { $0.name < $1.name }) {
      for process in pod.processes(of: scope.named) where process.isRunning {
        let replica = [pod.service(of: process), String(Pod.number(of: process))]
        rows += try await list(beside: process, scope.application).map { replica + $0 }
      }
    }
    var table = Table(titles)
    for row in rows { table.add(row.map(Readable.whole)) }
    let items = rows.map { row in JSON.object(JSONObject(zip(titles, row).map { ($0, JSON.string($1)) })) }
    try Output.write(.array(items), arguments, or: rows.isEmpty ? "" : table.text)
    return 0
  }

  /// Returns a row for each process in the container of `process`, sorted by PID, without the first two columns.
  private static func list(beside process: Fetched<V1.Process>, _ application: Application) async throws -> [[String]] {
    let separator = "<\(UInt64.random(in: 0 ... .max))>"
    let output: [UInt8]
    do { output = try await application.output(of: ["sh", "-c", script, separator], beside: process) } catch let error
      as APIError where error.code != .unavailable
    {
      Progress.warn("only the main process of \(process.cell) is shown: \(error.message)")
      let command = process.spec.command + process.spec.args
      return [Array(repeating: "", count: titles.count - 3) + [command.joined(separator: " ")]]
    }
    let files = output.split(separator: Array(separator.utf8), omittingEmptySubsequences: false).map {
      String(decoding: $0, as: UTF8.self)
    }
    let uptime = files.first.flatMap { UInt32($0.prefix(while: \.isNumber)) } ?? 0
    return stride(from: 1, to: files.count - 2, by: 3).compactMap {
      row(stat: files[$0], status: files[$0 + 1], commandLine: files[$0 + 2], uptime: Int(uptime))
    }.sorted { Int($0[1]) ?? 0 < Int($1[1]) ?? 0 }
  }

  /// Returns the columns that `ps -ef` prints for a process; see proc_pid_stat(5). Returns `nil` for the supervisor,
  /// and for a process that has just exited.
  private static func row(stat: String, status: String, commandLine: String, uptime: Int) -> [String]? {
    guard let open = stat.firstIndex(of: "("), let close = stat.lastIndex(of: ")"), open < close else { return nil }
    let name = stat[open..<close].dropFirst()
    let pid = String(stat.prefix(while: \.isNumber))
    // The array begins with the third field. The container controls the values, so they are capped to prevent overflow.
    let fields = stat[close...].dropFirst().split(separator: " ").map { Int(min(UInt64($0) ?? 0, 1 << 48)) }
    guard fields.count > 19, name != "aether-init" else { return nil }
    let user = status.split(separator: "\n").first { $0.hasPrefix("Uid:") }?.split(separator: "\t").dropFirst(2).first
    let parentPID = fields[1]
    let terminal = fields[4]
    let userTicks = fields[11]
    let systemTicks = fields[12]
    let startTicks = fields[19]
    let ticks = userTicks + systemTicks
    let age = max(uptime - startTicks / ticksPerSecond, 0)
    var start = time(nil) - age
    var clock = tm()
    localtime_r(&start, &clock)
    let seconds = ticks / ticksPerSecond
    let command = commandLine.split(separator: "\0").joined(separator: " ")
    return [
      String(user ?? ""), pid, String(parentPID), String(ticks / max(age, 1)),
      clockText([Int(clock.tm_hour), Int(clock.tm_min)]), terminal == 0 ? "?" : "pts/\(terminal & 0xFF)",
      clockText([seconds / 3600, seconds / 60 % 60, seconds % 60]), command.isEmpty ? "[\(name)]" : command,
    ]
  }

  /// Joins the numbers with colons, with at least two digits each.
  private static func clockText(_ parts: [Int]) -> String {
    parts.map { $0 < 10 ? "0\($0)" : "\($0)" }.joined(separator: ":")
  }
}
