# A greenhouse with a climate sensor and a vent on every device labelled site=a, and a watch over all of them on the node.
#
#   aether device emulate --count 3                       # gives them that label
#   aether apply -f Examples/devices/greenhouse.yaml
#   aether get automata ; aether device connections
#   aether automaton set greenhouse-watch storm=true      # closes all vents
#   aether device rewind DEVICE --to -10s
apiVersion: aether/v1
kind: Automaton
metadata: {name: greenhouse-air}
spec:
  device: {label: site=a}
  connections:
    # Delayed, since it closes a cycle.
    - {from: greenhouse-vent/open, to: aired, delayed: true}
  source: |
    version: 0.0.1
    config: {name: climate, description: "Stands in for a sensor: the sun warms the house, an open vent cools it"}
    automata:
      initial_state: measuring
      states:
        measuring:
          on_enter: |
            local step = aired and -1 or 1
            setOutput("temp", math.max(15, math.min(35, temp + step)))
      transitions:
        again: {from: measuring, to: measuring, type: timed, timed: {mode: after, after: 1s}}
    variables:
      aired: {type: bool, direction: input}
      temp: {type: int, direction: output, default: 24}
---
apiVersion: aether/v1
kind: Automaton
metadata: {name: greenhouse-vent}
spec:
  device: {label: site=a}
  connections:
    # Each vent hears the sensor on its own device, and the one watch.
    - {from: greenhouse-air/temp, to: temp}
    - {from: greenhouse-watch/shut, to: shut, delayed: true}
  source: |
    version: 0.0.1
    config: {name: vent, description: Opens above 27 degrees and closes below 23}
    automata:
      initial_state: closed
      states:
        closed:
          on_enter: setOutput("open", false)
        airing:
          on_enter: |
            setOutput("open", true)
            openings = openings + 1
      transitions:
        warm: {from: closed, to: airing, condition: temp > 27 and not shut}
        cool: {from: airing, to: closed, condition: temp < 23 or shut}
    variables:
      temp: {type: int, direction: input, default: 24}
      shut: {type: bool, direction: input}
      open: {type: bool, direction: output}
      openings: {type: int}
---
apiVersion: aether/v1
kind: Automaton
metadata: {name: greenhouse-watch}
spec:
  connections:
    - {from: greenhouse-air/temp, to: temp}
  source: |
    version: 0.0.1
    config: {name: watch, description: Keeps the vents shut in a storm unless a house gets too hot}
    automata:
      initial_state: calm
      states:
        calm:
          on_enter: setOutput("shut", false)
        sheltering:
          on_enter: setOutput("shut", true)
        overheated:
          on_enter: setOutput("shut", false)
      transitions:
        storm_begins: {from: calm, to: sheltering, condition: storm}
        storm_ends: {from: sheltering, to: calm, condition: not storm}
        too_hot: {from: sheltering, to: overheated, condition: temp >= 35, priority: 1}
        aired: {from: overheated, to: calm, type: timed, timed: {mode: after, after: 8s}}
    variables:
      temp: {type: int, direction: input, default: 24}
      storm: {type: bool, direction: input}
      shut: {type: bool, direction: output}
