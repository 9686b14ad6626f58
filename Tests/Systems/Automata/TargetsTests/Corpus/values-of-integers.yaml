# Integers wrap at 64 bits in scripts; the range of 32-bit variables is checked when storing.
config: {name: values-of-integers}
automata:
  states:
    a:
      code: |
        l = l * 3 + 1
        i = (l >> 7) & 0x7fffffff
        print(l, i, l // 7, l % 7, -l // 7, -l % 7, l ~ i, l << 3, math.ult(l, i))
  transitions:
    end: {from: a, to: a, condition: 'false'}
variables:
  i: {type: int32}
  l: {type: int64, default: 123456789012}
