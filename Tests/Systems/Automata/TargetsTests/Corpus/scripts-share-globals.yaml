# Globals of scripts live as long as the run; functions defined once are visible to all scripts.
config: {name: scripts-share-globals}
automata:
  states:
    a:
      on_enter: |
        visits = (visits or 0) + 1
        history = history or {}
        function note(text) history[#history + 1] = text .. visits end
        note("a")
      on_exit: note("x")
    b:
      on_enter: |
        note("b")
        print(visits, table.concat(history, ","))
  transitions:
    ab: {from: a, to: b, body: note("t")}
    ba: {from: b, to: a}
