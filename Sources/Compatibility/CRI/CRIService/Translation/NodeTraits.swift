import Linux

/// What of the node decides how a configuration is translated.
struct NodeTraits: Sendable {
  var owner: String
  /// Those that the daemon can give.
  var capabilities = Capabilities.all
  var hasHugePages = true
  var usesCNI = false
  var hostname = "localhost"
}
