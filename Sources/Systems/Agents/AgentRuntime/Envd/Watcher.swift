import CAgent
import Glibc
import JSON
import Synchronization
import System

/// Reports the changes in a directory, by inotify(7).
final class Watcher: Sendable {
  private struct Event: Equatable {
    /// Relative to the directory.
    var name: String
    var type: String
  }

  private struct State {
    /// Relative paths, by watch descriptor.
    var folders: [Int32: String] = [:]
    var events: [Event] = []
    var failure: Failure?
  }

  private static let eventsMax = 16_384
  private static let types = [
    (IN_CREATE | IN_MOVED_TO, "CREATE"), (IN_MODIFY, "WRITE"), (IN_DELETE | IN_DELETE_SELF, "REMOVE"),
    (IN_MOVED_FROM | IN_MOVE_SELF, "RENAME"), (IN_ATTRIB, "CHMOD"),
  ]
  private static let overflow = Failure(.resourceExhausted, "more than \(eventsMax) events were waiting; watch again")

  private let root: String
  private let isRecursive: Bool
  private let includesEntries: Bool
  private let queue: Stream
  private let state = Mutex(State())

  init(_ request: JSON, as account: Account) throws {
    root = try account.resolve(request.string("path") ?? "")
    (isRecursive, includesEntries) = try (request.flag("recursive") ?? false, request.flag("includeEntry") ?? false)
    guard try request.flag("allowNetworkMounts") == true || !cagent_is_remote(root) else {
      throw Failure("\(root) is on a network file system, whose events may be missed; accepted with allowNetworkMounts")
    }
    let raw = inotify_init1(O_CLOEXEC | O_NONBLOCK)
    if raw < 0 { throw SystemError("inotify", errno: errno) }
    queue = Stream(owning: raw)
    try state.withLock { try watch("", isNew: false, &$0) }
  }

  /// - Parameter isNew: what is in it has been made before it could be watched, and is reported now.
  private func watch(_ top: String, isNew: Bool, _ state: inout State) throws {
    var pending = [top]
    while let folder = pending.popLast() {
      let mask = Self.types.reduce(IN_ONLYDIR | IN_EXCL_UNLINK | (folder.isEmpty ? 0 : IN_DONT_FOLLOW)) { $0 | $1.0 }
      let descriptor = inotify_add_watch(queue.descriptor.raw, root.child(folder), UInt32(mask))
      if descriptor < 0 {
        if errno == ENOSPC { throw Failure(.resourceExhausted, "\(root) has more directories than inotify may watch") }
        if folder.isEmpty { throw SystemError("watch", root, errno: errno) }
        continue
      }
      state.folders[descriptor] = folder
      guard isRecursive else { return }
      // They may be gone again.
      for name in (try? Files.names(in: root.child(folder))) ?? [] {
        let name = folder.isEmpty ? name : folder.child(name)
        guard let status = try? Workspace.status(root.child(name)) else { continue }
        if isNew { try add(name, "CREATE", &state) }
        if isNew, status.st_mode & S_IFMT == S_IFREG, status.st_size > 0 { try add(name, "WRITE", &state) }
        if status.st_mode & S_IFMT == S_IFDIR { pending.append(name) }
      }
    }
  }

  private func add(_ name: String, _ type: String, _ state: inout State) throws {
    guard case let event = Event(name: name, type: type), state.events.last != event else { return }
    guard state.events.count < Self.eventsMax else { throw Self.overflow }
    state.events.append(event)
  }

  /// Takes over what the kernel has.
  ///
  /// - Returns: whether it still works.
  @discardableResult
  private func read(until isEnough: (State) -> Bool = { _ in false }) -> Bool {
    state.withLock { state in
      do {
        while state.failure == nil, !isEnough(state), try ready([(queue.descriptor.raw, POLLIN)], within: .zero)[0] {
          var rest = try (queue.read() ?? [])[...]
          while rest.count >= 16 {
            let head = rest.withUnsafeBytes { $0.loadUnaligned(as: (Int32, Int32, UInt32, UInt32).self) }
            try note(head.0, mask: head.1, rest.dropFirst(16).prefix(Int(head.3)).prefix { $0 != 0 }.text, &state)
            rest = rest.dropFirst(16 + Int(head.3))
          }
        }
      } catch { state.failure = error as? Failure ?? Failure(.internal, "\(error)") }
      return state.failure == nil
    }
  }

