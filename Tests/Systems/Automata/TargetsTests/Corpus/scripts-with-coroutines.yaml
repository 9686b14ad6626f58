# A coroutine that is resumed over many ticks.
config: {name: scripts-with-coroutines}
automata:
  states:
    a:
      on_enter: |
        steps = coroutine.wrap(function()
          for i = 1, 3 do
            coroutine.yield("step " .. i)
          end
          return "last"
        end)
      code: |
        text = steps()
    b: {}
  transitions:
    end: {from: a, to: b, condition: text == "last"}
    back: {from: b, to: a, type: timed, after: 20ms}
  initial_state: a
variables:
  text: {type: string, direction: output}
