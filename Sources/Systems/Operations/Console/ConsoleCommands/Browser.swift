import Glibc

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
    var (pid, actions, attributes, none) = (pid_t(0), posix_spawn_file_actions_t(), posix_spawnattr_t(), sigset_t())
    posix_spawn_file_actions_init(&actions)
    posix_spawnattr_init(&attributes)
    let words = [strdup(program), strdup(url), nil]
    defer {
      posix_spawn_file_actions_destroy(&actions)
      posix_spawnattr_destroy(&attributes)
      for word in words { free(word) }
    }
    // The browser outlives this command: it must not hold its pipes, nor get the terminal's Ctrl-C.
    for descriptor: Int32 in 0...2 { posix_spawn_file_actions_addopen(&actions, descriptor, "/dev/null", O_RDWR, 0) }
    posix_spawnattr_setsigmask(&attributes, &none)
    posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK))
    return posix_spawnp(&pid, program, &actions, &attributes, words, environ) == 0
  }
}
