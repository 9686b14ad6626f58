import Glibc

/// A dedicated thread for blocking work.
public struct Thread: @unchecked Sendable {
  // Sendable: a pthread_t identifies a thread and is never written.
  private let id: pthread_t

  /// Starts a detached thread.
  ///
  /// - Parameters:
  ///   - name: name shown by `ps -L`, truncated to 15 bytes.
  ///   - stackBytes: size of the stack, rounded up to pages; only touched pages use memory.
  ///   - takesSignals: whether signals for the process may interrupt it.
  public static func start(
    name: String, stackBytes: Int = 256 << 10, takesSignals: Bool = true, _ body: sending @escaping () -> Void
  ) throws(SystemError) {
    pthread_detach(try Thread(name: name, stackBytes: stackBytes, takesSignals: takesSignals, body).id)
  }

  /// Runs work that blocks on a thread of its own, not on those that tasks share.
  public static func run<Value: Sendable>(name: String, _ work: @escaping @Sendable () -> Value) async -> Value {
    await withCheckedContinuation { continuation in
      do throws(SystemError) {
        try start(name: name, stackBytes: 8 << 20, takesSignals: false) { continuation.resume(returning: work()) }
      } catch {
        // Without threads, slow is better than not at all.
        continuation.resume(returning: work())
      }
    }
  }

  /// The same for work that throws.
  public static func attempt<Value: Sendable>(name: String, _ work: @escaping @Sendable () throws -> Value) async throws
    -> Value
  {
    try await run(name: name) { Result(catching: work) }.get()
  }

  /// Starts a thread that must be joined.
  public init(
    name: String, stackBytes: Int = 8 << 20, takesSignals: Bool = true, _ body: sending @escaping () -> Void
  ) throws(SystemError) {
    var attributes = pthread_attr_t()
    pthread_attr_init(&attributes)
    defer { pthread_attr_destroy(&attributes) }
    pthread_attr_setstacksize(&attributes, max(64 << 10, (stackBytes + 4095) & ~4095))
    // A new thread inherits the signal mask of the thread that starts it.
    var (all, before) = (sigset_t(), sigset_t())
    if !takesSignals {
      sigfillset(&all)
      // A crash must reach its handler.
      for signal in [SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP, SIGABRT] { sigdelset(&all, signal) }
      pthread_sigmask(SIG_SETMASK, &all, &before)
    }
    defer { if !takesSignals { pthread_sigmask(SIG_SETMASK, &before, nil) } }
    let start = Unmanaged.passRetained(Start(name: String(decoding: name.utf8.prefix(15), as: UTF8.self), run: body))
    var thread = pthread_t()
    let status = pthread_create(
      &thread, &attributes,
      { argument in
        guard let argument else { return nil }
        let start = Unmanaged<Start>.fromOpaque(argument).takeRetainedValue()
        // See proc(5); if this fails, only the name is missing.
        if let file = fopen("/proc/thread-self/comm", "w") {
          fputs(start.name, file)
          fclose(file)
        }
        start.run()
        return nil
      }, start.toOpaque())
    guard status == 0 else {
      start.release()
      throw SystemError("pthread_create", errno: status)
    }
    id = thread
  }

  /// Waits until the thread has ended. May be called only once.
  public func join() { pthread_join(id, nil) }

  private final class Start {
    let name: String
    let run: () -> Void
    init(name: String, run: @escaping () -> Void) {
      self.name = name
      self.run = run
    }
  }
}
