import CellCommands
import Client
import Arguments

/// The command line program as data.
public enum Program {
  public static let root = program(
    with: grouped(
      ResourceCommands.all(systems.compactMap(\.manifests)) + Command.joined(systems.flatMap(\.commands))
        + CompletionCommands.all))

  /// Returns a root command that has at least the subcommand `word`. Frequent commands get a smaller tree, because
  /// building all commands takes a sixth of the time of a short one.
  public static func root(for word: String?) -> Command {
    switch word {
    case "get": program(with: [GetCommand.command])
    case "run", "exec", "logs": program(with: CellCommands.all.commands)
    default: root
    }
  }

  private static func program(with subcommands: [Command]) -> Command {
    Command(
      "aether", "Runs containers, microVMs, AI agents, WebAssembly apps and state machines on your own servers.",
      discussion: """
        exit statuses: 0 success, 1 failure, 2 invalid usage, 3 invalid input, 4 not found, 5 conflict,
        6 permission denied, 7 unreachable or timed out, 8 waiting for approval; `exec` exits with the
        status of the command.
        """,
      options: [
        .value(
          "context", nil, "NAME", "Context (daemon and user) from ~/.aether/config.yaml",
          completion: .dynamic("contexts")
        ),
        .value(
          "server", nil, "URL",
          "Address of the daemon, such as https://10.0.0.5:7443 or unix:///run/aether/aetherd.sock (or "
            + "AETHER_SERVER; token in AETHER_TOKEN)"
        ),
        .value("ca", nil, "FILE", "The daemon's CA certificate, in PEM", completion: .files),
        .value("owner", nil, "NAME", "Act on this owner's resources; needs the admin role or an access rule"),
      ], subcommands: subcommands
    ).advising(dockerAlternatives)
  }

  /// What to use instead of the commands of Docker that Aether does not have.
  private static let dockerAlternatives: KeyValuePairs<String, String> = [
    "container":
      "leave this word out: aether ps, run, exec, logs, start, stop, restart, inspect and rm act on containers",
    "ls list": "aether ps lists workloads, and aether get KIND lists the resources of a kind",
    "stats": "use aether top",
    "info": "use aether version and aether doctor",
    "create": "use aether run -d, or aether apply -f FILE",
    "kill": "use aether stop, or aether reload to send the reload signal",
    "attach": "use aether logs -f, or aether exec",
    "port": "aether ps shows the published ports",
    "pause unpause": "set spec.paused of a cell with aether edit",
    "update": "use aether edit, or aether apply -f FILE",
    "load import": "use aether image import FILE",
    "commit": "write a Containerfile, and use aether image build",
    "export": "aether cp copies the files of a container, and aether image export saves an image",
    "buildx builder": "use aether image build; aether image prune erases the build cache",
    "context": "use aether config",
    "service stack": "use aether compose, or a pod with replicas",
    "logout": "aether secret delete NAME removes the login to a registry, and aether config manages those to daemons",
  ]

  /// The headings of the help, with their commands in order.
  private static let groups: KeyValuePairs<String, String> = [
    "run workloads": "run apply compose ps logs exec ssh cp port-forward top",
    "control workloads": "start stop restart reload scale rollout wait",
    "inspect and change any resource": "get describe events watch edit diff delete explain",
    "kinds of workloads": "job machine agent app automaton swarm device firmware",
    "images and data": "image volume network secret backup trash",
    "administration": "doctor system node host user quota pki audit alert",
    "connect": "login config console mcp aurae discover completion version",
  ]

  /// Returns the commands in the order of ``groups``, each with its heading set. Commands that no group names come
  /// last.
  private static func grouped(_ commands: [Command]) -> [Command] {
    var rest = commands
    var sorted: [Command] = []
    for (heading, names) in groups {
      for name in names.split(separator: " ") {
        guard let index = rest.firstIndex(where: { $0.name == name }) else { continue }
        rest[index].group = heading
        sorted.append(rest.remove(at: index))
      }
    }
    return sorted + rest
  }
}
