# Without hardware, every call of a hardware function is an error that scripts can catch.
config: {name: api-of-hardware}
automata:
  states:
    a:
      code: |
        print(pcall(gpio.write, 1, true), pcall(adc.read, 0), pcall(pwm.attach, 0, 1, 50, 8))
        print(pcall(dac.write, 25, 1), pcall(i2c.scan), pcall(gpio.mode, 1, "out"))
        print(pcall(component, "board_led"))
        done = done + 1
        gpio.read(3)
        done = 1000
  transitions:
    end: {from: a, to: a, condition: 'false'}
variables:
  done: {type: int}
