import Glibc

/// Changes the mode of the terminal on standard input, and restores it, also when a signal ends the program.
public struct TerminalMode {
  private let earlier: termios
  /// The previous mode for the signal handler, which may access nothing else. Written once, before the handler is
  /// installed.
  private nonisolated(unsafe) static var earlierForSignals = termios()
  private nonisolated(unsafe) static var farewell: StaticString = ""

  /// `nil` when standard input is not a terminal.
  ///
  /// - Parameters:
  ///   - farewell: written when the mode is restored, such as to leave the alternate screen.
  ///   - discardsInput: whether what was typed ahead is dropped.
  public init?(farewell: StaticString = "", discardsInput: Bool = false, _ change: (inout termios) -> Void) {
    var settings = termios()
    guard tcgetattr(STDIN_FILENO, &settings) == 0 else { return nil }
    earlier = settings
    TerminalMode.earlierForSignals = settings
    TerminalMode.farewell = farewell
    for number in [SIGHUP, SIGINT, SIGQUIT, SIGTERM] {
      signal(number) { number in
        // These calls are async-signal-safe (signal-safety(7)); the signal then has its default effect.
        tcsetattr(STDIN_FILENO, TCSANOW, &TerminalMode.earlierForSignals)
        write(STDOUT_FILENO, TerminalMode.farewell.utf8Start, TerminalMode.farewell.utf8CodeUnitCount)
        signal(number, SIG_DFL)
        raise(number)
      }
    }
    change(&settings)
    tcsetattr(STDIN_FILENO, discardsInput ? TCSAFLUSH : TCSADRAIN, &settings)
  }

  public func restore() {
    write(STDOUT_FILENO, Self.farewell.utf8Start, Self.farewell.utf8CodeUnitCount)
    var settings = earlier
    tcsetattr(STDIN_FILENO, TCSADRAIN, &settings)
  }
}
