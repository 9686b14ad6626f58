import CLinux
import Glibc
import System

/// Runs programs of the distribution, such as `mke2fs`.
public enum SystemProgram {
  public static func path(_ name: String) -> String? {
    ["/usr/sbin", "/usr/bin", "/sbin", "/bin"].map { "\($0)/\(name)" }.first { access($0, X_OK) == 0 }
  }

  /// Blocks until the program has ended.
  ///
  /// - Returns: the start of its output and errors, which a failure has as its subject.
  @discardableResult
  public static func run(
    _ words: [String], input: borrowing FileDescriptor, accepting codes: Set<Int32> = [0]
  ) throws(SystemError) -> String {
    guard let program = path(words[0]) else { throw SystemError("start", words[0], errno: ENOENT) }
    let arguments = words.map { (word: String) in strdup(word) } + [nil]
    defer { for word in arguments { free(word) } }
    var output: Int32 = -1
    let status = clinux_run_in(-1, program, arguments, input.raw, &output)
    guard status >= 0 else { throw SystemError("start", words[0], errno: -status) }
    let text = String(decoding: try FileDescriptor(owning: output).readAll(limit: 65_536), as: UTF8.self)
    guard codes.contains(status) else {
      throw SystemError(words[0], "(\(text.split(separator: "\n").joined(separator: " ").prefix(400)))", errno: EIO)
    }
    return text
  }
}
