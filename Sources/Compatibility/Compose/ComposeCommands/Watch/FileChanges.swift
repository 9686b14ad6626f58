import Async
import ComposeFormat
import Glibc
import Model
import System

/// Collects the paths that change below some folders, by inotify(7).
final class FileChanges: Sendable {
  private struct State {
    /// By watch descriptor.
    var folders: [Int32: String] = [:]
    var changed: Set<String> = []
    var eventCount = 0
    var failure: APIError?
  }

  /// Editors and version control write several files in a row.
  private static let debounceTime = Duration.milliseconds(250)
  /// A file that is written all the time must not hold back the others.
  private static let debounceCountMax = 20
  private static let mask =
    IN_CREATE | IN_MODIFY | IN_ATTRIB | IN_DELETE | IN_MOVED_FROM | IN_MOVED_TO | IN_ONLYDIR | IN_DONT_FOLLOW
  /// The size of `inotify_event` without its name.
  private static let headBytes = 16

  private let queue: FileDescriptor
  private let roots: Set<String>
  private let enters: @Sendable (String) -> Bool
  private let matters: @Sendable (String) -> Bool
  private let state = Monitor(State())

  /// Changes are noted from now on, and until the program ends.
  ///
  /// - Parameters:
  ///   - roots: folders that exist.
  ///   - enters: whether a folder below them is watched.
  ///   - matters: whether a change of a path is reported.
  init(
    _ roots: Set<String>, enters: @escaping @Sendable (String) -> Bool, matters: @escaping @Sendable (String) -> Bool
  ) throws {
    let raw = inotify_init1(Int32(IN_CLOEXEC))
    guard raw >= 0 else { throw APIError(.internal, "cannot watch files: \(SystemError.message(errno: errno))") }
    queue = FileDescriptor(owning: raw)
    self.roots = roots
    self.enters = enters
    self.matters = matters
    state.update { state in
      for root in roots { watch(root, isNew: false, &state) }
    }
    if let failure = state.value.failure { throw failure }
    try Thread.start(name: "watch") { while self.read() {} }
  }

  /// Waits for changes, and then for a pause.
  func next() async throws -> Set<String> {
    try await state.wait { !$0.changed.isEmpty || $0.failure != nil }
    for _ in 0..<Self.debounceCountMax {
      let count = state.value.eventCount
      try await Task.sleep(for: Self.debounceTime)
      if state.value.eventCount == count { break }
    }
    if let failure = state.value.failure { throw failure }
    return state.update { exchange(&$0.changed, with: []) }
  }

  /// - Parameter isNew: what is in it was made before it could be watched, and is reported now.
  private func watch(_ top: String, isNew: Bool, _ state: inout State) {
    var pending = [top]
    while let folder = pending.popLast() {
      let descriptor = inotify_add_watch(queue.raw, folder, UInt32(Self.mask))
      if descriptor < 0, errno == ENOSPC {
        state.failure = APIError(
          .tooLarge, "cannot watch \(folder): too many folders; add to ignore, or raise fs.inotify.max_user_watches")
        return
      }
      // It is no folder, or it is gone again.
      guard descriptor >= 0 else { continue }
      state.folders[descriptor] = folder
      for name in (try? Files.names(in: folder)) ?? [] {
        let path = Paths.resolved(name, in: folder)
        if isNew { note(path, &state) }
        if Files.isDirectory(path), enters(path) { pending.append(path) }
      }
    }
  }

  private func note(_ path: String, _ state: inout State) {
    guard matters(path) else { return }
    state.changed.insert(path)
    state.eventCount += 1
  }

  /// Blocks until the kernel has events.
  ///
  /// - Returns: whether it still works.
  private func read() -> Bool {
    var buffer = [UInt8](repeating: 0, count: 64 << 10)
    let count = Glibc.read(queue.raw, &buffer, buffer.count)
    let code = errno
    return state.update { state in
      if count < 0, code != EINTR {
        state.failure = APIError(.internal, "cannot watch files: \(SystemError.message(errno: code))")
      }
      var rest = buffer.prefix(max(count, 0))
      while rest.count >= Self.headBytes {
        let head = rest.withUnsafeBytes { $0.loadUnaligned(as: (Int32, Int32, UInt32, UInt32).self) }
        let name = rest.dropFirst(Self.headBytes).prefix(Int(head.3)).prefix { $0 != 0 }
        take(head.0, mask: head.1, String(decoding: name, as: UTF8.self), &state)
        rest = rest.dropFirst(Self.headBytes + Int(head.3))
      }
      return state.failure == nil
    }
  }

  private func take(_ descriptor: Int32, mask: Int32, _ name: String, _ state: inout State) {
    if mask & IN_Q_OVERFLOW != 0 {
      Progress.warn("too many files have changed at once; all count as changed, and deletions may be missed")
      for root in roots { watch(root, isNew: true, &state) }
    }
    if mask & IN_IGNORED != 0 { state.folders[descriptor] = nil }
    // What happens to a folder itself is reported by its parent too.
    guard let folder = state.folders[descriptor], !name.isEmpty else { return }
    let path = Paths.resolved(name, in: folder)
    guard mask & IN_ISDIR != 0 else { return note(path, &state) }
    if mask & IN_ATTRIB == 0 { note(path, &state) }
    if mask & IN_MOVED_FROM != 0 {
      for (descriptor, folder) in state.folders where Paths.parts(of: folder, below: path) != nil {
        inotify_rm_watch(queue.raw, descriptor)
        state.folders[descriptor] = nil
      }
    }
    if mask & (IN_CREATE | IN_MOVED_TO) != 0, enters(path) { watch(path, isNew: true, &state) }
  }
}
