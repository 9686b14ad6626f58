import Automata
import AutomatonFiles
import Testing

/// Files as Aetherium Automata and its editor write them.
@Suite struct AetheriumFormTests {
  @Test func statesNextToTheirKey() throws {
    let automaton = try load(
      """
      - version: 0.0.1
      - config:
        - name: fridge
      - automata:
        - initial_state: Cooling
        - states:
          Idle: {}
          Cooling: {}
        - transitions:
          Stop:
            - from: Cooling
            - to: Idle
      """
    ).automaton
    #expect(automaton.states.map { text($0.name) } == ["Idle", "Cooling"])
    #expect(automaton.initialState == StateIndex(1))
    #expect(automaton.transitions.map { text($0.name) } == ["Stop"])
  }

  @Test func hooksOfTheEditor() throws {
    let document = """
      config: {name: lamp, target: {esp32: {components: [{name: i2c_scanner, builtin: true}]}}}
      automata:
        states:
          Off: {hooks: {onEnter: power = false, onExit: power = true, onTick: n = 1, onError: ""}}
      variables: {power: {type: bool, direction: output}, n: {type: int}}
      """
    let state = try load(document).automaton.states[0]
    #expect([state.onEnter, state.onExit, state.body].map(text) == ["power = false", "power = true", "n = 1"])
    let ignored = problems(document.replacing("onError: \"\"", with: "onError: n = 2"))
    #expect(ignored.count == 1 && ignored[0].contains("error_policy"))
    let twice = problems(document.replacing("Off: {", with: "Off: {on_enter: n = 3, "))
    #expect(twice.count == 1 && twice[0].contains("is the same key as"))
  }

  @Test func operatorsOfOtherLanguages() throws {
    func condition(_ condition: String) -> String {
      """
      config: {name: x}
      automata:
        states: {a: {}, b: {}}
        transitions: {go: {from: a, to: b, condition: '\(condition)'}}
      variables: {m: {type: int, direction: input}}
      """
    }
    #expect(problems(condition("m != 3")) == [])
    for (there, here) in [("m == 1 && m == 2", "and"), ("m == 1 || m == 2", "or"), ("!(m == 1)", "not")] {
      let found = problems(condition(there))
      #expect(found.count == 1 && found[0].contains("write \"\(here)\""), "\(found)")
    }
  }
}
