import Arguments
import AuraeAPI
import CDispatchShim
import CLinux
import ClusterService
import Confinement
import EtcdStore
import Gateway
import Glibc
import JSON
import Linux
import Model
import Store
import System
import Version

/// Prints a message on standard error.
func report(_ text: String) {
  let line = Array("aetherd: \(text)\n".utf8)
  _ = line.withUnsafeBytes { write(STDERR_FILENO, $0.baseAddress, $0.count) }
}

/// The commands of the program.
enum Program {
  static let root = Command(
    "aetherd", "The Aether daemon, which runs workloads on this host.",
    discussion: "exit statuses: 0 success, 1 failure, 2 invalid usage, 3 invalid configuration",
    options: Configuration.options,
    subcommands: [
      Command(
        "run", "Run the daemon",
        discussion: """
          SIGTERM and SIGINT stop the daemon. With --on-exit keep (the default), workloads keep running and
          the next aetherd adopts them. With --on-exit stop, they are stopped and removed from the host, and
          the next aetherd starts them again.
          SIGHUP reloads the certificate files.
          """, options: Configuration.runOptions, run: runDaemon),
      AuraedOptions.command(adding: Configuration.runOptions, run: runDaemon),
      Command(
        "backup", "Back up the store to a new directory",
        discussion: """
          This account's running daemon, or the one that --root selects, makes the backup without downtime. If
          no daemon is running, this command copies the store itself.
          """,
        operands: [Operand("DIR", "directory for the backup", completion: .directories)]
      ) { arguments in
        let configuration = try Configuration(arguments)
        let directory = try Configuration.absolute(arguments.operand("DIR") ?? "")
        if let summary = try await ControlSocket.backup(to: directory, in: configuration.paths.runtime) {
          printOut("\(configuration.storeName) copied by its daemon: \(summary)")
        } else {
          try await backUpStore(of: configuration, to: directory)
        }
        try copyArtifacts(from: configuration.paths.state, to: directory)
        printOut(leftOutOfBackups)
        return 0
      },
      Command(
        "restore", "Restore this node, or only its store, from a backup",
        discussion: """
          From the repository of a Backup resource, it restores everything: resources, data, keys, the
          configuration and host directories. A host directory that is in the way is kept, and the restored one
          is put beside it.
          From a directory written by `aetherd backup`, it restores only the store. The store must not exist,
          so move the old one away first.
          """, options: RepositoryRestore.options,
        operands: [
          Operand(
            "DIR", "the repository, such as s3:https://HOST/BUCKET, or the backup directory", completion: .directories)
        ]
      ) { arguments in
        if RepositoryRestore.applies(to: arguments) {
          try await RepositoryRestore.run(arguments)
          return 0
        }
        let configuration = try Configuration(arguments)
        let result = try ResourceStore.restore(from: arguments.operand("DIR") ?? "", to: configuration.store.own)
        try copyArtifacts(from: arguments.operand("DIR") ?? "", to: configuration.paths.state)
        printOut("\(result.resources) resources restored to \(configuration.store.own)")
        printOut(leftOutOfBackups)
        if configuration.runsEtcd {
          printOut(RepositoryRestore.newEtcdNotice)
        } else if configuration.etcd != nil {
          printOut("to bring them into etcd, run `aetherd migrate --to etcd`")
        } else if let table = try await DataCommands.table(configuration) {
          printOut("the backup does not know this data, which is kept for `aetherd data adopt`:\n" + table)
        }
        return 0
      },
      Command(
        "migrate", "Move all resources to etcd, or back to RocksDB",
        discussion: """
          The store.etcd setting names the etcd cluster. No daemon may be running, and the target must be
          empty. The source is kept. If the command is interrupted, run it again.
          """,
        options: [.value("to", nil, "STORE", "The store to move to", choices: ["etcd", "rocksdb"])]
      ) { arguments in
        let configuration = try Configuration(arguments)
        let store = configuration.store
        switch arguments.value("to") {
        case "etcd" where configuration.runsEtcd:
          throw APIError(.failedPrecondition, "this control plane runs its own etcd, and fills it when it starts")
        case "rocksdb" where configuration.runsEtcd:
          try await store.migrateToRocksDB(progress: printOut)
          try ManagedEtcd.retire(state: configuration.paths.state)
          printOut("this control plane no longer runs etcd")
        case "etcd": try await store.migrateToEtcd(progress: printOut)
        case "rocksdb": try await store.migrateToRocksDB(progress: printOut)
        default: throw UsageError("--to is missing; accepted: etcd, rocksdb", path: arguments.path)
        }
        return 0
      },
      Command(
        "end-work", "Stop the workloads that a daemon left running when it exited",
        discussion: """
          Each process is stopped with the signal and grace period in its spec. Logs and resources are kept,
          and the next aetherd starts the workloads again. The daemon must be stopped first.
          """
      ) { arguments in
        try await Daemon.endWork(try Configuration(arguments))
        return 0
      },
      Command(
        "prepare-restart", "Keep the ports of routes open while a daemon of version 0.1.0 is upgraded",
        discussion: """
          Run it just before you stop that daemon; the systemd unit does so. New clients then wait for the next
          daemon, for up to a minute. For later versions it does nothing, since their routes keep serving.
          """
      ) { arguments in
        let configuration = try Configuration(arguments)
        switch ControlSocket.daemon(in: configuration.paths.runtime) {
        case .none: break
        case .hidden: throw APIError(.forbidden, "only the daemon's own user can prepare its restart")
        case .running(let pid):
          for service in configuration.services {
            try await service.prepareRestart(of: pid, configuration.paths.services)
          }
        }
        return 0
      },
      SpawnCommand.command, Doctor.command, DataCommands.command,
      Command("version", "Print the version") { _ in
        printOut("aetherd \(Version.current)")
        return 0
      },
      Command("features", "Print the available features, and what the unavailable ones need") { arguments in
        _ = try Configuration(arguments)
        for feature in systems.flatMap(\.features) { printOut(feature.line) }
        return 0
      },
      Command(
        "completion", "Print a completion script for a shell",
        operands: [Operand("SHELL", "bash, zsh or fish", completion: .words(Shell.allCases.map(\.rawValue)))]
      ) { arguments in
        guard let shell = Shell(rawValue: arguments.operand("SHELL") ?? "") else {
          throw UsageError("SHELL is unknown; accepted: bash, zsh, fish", path: arguments.path)
        }
        printOut(completionScript(shell))
        return 0
      },
    ])

