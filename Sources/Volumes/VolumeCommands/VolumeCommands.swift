import Client

/// Commands for volumes, beyond those that every kind has.
public enum VolumeCommands {
  public static let all = CommandSet([])
}
