# Strings and binary values: lengths in bytes, arbitrary contents.
config: {name: values-of-texts}
automata:
  states:
    a:
      on_enter: |
        s = "Grüße\n" .. string.char(0, 255, 92)
        b = string.rep("ab", 5)
      code: |
        s = s:reverse()
        b = b:gsub("a", "ba", 1):sub(1, 12)
        print(#s, #b, s == value("s"))
  transitions:
    end: {from: a, to: a, condition: '#b > 20'}
variables:
  s: {type: string}
  b: {type: binary}
