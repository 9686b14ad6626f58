# A thermostat raises an alarm, an agent proposes a set point, and people vote on it. Follow docs/guides/cold-room.md.
kind: Swarm
metadata: {name: staff}
spec:
  voters: [{name: ada}, {name: bob}, {name: cy}]
  voting: {threshold: 2/3}
---
# Runs on the device, and keeps cooling while the daemon is down.
kind: Automaton
metadata: {name: thermostat}
spec:
  device: {name: room-0}
  connections:
    - {from: panel/setpoint, to: setpoint, delayed: true}
  source: |
    version: 0.0.1
    config: {name: thermostat}
    automata:
      states:
        Idle: {on_enter: compressor = false}
        Cooling: {on_enter: compressor = true}
      transitions:
        warm: {from: Idle, to: Cooling, condition: probe > setpoint + 0.5}
        cold: {from: Cooling, to: Idle, condition: probe < setpoint - 0.5}
        report:
          from: [Idle, Cooling]
          internal: true
          condition: temperature ~= probe
          body: temperature = probe; alarm = probe > 8
    variables:
      probe: {type: double, direction: input, default: 4}
      setpoint: {type: double, direction: input, default: 4}
      temperature: {type: double, direction: output}
      compressor: {type: bool, direction: output, safe: false}
      alarm: {type: bool, direction: output, safe: true}
---
# Runs on the node, holds the set point, and passes the alarm on. Every edit of it waits for a vote.
# The set point is not in the thermostat, because editing that needs a permission that also opens the device's shell.
kind: Automaton
metadata: {name: panel, approval: swarm/staff}
spec:
  inputs: {approved: 4}
  connections:
    - {from: thermostat/alarm, to: alarm}
  source: |
    version: 0.0.1
    config: {name: panel}
    automata:
      states:
        Normal: {on_enter: message = "ok"}
        Alarm: {on_enter: message = "alarm"}
      transitions:
        raise: {from: Normal, to: Alarm, condition: alarm}
        clear: {from: Alarm, to: Normal, condition: not alarm}
        publish: {from: [Normal, Alarm], internal: true, condition: setpoint ~= approved, body: setpoint = approved}
    variables:
      approved: {type: double, direction: input}
      alarm: {type: bool, direction: input}
      setpoint: {type: double, direction: output, default: 4}
      message: {type: string, direction: output, default: ok}
---
# Prompts the agent with each new message, and retries until the agent has answered.
kind: Wire
metadata: {name: pager}
spec:
  from: {automaton: panel/message}
  to:
    http: {url: "https://127.0.0.1:7443/v1/agents/advisor/prompts", secret: pager}
  field: prompt
  allowLocal: true
---
# Its certificate is in the directory advisor of its workspace.
kind: Agent
metadata: {name: advisor}
spec:
  isolation: cell
  egress: [{host: "127.0.0.1:7443", private: true}]
  speaks: text
  command:
    - python3
    - -c
    - |
      import json, ssl, sys, urllib.error, urllib.request

      if input() != "alarm":
          sys.exit()
      tls = ssl.create_default_context(cafile="advisor/authority.pem")
      tls.load_cert_chain("advisor/certificate.pem", "advisor/key.pem")

      def call(method, path, body=None):
          data = body and json.dumps(body).encode()
          url = "https://127.0.0.1:7443/v1/" + path
          request = urllib.request.Request(url, data, {"Content-Type": "application/json"}, method=method)
          return json.load(urllib.request.urlopen(request, context=tls))

      latest = {series["name"]: series["points"][-1][1] for series in call("GET", "devices/room-0/metrics")["items"]}
      temperature = latest["temperature"]
      # Half a degree colder for each degree above the limit, but never freezing.
      setpoint = max(1, min(4, 4 - (temperature - 8) / 2))

      panel = call("GET", "automata/panel")
      # A prompt can arrive late or twice.
      if not latest["alarm"] or panel["spec"]["inputs"]["approved"] == setpoint:
          sys.exit()
      panel["spec"]["inputs"]["approved"] = setpoint
      panel["metadata"]["annotations"] = {"reason": f"the room is at {temperature} degrees"}
      try:
          call("PUT", "automata/panel", panel)
      except urllib.error.HTTPError as answer:
          # 423: it waits for the vote. 403: the voters have just rejected the same proposal.
          if answer.code not in (423, 403):
              raise
          print(json.load(answer)["error"]["message"])
