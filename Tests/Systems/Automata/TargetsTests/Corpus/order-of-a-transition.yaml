# Order of a transition: on_exit, body, triggered, on_enter. The body of the state does not run in that tick.
config: {name: order-of-a-transition}
automata:
  states:
    from: {on_enter: 'print("1 enter from")', code: 'print("2 body of from")', on_exit: 'print("3 exit from")'}
    to: {on_enter: 'print("6 enter to")', code: 'print("7 body of to")'}
  transitions:
    go: {from: from, to: to, condition: ready, body: 'print("4 body")', triggered: 'print("5 triggered")'}
    stay: {from: to, to: from, condition: 'false'}
variables:
  ready: {type: bool, direction: input}
