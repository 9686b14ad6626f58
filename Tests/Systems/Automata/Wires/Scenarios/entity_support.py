"""What the scenarios of entities share: a broker with a subscriber, and the manifests of wires and automata."""

import json

from fleet import Fleet
from node import free_port, same, until
from paho.mqtt import client as mqtt


class Subscriber:
    """Keeps all messages of a broker, and reads entities from them by the rules of MQTT discovery."""

    def __init__(self, port):
        self.messages = {}
        self.client = mqtt.Client(mqtt.CallbackAPIVersion.VERSION2)
        self.client.on_connect = lambda *_: self.client.subscribe("#")
        self.client.on_message = self.take
        self.client.connect("127.0.0.1", port)
        self.client.loop_start()

    def take(self, _client, _data, message):
        # This runs on the client's thread. One assignment keeps the scenario from seeing a topic without a message.
        self.messages[message.topic] = [*self.messages.get(message.topic, []), message.payload.decode()]

    def last(self, topic):
        return self.messages.get(topic, [""])[-1]

    def retained(self, *prefixes):
        return [topic for topic in list(self.messages) if topic.startswith(prefixes) and self.last(topic)]

    def entities(self):
        configurations = [json.loads(self.last(topic) or "{}") for topic in self.retained("homeassistant/")]
        return {each["name"]: each for each in configurations if each}

    def state(self, entity):
        same(entity["availability_mode"], "all")
        is_available = all(self.last(each["topic"]) == "online" for each in entity["availability"])
        return self.last(entity["state_topic"]) if is_available else "unavailable"

    def states(self):
        return {name: self.state(entity) for name, entity in self.entities().items()}

    def expect(self, **states):
        try:
            until(lambda: states.items() <= self.states().items())
        except TimeoutError:
            found = self.states()
            wrong = {name: (found.get(name), state) for name, state in states.items() if found.get(name) != state}
            raise AssertionError(f"{len(wrong)} entities differ (found, expected): {str(wrong)[:500]}") from None


def entity(fleet, port, is_command=False, **spec):
    """Returns a wire whose entity and topic have the name of the port."""
    name = port.partition("/")[2]
    ends = [{"automaton": port}, {"mqtt": {"broker": fleet.servers["mqtt"], "topic": name, "homeAssistant": {}}}]
    source, target = reversed(ends) if is_command else ends
    return {
        "kind": "Wire",
        "metadata": {"name": name},
        "spec": {"from": source, "to": target, "allowLocal": True} | spec,
    }


def apply(node, *resources):
    node.sh("aether apply -f -", json.dumps(resources))


def source(script, variables):
    """Returns an automaton that runs a script at every tick."""
    wait = {"from": "Watch", "internal": True, "type": "timed", "after": "1h"}
    machine = {"states": {"Watch": {"code": script}}, "transitions": {"wait": wait}}
    return {"config": {"name": "room"}, "automata": machine, "variables": variables}


def connections(fleet, subscribers=1):
    lines = fleet.node.sh(f"ss -Htn state established dport = :{fleet.ports['mqtt']}").splitlines()
    return len(lines) - subscribers


def start(node, **sections):
    """Starts a broker and a daemon that has no connection to it besides those of the wires and `sections`."""
    port = free_port()
    url = f"mqtt://127.0.0.1:{port}"
    fleet = Fleet(node, **{name: {"mqtt": settings | {"url": url}} for name, settings in sections.items()})
    fleet.ports["mqtt"] = port
    fleet.servers["mqtt"] = url
    fleet.start_broker()
    return fleet, Subscriber(port)
