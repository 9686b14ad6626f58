# The thermostat with a Zigbee thermometer, a window contact that calls a webhook, a Modbus relay, and an alarm in Home
# Assistant. Put in the addresses of your broker and relay.
#
#   aether automaton graph Examples/automata/heating.yaml
#   aether secret create broker username=aether password=-
#   aether secret create window token=-
#   aether apply -f Examples/automata/heating.yaml
#   aether get wires
system:
  name: heating
  tick: 100ms
  automata:
    room: {source: thermostat.yaml}
---
apiVersion: aether/v1
kind: Wire
metadata: {name: thermometer}
spec:
  from:
    mqtt: {broker: "mqtt://broker.example", secret: broker, topic: zigbee2mqtt/thermometer}
  to: {automaton: heating-room/temp}
  field: temperature
---
apiVersion: aether/v1
kind: Wire
metadata: {name: window}
spec:
  from:
    webhook: {secret: window}
  to: {automaton: heating-room/window_open}
  words: {"on": open, "off": closed}
---
apiVersion: aether/v1
kind: Wire
metadata: {name: heater}
spec:
  from: {automaton: heating-room/heater}
  to:
    modbus: {host: relay.example, table: coil, address: 0}
  # Feeds the relay's watchdog, and restores the coil after a loss of power.
  every: 10s
---
apiVersion: aether/v1
kind: Wire
metadata: {name: alarm}
spec:
  from: {automaton: heating-room/alarm}
  to:
    mqtt:
      broker: mqtt://broker.example
      secret: broker
      topic: heating/alarm
      homeAssistant: {name: Sensor fault, deviceClass: problem}