  @Sendable private static func runDaemon(_ arguments: ParsedArguments) async throws -> Int32 {
    var configuration = try Configuration(arguments)
    if let warning = AuraedOptions(arguments)?.warning { report(warning) }
    for index in configuration.services.indices {
      await configuration.services[index].enter(CommandLine.arguments, configuration.paths.services) { report($0) }
    }
    try await Daemon.run(configuration)
    return 0
  }

  static func completionScript(_ shell: Shell) -> String { root.completionScript(for: shell) }

  static func run(_ words: [String]) async -> Int32 {
    do {
      switch try root.parse(words) {
      case .help(let text):
        printOut(text)
        return 0
      case .run(let command, let arguments): return try await command.run?(arguments) ?? 2
      }
    } catch let error as UsageError {
      report(error.description)
      return 2
    } catch let error as APIError {
      report(error.message)
      return error.code == .invalid ? 3 : 1
    } catch let error as StoreError {
      report(error.apiError.message)
      return 1
    } catch {
      report("\(error)")
      return 1
    }
  }
}

Role.enter(among: roles)
clinux_limit_heaps()
let words = Array(CommandLine.arguments.dropFirst())
if words.first == "__complete" {
  for word in await Program.root.completions(for: Array(words.dropFirst()), dynamic: { _, _ in [] }) { printOut(word) }
  exitAfterOutput(0)
}
// Used when packages are built: prints the manual page.
if words.first == "__manual" {
  writeOut(Program.root.manualPage(section: 8, version: Version.current))
  exitAfterOutput(0)
}
if AuraedOptions.isImplied(by: words, Program.root, isCalledAuraed: false) {
  exitAfterOutput(await Program.run([AuraedOptions.name] + words))
}
if CommandLine.arguments.first?.split(separator: "/").last == "auraed",
  AuraedOptions.isImplied(by: words, Program.root, isCalledAuraed: true)
{
  // A restart in place keeps the arguments but not the name, so they must say what the name says.
  let failure = ProcessImage.replace(by: Files.runningExecutable() ?? "", ["aetherd", AuraedOptions.name] + words)
  report("\(failure)")
  exitProcess(1)
}
switch words.first {
case "--version", "-V": exitAfterOutput(await Program.run(["version"]))
case "help": exitAfterOutput(await Program.run(words.dropFirst() + ["--help"]))
default: exitAfterOutput(await Program.run(words))
}
