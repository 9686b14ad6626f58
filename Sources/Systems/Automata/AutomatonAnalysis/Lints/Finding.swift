import Automata

/// A lint finding: the model can be run, but probably contains a mistake.
public struct Finding: Sendable, Equatable {
  public enum Severity: String, Sendable, CaseIterable {
    /// Fails whenever it is executed.
    case error
    /// Does not have the effect that it seems to have.
    case warning
    /// May be intended.
    case note
  }

  /// The names are stable, for use in configuration and programs.
  public enum Rule: String, Sendable, CaseIterable {
    case scriptError = "script-error"
    case unreachableState = "unreachable-state"
    case trapState = "trap-state"
    case bodyNeverRuns = "body-never-runs"
    case deadTransition = "dead-transition"
    case shadowedTransition = "shadowed-transition"
    case blockedTransition = "blocked-transition"
    case ambiguousTie = "ambiguous-tie"
    case restlessCycle = "restless-cycle"
    case countedLevel = "counted-level"
    case unknownSignal = "unknown-signal"
    case signalType = "signal-type"
    case zeroWeight = "zero-weight"
    case weightWithoutEffect = "weight-without-effect"
    case repeatWithoutEvery = "repeat-without-every"
    case optionWithoutEffect = "option-without-effect"
    case unusedVariable = "unused-variable"
    case unreadVariable = "unread-variable"
    case unwrittenVariable = "unwritten-variable"
    case unwrittenOutput = "unwritten-output"
    case writtenInput = "written-input"
    case unknownName = "unknown-name"
    case conditionWithEffect = "condition-with-effect"
  }

  public var rule: Rule
  public var severity: Severity
  public var subject: ModelProblem.Subject
  /// The name of the subject.
  public var name: String
  /// The key of the subject that the finding refers to, such as `on_enter`; `nil` for the whole subject.
  public var key: String?
  /// Position in the script under `key`, from 1.
  public var line: Int?
  public var column: Int?
  /// Describes the problem.
  public var message: String
  /// Suggests a correction.
  public var fix: String
}

extension Finding {
  /// `state`, `transition`, ...
  public var subjectKind: String {
    switch subject {
    case .automaton: "automaton"
    case .state, .observableState: "state"
    case .transition: "transition"
    case .variable: "variable"
    case .port: "port"
    case .resource: "resource"
    }
  }

  /// Index of the subject in the model's list of its kind.
  public var subjectIndex: Int {
    switch subject {
    case .automaton: 0
    case .state(let index), .transition(let index), .variable(let index), .port(let index), .resource(let index),
      .observableState(let index):
      index
    }
  }
}
