import Arguments
import Client

/// Commands for nodes, beyond those that every kind has.
public enum ClusterCommands {
  public static let all = CommandSet([
    Command(
      "node", "Add, drain and remove the nodes of a cluster",
      subcommands: [KindCommands.list("nodes")] + JoinCommands.all + PlacementCommands.all + AvailabilityCommands.all)
  ])
}
