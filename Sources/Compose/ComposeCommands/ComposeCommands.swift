import Client

/// `aether compose`.
public enum ComposeCommands {
  public static let all = CommandSet([])
}
