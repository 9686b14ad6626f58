import Client
import Arguments

/// Commands about apps, which are WebAssembly modules with capabilities: for authors, who work on files, and for
/// operators, who run apps on a node.
public enum AppCommands {
  public static let all = CommandSet(
    [
      Command(
        "app", "Create, build, inspect, sign and package apps; install, run and monitor them on a node",
        subcommands: AppFileCommands.all + AppOnlineCommands.all)
    ], manifests: AppManifests())
}
