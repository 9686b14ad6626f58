# Policy continue: the rest of the script is skipped, and the automaton continues.
config: {name: error-goes-on}
automata:
  error_policy: continue
  states:
    a: {on_enter: 'before = before + 1 error("first") before = 100', code: 'local x = nil + 1'}
    b: {on_enter: 'error({code = 5})', on_exit: 'undefined_function()'}
  transitions:
    ab: {from: a, to: b, type: timed, after: 20ms, body: 'error("in body", 0)', triggered: 'print("still")'}
    ba: {from: b, to: a}
variables:
  before: {type: int}
