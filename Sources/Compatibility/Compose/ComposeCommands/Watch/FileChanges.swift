import Async
import ComposeFormat
import Glibc
import Model
import System

/// Uses inotify(7) to collect the paths that change below a set of folders.
final class FileChanges: Sendable {
  private struct State {
    /// The watched folders, by watch descriptor.
    var folders: [Int32: String] = [:]
    var changed: Set<String> = []
    var eventCount = 0
    var failure: APIError?
  }

  /// The pause that ends a batch of changes. Editors and version control write several files in a row.
  private static let debounceTime = Duration.milliseconds(250)
  /// The maximum number of debounce periods for a batch, so that a file that is written constantly does not delay the
  /// others.
  private static let debounceCountMax = 20
  private static let mask =
    IN_CREATE | IN_MODIFY | IN_ATTRIB | IN_DELETE | IN_MOVED_FROM | IN_MOVED_TO | IN_ONLYDIR | IN_DONT_FOLLOW
  /// The size of `inotify_event` without its name.
  private static let eventHeaderBytes = 16

  private let inotify: FileDescriptor
  private let roots: Set<String>
  private let shouldWatch: @Sendable (String) -> Bool
  private let shouldReport: @Sendable (String) -> Bool
  private let state = Monitor(State())

  /// Starts to record changes, and continues until the program exits.
  ///
  /// - Parameters:
  ///   - roots: The folders to watch, which must exist.
  ///   - shouldWatch: Returns whether a folder below the roots is watched.
  ///   - shouldReport: Returns whether a change of a path is reported.
  init(
    _ roots: Set<String>, shouldWatch: @escaping @Sendable (String) -> Bool,
    shouldReport: @escaping @Sendable (String) -> Bool
  ) throws {
    let raw = inotify_init1(Int32(IN_CLOEXEC))
    guard raw >= 0 else { throw APIError(.internal, "cannot watch files: \(SystemError.message(errno: errno))") }
    inotify = FileDescriptor(owning: raw)
    self.roots = roots
    self.shouldWatch = shouldWatch
    self.shouldReport = shouldReport
    state.update { state in
      for root in roots { watch(root, isNew: false, &state) }
    }
    if let failure = state.value.failure { throw failure }
    try Thread.start(name: "watch") { while self.readEvents() {} }
  }

  /// Waits for changes and then for a pause, and returns the changed paths.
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

  /// Watches a folder and the folders below it.
  ///
  /// - Parameter isNew: Whether the contents were created before the folder could be watched, and must be reported now.
  private func watch(_ root: String, isNew: Bool, _ state: inout State) {
    var pending = [root]
    while let folder = pending.popLast() {
      let descriptor = inotify_add_watch(inotify.raw, folder, UInt32(Self.mask))
      if descriptor < 0, errno == ENOSPC {
        state.failure = APIError(
          .tooLarge, "cannot watch \(folder): too many folders; add to ignore, or raise fs.inotify.max_user_watches")
        return
      }
      // The path is not a folder, or has been deleted again.
      guard descriptor >= 0 else { continue }
      state.folders[descriptor] = folder
      for name in (try? Files.names(in: folder)) ?? [] {
        let path = Paths.resolved(name, in: folder)
        if isNew { record(path, &state) }
        if Files.isDirectory(path), shouldWatch(path) { pending.append(path) }
      }
    }
  }

  private func record(_ path: String, _ state: inout State) {
    guard shouldReport(path) else { return }
    state.changed.insert(path)
    state.eventCount += 1
  }

  /// Blocks until the kernel has events, and handles them.
  ///
  /// - Returns: Whether watching can continue.
  private func readEvents() -> Bool {
    var buffer = [UInt8](repeating: 0, count: 64 << 10)
    let count = Glibc.read(inotify.raw, &buffer, buffer.count)
    let code = errno
    return state.update { state in
      if count < 0, code != EINTR {
        state.failure = APIError(.internal, "cannot watch files: \(SystemError.message(errno: code))")
      }
      var rest = buffer.prefix(max(count, 0))
      while rest.count >= Self.eventHeaderBytes {
        let (descriptor, mask, _, nameLength) = rest.withUnsafeBytes {
          $0.loadUnaligned(as: (Int32, Int32, UInt32, UInt32).self)
        }
        let name = rest.dropFirst(Self.eventHeaderBytes).prefix(Int(nameLength)).prefix { $0 != 0 }
        handleEvent(descriptor, mask: mask, String(decoding: name, as: UTF8.self), &state)
        rest = rest.dropFirst(Self.eventHeaderBytes + Int(nameLength))
      }
      return state.failure == nil
    }
  }

  private func handleEvent(_ descriptor: Int32, mask: Int32, _ name: String, _ state: inout State) {
    if mask & IN_Q_OVERFLOW != 0 {
      Progress.warn("too many files have changed at once; all count as changed, and deletions may be missed")
      for root in roots { watch(root, isNew: true, &state) }
    }
    if mask & IN_IGNORED != 0 { state.folders[descriptor] = nil }
    // An event without a name is about the watched folder itself, and its parent reports that too.
    guard let folder = state.folders[descriptor], !name.isEmpty else { return }
    let path = Paths.resolved(name, in: folder)
    guard mask & IN_ISDIR != 0 else { return record(path, &state) }
    if mask & IN_ATTRIB == 0 { record(path, &state) }
    if mask & IN_MOVED_FROM != 0 {
      for (descriptor, folder) in state.folders where Paths.parts(of: folder, below: path) != nil {
        inotify_rm_watch(inotify.raw, descriptor)
        state.folders[descriptor] = nil
      }
    }
    if mask & (IN_CREATE | IN_MOVED_TO) != 0, shouldWatch(path) { watch(path, isNew: true, &state) }
  }
}
