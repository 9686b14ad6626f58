import Arguments
import Client

/// `aether compose`.
public enum ComposeCommands {
  public static let all = CommandSet(
    [
      Command(
        "compose", "Run an application from its Compose file",
        discussion: """
          examples:
            aether compose up -d                  use compose.yaml in this directory
            aether compose up -f shop.yaml --wait
            aether compose logs -f web
            aether compose -p shop down           needs no Compose file
          """,
        options: [
          .value(
            "file", "f", "FILE", "Compose file; later files override earlier ones", isRepeatable: true,
            completion: .files
          ),
          .value("project-name", "p", "NAME", "Project name [default: the name in the file, or of its directory]"),
          .value("profile", nil, "NAME", "Enable the services of this profile", isRepeatable: true),
          .value(
            "env-file", nil, "FILE", "Read variables from this file instead of .env", isRepeatable: true,
            completion: .files),
          .value("project-directory", nil, "DIR", "Base directory for relative paths", completion: .directories),
        ] + Progress.options + [
          Option.flag("compatibility", nil, "Accepted for compatibility; deploy always applies").beforeOperands
        ],
        subcommands: subcommands.map(Progress.configuring))
    ], manifests: ComposeFileHint())

  private static let subcommands: [Command] = [
    UpCommand.command, DownCommand.command, ContainerList.command, ServiceLogs.command, ExecCommands.exec,
    ExecCommands.run, ServiceCommands.stop, ServiceCommands.start, ServiceCommands.restart, ServiceCommands.kill,
    ServiceCommands.wait, RevisionCommands.history, RevisionCommands.undo, UpCommand.create, UpCommand.scale,
    RemoveCommand.command, ProjectWatch.command,
    ServiceCopy.command, Inspection.port, ProcessTable.command, Inspection.images, Inspection.projects,
    FileCommands.pull, FileCommands.build, FileCommands.config, FileCommands.convert, Inspection.version,
    UpdateCommands.autoUpdate, UpdateCommands.follow,
  ]

  static let services = Operand("SERVICE", "services to act on [default: all]", .any)
  static let timeout = Option.value(
    "timeout", "t", "SECONDS", "Time to stop a container before it is killed [default: stop_grace_period]")
  static let waitTimeout = Option.value("wait-timeout", nil, "SECONDS", "Maximum time to wait")
}
