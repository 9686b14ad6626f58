import Glibc
import System

/// A component that `make run` builds while the daemon is already running (scripts/building/build-later).
public struct PendingBuild: Sendable {
  private let file: String

  /// - Parameter part: The component's file name in `.build/pending`, which is found two folders above the running
  ///   program.
  public init(_ part: String) {
    file = "\(Files.programFolder)/../../pending/\(part)"
  }

  /// The current step of the build, or `nil` if no build is running. A build holds a lock on its file, so a build that
  /// was killed does not count.
  public var progress: String? {
    guard let descriptor = try? FileDescriptor.open(file), flock(descriptor.raw, LOCK_SH | LOCK_NB) != 0,
      let bytes = try? descriptor.readAll()
    else { return nil }
    return bytes.split(separator: 0x0A).last.map { String(decoding: $0, as: UTF8.self) } ?? "waiting"
  }

  /// Waits until no build is running.
  public func wait() async throws {
    while progress != nil { try await Task.sleep(for: .milliseconds(250)) }
  }
}

extension Files {
  /// The folder of the running program.
  public static var programFolder: String {
    let program = runningExecutable() ?? ""
    return String(program[..<(program.lastIndex(of: "/") ?? program.startIndex)])
  }
}
