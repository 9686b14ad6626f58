import Glibc
import Synchronization
import System

/// The first error of a write to standard output. A command goes on after it, so that a restore is not left half done.
private let outputFailure = Mutex<SystemError?>(nil)

/// Prints a line on standard output.
func printOut(_ line: String) { writeOut(line + "\n") }

/// Writes text to standard output as it is.
func writeOut(_ text: String) {
  let output = FileDescriptor(owning: STDOUT_FILENO)
  do { try output.writeAll(text.utf8) } catch {
    outputFailure.withLock { $0 = $0 ?? error }
  }
  _ = output.release()
}

/// Ends the program with a command's status. A success becomes a failure if some of the output could not be written.
func exitAfterOutput(_ status: Int32) -> Never {
  guard let failure = outputFailure.withLock({ $0 }) else { exitProcess(status) }
  report("cannot write the output: \(failure)")
  exitProcess(status == 0 ? 1 : status)
}
