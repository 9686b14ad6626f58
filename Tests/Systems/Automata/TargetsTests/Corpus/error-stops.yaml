# Policy stop: the first error ends the run.
config: {name: error-stops}
automata:
  error_policy: stop
  states:
    a: {code: 'if now() > 25 then error("enough") end', on_exit: 'print("never")'}
  transitions:
    end: {from: a, to: a, condition: 'false'}
