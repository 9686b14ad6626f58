# A table, a string and a list of strings that grow without limit.
config: {name: budget-of-memory}
automata:
  states:
    a: {code: 'local t = {} for i = 1, 1e9 do t[i] = {i} end'}
    b: {code: 'local s = "x" while true do s = s .. s end'}
    c: {code: 'keep = {} for i = 1, 1e9 do keep[i] = ("x"):rep(1000) .. i end'}
    d: {code: 'keep = nil print(#("x"):rep(10000))'}
  transitions:
    ab: {from: a, to: b, type: timed, after: 15ms}
    bc: {from: b, to: c, type: timed, after: 15ms}
    cd: {from: c, to: d, type: timed, after: 15ms}
    end: {from: d, to: a, condition: 'false'}
