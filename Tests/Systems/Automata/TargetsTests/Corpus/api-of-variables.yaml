# value, getInput, setOutput, setVal, emit, check, changed.
config: {name: api-of-variables}
automata:
  states:
    a:
      code: |
        print(check("x"), changed("y"), value("x"), getInput("x"), y)
        setOutput("y", value("x") * 2)
        emit("z", y)
        setVal("w", "w" .. z)
        print(value("y"), y, z, w, check("y"))
        print(pcall(getInput, "y"))
        print(pcall(setOutput, "z", 1))
        print(pcall(value, "none"))
  transitions:
    end: {from: a, to: a, condition: 'false'}
variables:
  x: {type: int, direction: input}
  y: {type: int, direction: output}
  z: {type: int}
  w: {type: string}
