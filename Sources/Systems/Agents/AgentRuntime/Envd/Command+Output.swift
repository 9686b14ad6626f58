import Bytes
import Glibc
import JSON
import Synchronization

/// From the process to the backlog, and from there to clients.
extension Command {
  /// After its exit, for children that are about to write their last, such as `>(tee log)`.
  private static let lingerTime = Duration.milliseconds(100)
  /// Clients give up a little before their deadline passes here.
  private static let deadlineSlack = Duration.seconds(5)

  func collect(_ outputs: [String: Stream], of process: Stream) {
    var open = outputs.sorted { $0.key > $1.key }
    var exitedAt: SuspendingClock.Instant?
    // What it has left in its pipes is less than this; the rest is from its children.
    var bytesAfterExit = 2 << 20
    while exitedAt == nil || !open.isEmpty {
      progress.clear()
      let (stallsAt, deadline) = state.withLock { state in
        if let deadline = state.deadline, deadline <= .now {
          if state.child != nil { kill(-pid, SIGKILL) }
          state.deadline = nil
        }
        return (state.backlog.makeRoom(at: .now), state.deadline)
      }
      let (isFull, due) = (stallsAt != nil, [deadline, stallsAt ?? exitedAt.map { $0 + Self.lingerTime }])
      let wanted =
        [exitedAt == nil ? process.descriptor.raw : -1, isFull ? progress.descriptor.raw : -1]
        + open.map { isFull ? -1 : $0.value.descriptor.raw }
      // Only a lack of memory makes it fail, for a moment.
      guard let found = try? ready(wanted.map { ($0, POLLIN) }, within: due.compactMap { $0 }.min().map { $0 - .now })
      else { continue }
      for index in open.indices.reversed() where found[index + 2] {
        // A terminal ends with an error.
        guard let bytes = try? open[index].value.read() else {
          open.remove(at: index)
          continue
        }
        if exitedAt != nil { bytesAfterExit -= bytes.count }
        publish { $0.backlog.add(bytes, from: open[index].key) }
      }
      if found[0] {
        reap()
        exitedAt = .now
      } else if let exitedAt, !isFull, bytesAfterExit < 0 || !found.contains(true) && exitedAt + Self.lingerTime <= .now
      {
        break
      }
    }
    publish { $0.endedAt = .now }
    // What it has left in the background would die of a closed pipe.
    for (_, pipe) in open { pipe.drain() }
  }

  private func publish(_ change: (inout State) -> Void) {
    state.withLock { state in
      change(&state)
      for wake in state.wakes.values { wake.raise() }
    }
  }

  /// Sends its events until it has ended.
  ///
  /// - Parameter isStart: the deadline of this call ends the command, unless the client has left well before it.
  func follow(_ call: EnvdCall, isStart: Bool, of agent: Agent) throws {
    let wake = try Signal()
    let key = wake.descriptor.raw
    // Whoever talks to a command must not get old answers again. Others get all, since sent is not yet received.
    var position = state.withLock { state in
      let position = takesInput && !isStart ? state.backlog.furthestRead : 0
      state.backlog.move(key, to: position)
      if isStart { state.backlog.remove(Backlog.starter) }
      state.wakes[key] = wake
      return position
    }
    defer {
      state.withLock { state in
        state.backlog.remove(key)
        state.wakes[key] = nil
        if isStart, let deadline = state.deadline, deadline - .now > Self.deadlineSlack {
          state.deadline = nil
        }
      }
      progress.raise()
    }
    try call.send(Self.event(["start": ["pid": .whole(pid)]]).bytes())
    wake.raise()
    while true {
      try call.wait(for: key, keepAlive: Self.event(["keepalive": [:]]))
      wake.clear()
      let (piece, exit) = state.withLock { ($0.backlog.piece(from: position), $0.endedAt == nil ? nil : $0.exit) }
      try call.checkDeadline()
      if let piece {
        if piece.start > position {
          let notice = "[\(piece.start - position) bytes of output that nobody read were dropped]\n"
          try call.send(Self.event(Array(notice.utf8), on: hasTerminal ? "pty" : "stderr"))
        }
        try call.send(Self.event(piece.bytes, on: piece.channel))
        position = piece.end
        state.withLock { $0.backlog.move(key, to: position) }
        progress.raise()
        wake.raise()
      } else if let exit {
        try agent.syncOwnDisk()
        try call.send(Self.event(exit).bytes())
        return try call.end()
      }
    }
  }

  private static func event(_ event: JSON) -> JSON { ["event": event] }

  /// Base64 needs no escaping, which would take most of the time.
  private static func event(_ bytes: [UInt8], on channel: String) -> [UInt8] {
    Array((#"{"event":{"data":{"\#(channel)":""# + Base64.encode(bytes) + #""}}}"#).utf8)
  }

  private static func event(_ exit: Spawned.Exit) -> JSON {
    let status = JSON.string(
      exit.signal.map { "signal: " + String(cString: strsignal($0)).lowercased() } ?? "exit status \(exit.code)")
    let end: JSON = ["exitCode": .whole(exit.code), "exited": .bool(exit.signal == nil), "status": status]
    return event(["end": end.with(["error": exit.code == 0 ? .none : status])])
  }
}
