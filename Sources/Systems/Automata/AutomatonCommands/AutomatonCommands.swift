import Client
import Arguments

/// Commands for automata in files, which need no daemon, and for automata on a node.
public enum AutomatonCommands {
  public static let all = CommandSet(
    [
      Command(
        "automaton", "Check, run, draw and analyse automata in files; watch and control those on a node",
        subcommands: AutomatonFileCommands.all + AutomatonRunCommands.all + AutomatonPictureCommands.all
          + AutomatonLiveCommands.all + KindCommands.all("automata"))
    ], manifests: AutomatonManifests())
}
