# Policy fault_state: an error enters the fault state once; errors in that state are only counted.
config: {name: error-leads-to-fault-state}
automata:
  error_policy: fault_state
  fault_state: safe
  states:
    a: {code: 'if x > 2 then error("too much") end', on_exit: 'print("leaving a")'}
    safe: {on_enter: 'print("safe") error("even here")', code: 'error("again")'}
  transitions:
    recover: {from: safe, to: a, condition: x == 0}
    end: {from: a, to: a, condition: 'false'}
variables:
  x: {type: int, direction: input}