  private func note(_ descriptor: Int32, mask: Int32, _ name: String, _ state: inout State) throws {
    if mask & IN_Q_OVERFLOW != 0 { throw Self.overflow }
    if mask & IN_IGNORED != 0 { state.folders[descriptor] = nil }
    // What happens to a subdirectory itself is reported by its parent too.
    guard let folder = state.folders[descriptor], folder.isEmpty || !name.isEmpty else { return }
    let path = name.isEmpty ? "." : folder.isEmpty ? name : folder.child(name)
    for (bits, type) in Self.types where mask & bits != 0 { try add(path, type, &state) }
    guard isRecursive, mask & IN_ISDIR != 0 else { return }
    if mask & IN_MOVED_FROM != 0 {
      for (descriptor, folder) in state.folders where (folder + "/").utf8.starts(with: (path + "/").utf8) {
        inotify_rm_watch(queue.descriptor.raw, descriptor)
        state.folders[descriptor] = nil
      }
    }
    if mask & (IN_CREATE | IN_MOVED_TO) != 0 { try watch(path, isNew: mask & IN_CREATE != 0, &state) }
  }

  /// The events since the last call. A failure comes after the events before it.
  func take(all: Bool = true) throws -> [JSON] {
    read { !all && !$0.events.isEmpty }
    let events = try state.withLock { state in
      if state.events.isEmpty, let failure = state.failure { throw failure }
      return exchange(&state.events, with: [])
    }
    let accounts = includesEntries ? Accounts() : nil
    return events.map { event in
      // It may be gone.
      let entry = ["REMOVE", "RENAME"].contains(event.type) ? nil : try? accounts?.entry(root.child(event.name))
      return JSON.null.with(["name": .string(event.name), "type": .string("EVENT_TYPE_" + event.type), "entry": entry])
    }
  }

  func stream(to call: EnvdCall) throws {
    try call.send(JSON.object(["start": [:]]).bytes())
    while true {
      try call.wait(for: queue.descriptor.raw, keepAlive: ["keepalive": [:]])
      for event in try take(all: false) { try call.send(JSON.object(["filesystem": event]).bytes()) }
      if let failure = state.withLock({ $0.failure }) { throw failure }
    }
  }

  /// Between polls, so that new directories are watched at once.
  func follow(until stop: Signal) throws {
    try Thread.start(name: "watcher") {
      while (try? ready([(self.queue.descriptor.raw, POLLIN)], within: nil, unless: stop)) != nil, self.read() {}
    }
  }
}

/// The watchers that clients poll.
final class Watchers: Sendable {
  private static let countMax = 64

  private let all = Mutex([String: (watcher: Watcher, stop: Signal)]())

  func add(_ watcher: Watcher) throws -> JSON {
    let (id, stop) = ("w" + String(UInt64.random(in: 0 ... .max), radix: 36), try Signal())
    try all.withLock { all in
      guard all.count < Self.countMax else {
        throw Failure(.resourceExhausted, "there are \(Self.countMax) watchers already; stop one")
      }
      try watcher.follow(until: stop)
      all[id] = (watcher, stop)
    }
    return ["watcherId": .string(id)]
  }

  func events(_ request: JSON) throws -> JSON { ["events": .array(try find(request).watcher.take())] }

  func remove(_ request: JSON) throws -> JSON {
    try find(request).stop.raise()
    all.withLock { $0[request["watcherId"].text] = nil }
    return [:]
  }

  private func find(_ request: JSON) throws -> (watcher: Watcher, stop: Signal) {
    let id = try request.string("watcherId") ?? ""
    guard let found = all.withLock({ $0[id] }) else { throw Failure(.notFound, "watcher \(id.prefix(80)) not found") }
    return found
  }
}
