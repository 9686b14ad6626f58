version: 0.0.1
automata:
    states:
    -   id: 'first'
        on_enter: >-
            level =
            1
        # below its last key
    -   id: second
        states: {
            inner: {on_exit: "level = level + 1"},  # between braces
            other: {},
            third: {code: level = 3}
        }
    -   {id: last, position: {x: 1, y: 2}}
    transitions: {go: {from: first, to: inner, type: event, event: level}, end: {from: second, to: last}}
variables: {level: {type: int}}  # at the end
