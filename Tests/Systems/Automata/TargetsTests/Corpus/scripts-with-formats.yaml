# String patterns and string.format.
config: {name: scripts-with-formats}
automata:
  states:
    a:
      code: |
        for key, number in line:gmatch("(%a+)=(%-?%d+%.?%d*)") do
          print(("%-6s|%8.3f|%x|%q"):format(key, number, math.floor(tonumber(number)) & 0xff, number))
        end
        count = select(2, line:gsub("%d", ""))
  transitions:
    end: {from: a, to: a, condition: count > 100}
variables:
  line: {type: string, direction: input, default: "t=21.5 h=40 p=-1013"}
  count: {type: int}
