# The thermostat with a Zigbee thermometer, a window contact that calls a webhook, a Modbus relay, and an alarm in Home
# Assistant. Put in the addresses of your broker and relay.
#
#   aether secret create broker username=aether password=-
#   aether secret create window token=-
#   aether apply -f Examples/automata/wires/heating.yaml
#   aether get wires
apiVersion: aether/v1
kind: Automaton
metadata: {name: thermostat}
spec:
  source: {file: ../thermostat.yaml}
---
apiVersion: aether/v1
kind: Wire
metadata: {name: thermometer}
spec:
  from:
    mqtt: {broker: "mqtt://broker.example", secret: broker, topic: zigbee2mqtt/thermometer}
  to: {automaton: thermostat/temp}
  field: temperature
---
apiVersion: aether/v1
kind: Wire
metadata: {name: window}
spec:
  from:
    webhook: {secret: window}
  to: {automaton: thermostat/window_open}
  words: {"on": open, "off": closed}
---
apiVersion: aether/v1
kind: Wire
metadata: {name: heater}
spec:
  from: {automaton: thermostat/heater}
  to:
    modbus: {host: relay.example, table: coil, address: 0}
  # Feeds the relay's watchdog, and restores the coil after a loss of power.
  every: 10s
---
apiVersion: aether/v1
kind: Wire
metadata: {name: alarm}
spec:
  from: {automaton: thermostat/alarm}
  to:
    mqtt:
      broker: mqtt://broker.example
      secret: broker
      topic: heating/alarm
      homeAssistant: {name: Sensor fault, deviceClass: problem}
