import Automata
import Synchronization

/// A cache of the compiled models that are in use.
final class CompiledCache: Sendable {
  private struct Key: Hashable {
    var hash: [UInt8]
    var semantics: Semantics
  }

  private struct Entry {
    weak var automaton: CompiledAutomaton?
  }

  private struct State {
    var entries: [Key: Entry] = [:]
    /// The number of entries at which those that are no longer in use are removed.
    var sweepAt = 64
  }

  private let state = Mutex(State())

  func compiled(
    _ automaton: Automaton, semantics: Semantics?
  ) throws(CompiledAutomaton.Failure) -> CompiledAutomaton {
    let key = Key(
      hash: ModelCodec.hash(automaton), semantics: semantics ?? automaton.semantics ?? .strict)
    if let present = state.withLock({ $0.entries[key]?.automaton }) { return present }
    let compiled = try CompiledAutomaton(automaton, semantics: semantics)
    state.withLock { state in
      if state.entries.count >= state.sweepAt {
        state.entries = state.entries.filter { $0.value.automaton != nil }
        state.sweepAt = 64 + 2 * state.entries.count
      }
      state.entries[key] = Entry(automaton: compiled)
    }
    return compiled
  }
}
