# A filter and an oscillator, with identical bits on all targets.
config: {name: scripts-with-mathematics}
automata:
  states:
    a:
      code: |
        phase = phase + 0.1
        wave = math.sin(phase) * math.exp(-phase / 5)
        mean = mean + (wave - mean) * 0.2
        power = math.sqrt(mean ^ 2 + wave ^ 2) + math.log(1 + phase) + math.atan(wave, mean) + math.cos(phase) ^ 3
        print(("%a %a %a"):format(wave, mean, power))
  transitions:
    end: {from: a, to: a, condition: power > 100}
variables:
  phase: {type: double}
  wave: {type: double, direction: output}
  mean: {type: double}
  power: {type: double}
