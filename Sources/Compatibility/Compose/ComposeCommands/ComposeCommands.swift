import Arguments
import Client

/// `aether compose`.
public enum ComposeCommands {
  public static let all = CommandSet([
    Command(
      "compose", "Run an application from its Compose file",
      discussion: """
        examples:
          aether compose up -d                  compose.yaml of this folder
          aether compose up -f shop.yaml --wait
          aether compose logs -f web
          aether compose -p shop down           without its file
        """,
      options: [
        .value("file", "f", "FILE", "Compose file; later ones override", isRepeatable: true, completion: .files),
        .value("project-name", "p", "NAME", "Name of the project; otherwise that in the file, or of its folder"),
        .value("profile", nil, "NAME", "Also the services of this profile", isRepeatable: true),
        .value("env-file", nil, "FILE", "Variables, instead of .env", isRepeatable: true, completion: .files),
        .value("project-directory", nil, "DIR", "Where relative paths begin", completion: .directories),
      ],
      subcommands: [
        UpCommand.command, DownCommand.command, ServiceCommands.list, ServiceLogs.command, ExecCommands.exec,
        ExecCommands.run, ServiceCommands.stop, ServiceCommands.start, ServiceCommands.restart, FileCommands.pull,
        FileCommands.build, FileCommands.config, FileCommands.convert,
      ])
  ])

  static let services = Operand("SERVICE", "only these services", .any)
}
