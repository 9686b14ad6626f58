import Automata
import Synchronization

/// Shares one compiled form among all automata with the same model and semantics. The cache holds compiled forms weakly,
/// so it keeps none that is no longer in use.
final class CompiledCache: Sendable {
  private struct Key: Hashable {
    var modelHash: [UInt8]
    var semantics: Semantics
  }

  private struct Entry {
    weak var automaton: CompiledAutomaton?
  }

  private struct State {
    var entries: [Key: Entry] = [:]
    /// The number of entries at which the unused ones are removed.
    var sweepThreshold = CompiledCache.sweepThresholdMin
  }

  private static let sweepThresholdMin = 64

  private let state = Mutex(State())

  /// Returns the compiled form of a model, and compiles it if no automaton uses it yet.
  ///
  /// - Parameter semantics: the semantics to compile for, or `nil` for the model's own, which is `strict` by default.
  func compiled(
    _ automaton: Automaton, semantics: Semantics?
  ) throws(CompiledAutomaton.Failure) -> CompiledAutomaton {
    let key = Key(modelHash: ModelCodec.hash(automaton), semantics: semantics ?? automaton.semantics ?? .strict)
    if let cached = state.withLock({ $0.entries[key]?.automaton }) { return cached }
    let compiled = try CompiledAutomaton(automaton, semantics: semantics)
    state.withLock { state in
      if state.entries.count >= state.sweepThreshold {
        state.entries = state.entries.filter { $0.value.automaton != nil }
        state.sweepThreshold = Self.sweepThresholdMin + 2 * state.entries.count
      }
      state.entries[key] = Entry(automaton: compiled)
    }
    return compiled
  }
}
