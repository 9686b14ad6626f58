/// Access to something of the node itself, which an owner could use to harm others.
public enum NodeRight: Sendable, Hashable {
  /// A file or directory. `isModest`: mounted read-only, with the access of an unprivileged account.
  case path(String, isModest: Bool)
  /// The file systems that the node mounts below a path later. They keep their own options, so they may be writable.
  case laterMounts(below: String)
  /// Mounts that spread from a cell to the node. No policy allows it.
  case sharedMounts
  case port(UInt16)
  case portRange(ClosedRange<UInt16>)
  /// An address on which a port listens, other than loopback.
  case address(String)
  /// The host name of a route, which may begin with `*.`.
  case host(String)
  /// A namespace shared with the node, by its name in `spec.namespaces`.
  case namespace(String)
  /// A Linux capability, without `CAP_`.
  case capability(String)
  /// System calls without a seccomp filter.
  case unconfined
  /// All devices and capabilities of the node. No policy allows it.
  case privileged
  /// An overlay on top of the node's own root.
  case overlay
  /// Addresses for a network that the node has not chosen: it can no longer reach others who have them.
  case networkRange
  /// Reading the resources of other owners. No policy allows it.
  case otherOwners

  /// A right that a field of a resource needs.
  public struct Request: Sendable, Equatable {
    public var field: String
    public var right: NodeRight

    public init(_ field: String, _ right: NodeRight) {
      self.field = field
      self.right = right
    }
  }
}
