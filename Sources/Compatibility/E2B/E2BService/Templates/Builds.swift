import Async
import Crypto
import Identity
import JSON
import Model
import Synchronization

/// The build of a template, as its client follows it. It lasts only as long as the daemon runs.
final class Build: Sendable {
  enum Phase: Sendable, Equatable {
    /// For its files and its steps.
    case waiting
    case building, ready
    case failed(String)
  }

  struct State: Sendable {
    var phase = Phase.waiting
    var changedAt = Timestamp.now()
    var entries: [JSON] = []
    /// As SDKs name it: `base`, a number, or `finalize`.
    var step = "base"
    var title = ""
    /// The last lines of the step, and the start of a further one.
    fileprivate var tail: [String] = []
    fileprivate var partial: [UInt8] = []

    var isOver: Bool { phase != .waiting && phase != .building }

    fileprivate mutating func add(_ message: String, level: JSON = "info") {
      guard entries.count <= Build.entriesMax else { return }
      let text = entries.count < Build.entriesMax ? message : "further output is left out"
      entries.append([
        "timestamp": .string(Timestamp.now().description), "level": level, "message": .string(text),
        "step": .string(step),
      ])
    }

    fileprivate mutating func endLine() {
      let line = String(decoding: exchange(&partial, with: []), as: UTF8.self)
      guard !line.isEmpty else { return }
      add(line)
      tail = tail.suffix(9) + [line]
    }
  }

  private static let entriesMax = 10_000
  private static let lineBytesMax = 1000

  let id = UUIDText.encode(SecureRandom.bytes(16))
  let owner: String
  let name: String
  let tags: [String]
  /// Fields of an agent's specification.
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

  func begin(step: String, _ title: String) {
    state.update { state in
      guard (state.step, state.title) != (step, title) else { return }
      state.endLine()
      state.step = step
      state.title = title
      state.tail = []
      state.add(title)
    }
  }

  func log(_ message: String) { state.update { $0.add(message) } }

  func add(output: some Collection<UInt8>) {
    state.update { state in
      for byte in output {
        if byte == 10 || byte == 13 {
          state.endLine()
        } else if state.partial.count < Self.lineBytesMax {
          state.partial.append(byte)
        }
      }
    }
  }

  /// - Returns: false if it has been started before.
  func start() -> Bool {
    state.update { state in
      guard state.phase == .waiting else { return false }
      state.phase = .building
      return true
    }
  }

  func end(_ error: (any Error)?) {
    state.update { state in
      state.endLine()
      state.changedAt = .now()
      state.phase = .ready
      guard let error else { return }
      let reason = APIError(wrapping: error).message
      state.add(reason, level: "error")
      state.phase = .failed((["\(state.title): \(reason)"] + state.tail).joined(separator: "\n"))
    }
  }
}

/// The builds in progress, and the last ones.
final class Builds: Sendable {
  private static let keptTime = Duration.seconds(3600)
  private static let openMax = 64
  private static let endedMax = 16

  private let all = Mutex<[Build]>([])

  func of(_ owner: String) -> [Build] {
    all.withLock { all in
      Self.forgetOld(&all)
      return all.filter { $0.owner.isExactly(owner) }
    }
  }

  func isInProgress(_ id: String) -> Bool { all.withLock { $0.contains { $0.id == id && !$0.state.value.isOver } } }

  /// - Returns: that one, or the one of the same built-in template that is in progress.
  func add(_ build: Build) throws(APIError) -> Build {
    try all.withLock { all throws(APIError) in
      Self.forgetOld(&all)
      let own = all.filter { $0.owner.isExactly(build.owner) }
      let open = own.filter { !$0.state.value.isOver }
      if build.isBuiltIn, let same = open.first(where: { $0.isBuiltIn && $0.name == build.name }) { return same }
      guard open.count < Self.openMax else {
        throw APIError(.rateLimited, "\(Self.openMax) builds of yours have not ended", retryAfterSeconds: 10)
      }
      let ended = own.filter(\.state.value.isOver).sorted { $0.state.value.changedAt < $1.state.value.changedAt }
      let old = ended.dropLast(Self.endedMax)
      all.removeAll { build in old.contains { $0 === build } }
      all.append(build)
      return build
    }
  }

  private static func forgetOld(_ all: inout [Build]) {
    all.removeAll { $0.state.value.phase != .building && .now() - $0.state.value.changedAt > keptTime }
  }
}
