import Client
import Arguments

/// The command line program as data.
public enum Program {
  public static let root: Command = Command(
    "aether", "Runs work on machines you own, isolated.",
    discussion: """
      exit statuses: 0 done, 1 failed, 2 invalid usage, 3 rejected input, 4 not found, 5 conflict, 6 not allowed,
      7 unreachable or timed out, 8 waits for approval; `exec` ends with the status of the command.
      """,
    options: [
      .value("context", nil, "NAME", "Daemon and user, from ~/.aether/config.yaml", completion: .dynamic("contexts")),
      .value(
        "server", nil, "URL",
        "Daemon, such as https://10.0.0.5:7443 or unix:///run/aether/aetherd.sock (or AETHER_SERVER; token in AETHER_TOKEN)"
      ),
      .value("ca", nil, "FILE", "Certificate authority of the daemon, PEM", completion: .files),
      .value("owner", nil, "NAME", "Act for this owner; for administrators, and where rules allow it"),
    ],
    subcommands: ResourceCommands.all(systems.compactMap(\.manifests)) + Command.joined(systems.flatMap(\.commands))
      + CompletionCommands.all)
}
