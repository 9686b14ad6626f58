# Values assigned by scripts are converted to the variable's type.
config: {name: values-from-scripts}
automata:
  states:
    a:
      code: |
        step = step + 1
        local values = {2.9, -2.9, "9", "1.5", true, false, 0, 1, 42, "text", 1e300}
        local v = values[step]
        for _, name in ipairs {"b", "i", "l", "f", "d", "s"} do
          local ok, message = pcall(setVal, name, v)
          if not ok then log("warn", name .. ": " .. message) end
        end
  transitions:
    end: {from: a, to: a, condition: 'false'}
variables:
  step: {type: int}
  b: {type: bool}
  i: {type: int32}
  l: {type: int64}
  f: {type: float}
  d: {type: double}
  s: {type: string}
