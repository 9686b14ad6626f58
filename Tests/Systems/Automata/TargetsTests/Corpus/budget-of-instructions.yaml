# An endless loop ends at the instruction limit. Its earlier writes are kept, and the next script has its own limit.
config: {name: budget-of-instructions}
automata:
  states:
    a: {code: 'n = n + 1 while true do end'}
    b: {code: 'n = n + 10'}
  transitions:
    ab: {from: a, to: b, condition: n == 2}
    end: {from: b, to: a, condition: 'false'}
variables:
  n: {type: int}
