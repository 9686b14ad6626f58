# Each transition is named after its verdict in the second tick, in which `level` has just become 3.
version: 0.0.1
config: {name: reasons}
automata:
  states:
    All:
      parallel: true
      states:
        Guards: {states: {A: {on_enter: seen = 41}, A2: {}}}
        Ranks: {states: {B: {}, B2: {}}}
        Dice: {states: {C: {}, C2: {}}}
        Timers: {states: {D: {}, D2: {}}}
        Outer: {states: {E: {}, E2: {}}}
  transitions:
    conditionFalse: {from: A, to: A2, condition: level > seen}
    failed: {from: A, to: A2, condition: level > 0 and missing.field}
    noEdge: {from: A, to: A2, condition: level >= 0, on_rising_edge: true}
    notTriggered: {from: A, to: A2, type: event, event: ring}
    debouncing: {from: A, to: A2, type: event, event: {triggers: [level], debounce_ms: 50ms}}
    disabled: {from: A, to: A2, enabled: false}
    sourceInactive: {from: A2, to: A}
    taken: {from: B, to: B2, condition: level == 3, priority: 1}
    preceded: {from: B, to: B2, condition: level == 3, priority: 1}
    outranked: {from: B, to: B2, condition: level == 3, priority: 2}
    notDrawn: {from: C, to: C2, condition: level == 3, weight: 0}
    taken_by_chance: {from: C, to: C2, condition: level == 3, weight: 5}
    waiting: {from: D, to: D2, type: timed, timed: {mode: after, delay_ms: 1s, blocking: true}}
    expired: {from: D, to: D2, type: timed, timed: {mode: window, delay_ms: 1ms, window_end_ms: 5ms}}
    blocked: {from: D, to: D2, priority: 5}
    taken_inside: {from: E, to: E2, condition: level == 3}
    displaced: {from: Outer, internal: true, condition: level == 3}
variables:
  level: {type: int, direction: input}
