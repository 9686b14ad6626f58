import Arguments

/// The commands that a system adds to the command line.
public struct CommandSet: Sendable {
  public var commands: [Command]
  /// Reads the system's own file formats; `nil`: it has none.
  public var manifests: (any ManifestReader)?

  public init(_ commands: [Command], manifests: (any ManifestReader)? = nil) {
    self.commands = commands
    self.manifests = manifests
  }
}
