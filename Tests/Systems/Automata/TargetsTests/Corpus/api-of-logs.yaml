# log with all levels, print with several values; an invalid level is an error.
config: {name: api-of-logs}
automata:
  states:
    a:
      on_enter: |
        for _, level in ipairs {"trace", "debug", "info", "warn", "warning", "error", "Info"} do log(level, level .. "!") end
        print("several", 1, 2.5, nil, true)
        log("info", 17)
        log("loud", "never")
  transitions:
    end: {from: a, to: a, condition: 'false'}
