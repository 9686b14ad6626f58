import Glibc

extension Listener {
  /// Returns a non-blocking socket that listens at a path, for a caller that accepts connections itself and closes it.
  public static func unixSocket(at path: String, mode: mode_t) throws(NetError) -> Int32 {
    var options = ListenerOptions()
    options.unixMode = mode
    return try ListeningSocket.unix(.unix(path), options)
  }
}
