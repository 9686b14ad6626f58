import System
import Glibc

/// Finds the program `aether-init`.
public enum InitProgram {
  static func find() throws(NodeError) -> FileDescriptor {
    let path = try path()
    do throws(SystemError) { return try .path(path) } catch { throw NodeError(error, step: "open supervisor") }
  }

  /// `AETHER_INIT`, otherwise `aether-init` next to the running program or in `../lib/aether`, otherwise
  /// `.build/libexec/aether-init`.
  public static func path() throws(NodeError) -> String {
    var candidates: [String] = []
    if let given = getenv("AETHER_INIT") {
      candidates = [String(cString: given)]
    } else {
      if let own = Files.runningExecutable(), let slash = own.lastIndex(of: "/") {
        candidates += [own[..<slash] + "/aether-init", own[..<slash] + "/../lib/aether/aether-init"]
      }
      candidates.append(".build/libexec/aether-init")
    }
    for candidate in candidates where access(candidate, X_OK) == 0 {
      return Files.resolved(candidate)
    }
    throw .unavailable(
      feature: "cells", reason: "aether-init was not found at \(candidates.joined(separator: ", ")); set AETHER_INIT")
  }
}
