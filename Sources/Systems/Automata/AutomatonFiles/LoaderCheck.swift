import Automata
import YAML

extension AutomatonLoader {
  /// Checks the model as a whole.
  func check(_ options: LoadOptions) {
    for problem in automaton.problems() { report(problem) }
    checkFiles()
    var profile = options.profile
    if profile == nil { profile = TargetProfile.named(automaton.target.profile) }
    if let profile {
      for problem in profile.problems(in: automaton) { report(problem) }
    }
  }

  private func report(_ problem: ModelProblem) {
    var part = SourceMap.Part(problem.subject)
    switch problem.rule {
    case .noInitialState, .initialStateHasParent: part = .initialState
    case .faultStateUnknown: part = .errorPolicy
    default: break
    }
    let place = sources.place(of: part)
    problems.add(
      FileProblem(
        .error, .structure, file: place?.file ?? problems.file, position: place?.position,
        automaton.title(problem.subject) + ": " + problem.rule.words, fix: problem.rule.fix))
  }

  private func report(_ problem: ProfileProblem) {
    let place = sources.place(of: SourceMap.Part(problem.subject))
    problems.add(
      FileProblem(
        .error, problem.isSubset ? .subset : .profile, file: place?.file ?? problems.file, position: place?.position,
        automaton.title(problem.subject) + ": " + problem.message, fix: problem.fix))
  }
}

extension Automaton {
  /// The name of a part of the model in messages.
  func title(_ subject: ModelProblem.Subject) -> String {
    func quoted(_ name: Name?) -> String { "\"" + String(decoding: name ?? [], as: UTF8.self) + "\"" }
    func at<Part>(_ list: [Part], _ index: Int) -> Part? { list.indices.contains(index) ? list[index] : nil }
    return switch subject {
    case .automaton: "the automaton"
    case .state(let index): "state " + quoted(at(states, index)?.name)
    case .transition(let index): "transition " + quoted(at(transitions, index)?.name)
    case .variable(let index): "variable " + quoted(at(variables, index)?.name)
    case .port(let index): "port " + quoted(at(blackBox?.ports ?? [], index)?.name)
    case .resource(let index): "resource " + quoted(at(blackBox?.resources ?? [], index)?.name)
    case .observableState(let index): "observable state \(index + 1)"
    }
  }
}

extension ModelProblem.Rule {
  public var words: String {
    switch self {
    case .noStates: "there are no states"
    case .noInitialState: "the initial state is unknown"
    case .initialStateHasParent: "the initial state is nested in another state"
    case .transitionWithoutSource: "the source state is unknown"
    case .transitionWithoutTarget: "the target state is unknown"
    case .portWithoutVariable: "no variable has this name"
    case .portDirectionDiffers: "its direction differs from that of the variable"
    case .portTypeDiffers: "its type differs from that of the variable"
    case .observableStateUnknown: "the state is unknown"
    case .resourceWithoutCapacity: "the capacity is 0"
    case .nameEmpty: "the name is empty"
    case .nameNotAnIdentifier: "the name is not an identifier"
    case .nameTwice: "the name is used twice"
    case .parentUnknown: "the parent state is unknown"
    case .parentAfterChild: "the parent state is declared after it"
    case .initialChildMissing: "it has nested states, but no initial one"
    case .initialChildNotAChild: "its initial state is not one of its direct child states"
    case .initialChildOfParallel: "a parallel state has no initial state, since all its child states are active"
    case .historyWithoutChildren: "parallel and history require nested states"
    case .faultStateUnknown: "the fault state is unknown"
    case .tableVariable: "variables cannot have the type table"
    case .initialValueType: "the initial value does not have the variable's type"
    case .negativeTime: "a time is negative"
    case .windowEndsBeforeItBegins: "the window ends before it begins"
    case .thresholdNotANumber: "the threshold is not a number"
    case .tooMany: "it has more than \(Automaton.countMax) states, transitions or variables"
    case .textTooLong: "a text is longer than 65535 bytes"
    case .placeOutOfRange: "the latitude must be from -90 to 90, the longitude from -180 to 180"
    case .safeValueNotOfOutput: "only outputs have a safe value"
    case .safeValueType: "the safe value does not have the variable's type"
    case .silenceNotOfInput: "only inputs have silent_after"
    case .signalNotAnInput: "the signal of on_write and on_silence must be an input"
    case .silenceWithoutLimit: "the input of on_silence has no silent_after"
    case .internalWithOtherTarget: "an internal transition cannot lead to another state"
    case .scheduleWithoutZone: "a calendar timer needs a time zone"
    case .sunWithoutPlace: "sunrise and sunset need a place"
    case .scheduleInvalid: "a calendar timer needs \"at\", and a day that one of its months has"
    case .scheduleWithOtherTimes: "\"at\" cannot be combined with a delay, jitter or a mode other than calendar"
    }
  }

  var fix: String {
    switch self {
    case .initialStateHasParent: "use the outermost state; its own initial selects the nested one"
    case .nameNotAnIdentifier: "start with a letter or _, then use letters, digits and _"
    case .parentAfterChild: "declare the parent state first"
    case .initialChildOfParallel: "remove initial, or parallel"
    case .tableVariable: "use a string, or keep the table in a global of the scripts"
    case .silenceWithoutLimit: "give the variable one, such as silent_after: 5m"
    case .internalWithOtherTarget: "remove to, or internal"
    case .scheduleWithoutZone: "add one to config, such as time_zone: Europe/Berlin"
    case .sunWithoutPlace: "add one to config, such as place: {latitude: 52.5, longitude: 13.4}"
    default: ""
    }
  }
}
