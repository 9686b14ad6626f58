# The forms of Aetherium Automata: lists of maps, states beside their key, hooks.
- version: 0.0.1
- config:
  - name: lists
- automata:
  - states:
    shut:  # after a key
      hooks: {onEnter: "count = count + 1"}
      inputs: ["key:bool"]
    # above a state
    open:
      - code: |  # after a header
          local seen = {count = count}
          setVal("count", seen.count)
  - transitions:
    - from: shut
      to: open
      condition: value('key')
    - {id: close, from: [open, shut], to: "shut", type: timed, timeout: 2s}  # after braces
    - stay:
        from: open
        internal: true
        type: event
        event: {triggers: [key]}
- variables:
  - name: key
    type: bool
    direction: input
  - {name: count, type: int}
