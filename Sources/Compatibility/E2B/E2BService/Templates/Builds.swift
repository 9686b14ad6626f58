import Async
import Crypto
import Identity
import JSON
import Model
import Synchronization

/// The progress and log of one template build, which its client polls. It is kept only in memory.
final class Build: Sendable {
  enum Phase: Sendable, Equatable {
    /// The build waits for the client to send its files and steps.
    case waiting
    case building, ready
    case failed(String)
  }

  struct State: Sendable {
    var phase = Phase.waiting
    var changedAt = ContinuousClock.now
    var logEntries: [JSON] = []
    /// The current step, as SDKs name it: `base`, a number, or `finalize`.
    var step = "base"
    var title = ""
    /// The last lines of the current step's output, which a failure message quotes.
    fileprivate var lastLines: [String] = []
    /// The output since the last line break.
    fileprivate var partialLine: [UInt8] = []

    var hasEnded: Bool { phase != .waiting && phase != .building }

    fileprivate mutating func appendLogEntry(_ message: String, level: JSON = "info") {
      guard logEntries.count <= Build.logEntriesMax else { return }
      let text = logEntries.count < Build.logEntriesMax ? message : "further output is left out"
      logEntries.append([
        "timestamp": .string(Timestamp.now().description), "level": level, "message": .string(text),
        "step": .string(step),
      ])
    }

    /// Logs the output since the last line break as a line.
    fileprivate mutating func endLine() {
      let line = String(decoding: exchange(&partialLine, with: []), as: UTF8.self)
      guard !line.isEmpty else { return }
      appendLogEntry(line)
      lastLines = lastLines.suffix(9) + [line]
    }
  }

  private static let logEntriesMax = 10_000
  private static let lineBytesMax = 1000

  let id = UUIDText.encode(SecureRandom.bytes(16))
  let owner: String
  let name: String
  let tags: [String]
  /// The `cpu`, `memory` and `disk` fields for the specification of the template's agent.
  let size: JSON
  let isBuiltIn: Bool
  let state = Monitor(State())

  init(owner: String, name: String, tags: [String] = [], size: JSON = [:], isBuiltIn: Bool = false) {
    self.owner = owner
    self.name = name
    self.tags = tags
    self.size = size
    self.isBuiltIn = isBuiltIn
  }

  /// Makes the given step the current one and logs its title, unless it already is.
  func begin(step: String, _ title: String) {
    state.update { state in
      guard (state.step, state.title) != (step, title) else { return }
      state.endLine()
      state.step = step
      state.title = title
      state.lastLines = []
      state.appendLogEntry(title)
    }
  }

  func log(_ message: String) { state.update { $0.appendLogEntry(message) } }

  /// Logs the output of a step line by line. Long lines are truncated.
  func add(output: some Collection<UInt8>) {
    state.update { state in
      for byte in output {
        if byte == UInt8(ascii: "\n") || byte == UInt8(ascii: "\r") {
          state.endLine()
        } else if state.partialLine.count < Self.lineBytesMax {
          state.partialLine.append(byte)
        }
      }
    }
  }

  /// Marks the build as running. Returns `false` if it has been started before.
  func start() -> Bool {
    state.update { state in
      guard state.phase == .waiting else { return false }
      state.phase = .building
      return true
    }
  }

  /// Marks the build as failed with `error`, or as ready if there is none.
  func end(_ error: (any Error)?) {
    state.update { state in
      state.endLine()
      state.changedAt = .now
      state.phase = .ready
      guard let error else { return }
      let reason = APIError(wrapping: error).message
      state.appendLogEntry(reason, level: "error")
      state.phase = .failed((["\(state.title): \(reason)"] + state.lastLines).joined(separator: "\n"))
    }
  }
}

/// The builds in progress, and those that have ended recently. The limits apply to each owner.
final class BuildRegistry: Sendable {
  private static let retentionTime = Duration.seconds(3600)
  private static let unfinishedMax = 64
  private static let endedMax = 16

  private let all = Mutex<[Build]>([])

  func ownedBy(_ owner: String) -> [Build] {
    all.withLock { all in
      Self.removeExpired(&all)
      return all.filter { $0.owner.isExactly(owner) }
    }
  }

  func isInProgress(_ id: String) -> Bool { all.withLock { $0.contains { $0.id == id && !$0.state.value.hasEnded } } }

  /// Adds a build and returns it. If the owner is already building the same built-in template, it returns that build
  /// instead.
  func add(_ build: Build) throws(APIError) -> Build {
    try all.withLock { all throws(APIError) in
      Self.removeExpired(&all)
      let ownersBuilds = all.filter { $0.owner.isExactly(build.owner) }
      let unfinished = ownersBuilds.filter { !$0.state.value.hasEnded }
      if build.isBuiltIn, let same = unfinished.first(where: { $0.isBuiltIn && $0.name == build.name }) { return same }
      guard unfinished.count < Self.unfinishedMax else {
        throw APIError(.rateLimited, "\(Self.unfinishedMax) builds of yours have not ended", retryAfterSeconds: 10)
      }
      let ended = ownersBuilds.filter(\.state.value.hasEnded).sorted {
        $0.state.value.changedAt < $1.state.value.changedAt
      }
      let old = ended.dropLast(Self.endedMax)
      all.removeAll { build in old.contains { $0 === build } }
      all.append(build)
      return build
    }
  }

  private static func removeExpired(_ all: inout [Build]) {
    all.removeAll { $0.state.value.phase != .building && .now - $0.state.value.changedAt > retentionTime }
  }
}
