# Endless recursion: directly, through metamethods and through pcall.
config: {name: budget-of-calls}
automata:
  states:
    a: {code: 'local function f(n) return 1 + f(n + 1) end f(1)'}
    b: {code: 'local t = setmetatable({}, {}) getmetatable(t).__index = function(t, k) return t[k .. "x"] end print(t.a)'}
    c: {code: 'local function f() return pcall(f) end print(f())'}
    d: {code: 'print(select("#", string.rep("x", 10):byte(1, -1)))'}
  transitions:
    ab: {from: a, to: b, type: timed, after: 15ms}
    bc: {from: b, to: c, type: timed, after: 15ms}
    cd: {from: c, to: d, type: timed, after: 15ms}
    end: {from: d, to: a, condition: 'false'}
