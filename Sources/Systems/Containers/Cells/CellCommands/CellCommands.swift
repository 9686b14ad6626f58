import Client

/// Commands for processes and cells beyond managing their resources.
public enum CellCommands {
  public static let all = CommandSet(
    [
      RunCommand.command, LogsCommand.command, ExecCommand.exec, EventsCommand.command, DiscoverCommand.command,
      RolloutCommands.rollout, PortForwardCommand.command, ScaleCommand.command, SSHCommand.command,
      NetworkCommands.command,
    ] + ControlCommands.all)
}
