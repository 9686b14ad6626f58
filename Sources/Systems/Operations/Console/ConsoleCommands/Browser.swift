import Glibc
import System

/// The user's browser.
enum Browser {
  /// Starts the program in `BROWSER`, or on a desktop `xdg-open`, and does not wait for it.
  ///
  /// - Returns: whether one was started.
  static func open(_ url: String) -> Bool {
    func variable(_ name: String) -> String? {
      getenv(name).map { String(cString: $0) }.flatMap { $0.isEmpty ? nil : $0 }
    }
    let hasDesktop = variable("DISPLAY") != nil || variable("WAYLAND_DISPLAY") != nil
    // The address comes from the daemon, and must not be an option or a file for the program.
    guard let program = variable("BROWSER") ?? (hasDesktop ? "xdg-open" : nil),
      url.hasPrefix("http://") || url.hasPrefix("https://")
    else { return false }
    // The browser outlives this command: it must not hold its pipes, nor get the terminal's Ctrl-C.
    guard let nothing = try? FileDescriptor.open("/dev/null", O_RDWR) else { return false }
    return (try? spawn([program, url], streams: [nothing.raw, nothing.raw, nothing.raw], hasOwnGroup: true)) != nil
  }
}
