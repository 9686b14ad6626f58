# Among transitions of equal priority, the first one declared is always taken.
config: {name: ties-follow-declaration}
automata:
  states: {hub: {}, one: {}, two: {}, three: {}, four: {}}
  transitions:
    second: {from: hub, to: two}
    first: {from: hub, to: one}
    fourth: {from: hub, to: four}
    third: {from: hub, to: three}
    back: {from: two, to: hub}
