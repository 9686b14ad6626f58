import Glibc

/// Ends the process while other threads may still be running. Programs with threads call this instead of `exit`.
///
/// `exit` runs the destructors of libraries, such as those of RocksDB's global objects, and a thread that is still inside
/// such a library then crashes the process. This function only writes buffered output and runs the handlers that were
/// registered with `at_quick_exit`.
public func exitProcess(_ status: Int32) -> Never {
  fflush(nil)
  quick_exit(status)
}
