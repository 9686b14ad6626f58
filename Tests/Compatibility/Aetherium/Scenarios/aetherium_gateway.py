"""Aetherium's gateway, with an IDE and a device server that know only its protocol."""

import base64
import hashlib
import hmac
import itertools
import json
import os
import random
import time

from fleet import Fleet
from node import PATIENCE, Collected, free_port, main, same, scenario, until, write
from websockets.sync.client import connect

GATEWAY, AUTOMATA, SERVER = "gateway:control", "automata:control", "server:gateway"
OPERATOR_TOKEN, SERVER_TOKEN, KEY = "operator-" * 3, "server-" * 4, "key-" * 8


class Client:
    def __init__(self, port, token="", topics=(GATEWAY, AUTOMATA), **join):
        self.socket = connect(f"ws://127.0.0.1:{port}/socket/websocket?vsn=2.0.0&token={token}", proxy=None)
        self.frames, self.numbers = (Collected(map(json.loads, self.socket)), itertools.count(1))
        self.pushed = []
        self.joins = [self.ask(topic, "phx_join", **join) for topic in topics]

    def send(self, topic, name, /, **payload):
        reference = str(next(self.numbers))
        self.socket.send(json.dumps(["1", reference, topic, name, payload]))
        return reference

    def take(self, condition):
        """The first frame that fits, which is then forgotten."""
        for _ in range(10000):
            for frame in self.pushed:
                if condition(frame):
                    self.pushed.remove(frame)
                    return frame[4]
            self.pushed.append(self.frames.queue.get(timeout=PATIENCE))
        raise TimeoutError("no frame fits")

    def ask(self, topic, name, /, **payload):
        reference = self.send(topic, name, **payload)
        return self.take(lambda frame: frame[1] == reference and frame[3] == "phx_reply")["response"]

    def event(self, name, topic=None, /, **members):
        return self.take(
            lambda frame: frame[3] == name and topic in (None, frame[2]) and members.items() <= frame[4].items()
        )

    def command(self, name, /, **payload):
        """The outcome that follows the reply."""
        reply = self.ask(AUTOMATA, name, **payload)
        same((reply["status"], reply.get("reason")), ("ACK", None))
        return self.event("command_outcome", AUTOMATA, command_id=reply["outcome"]["command_id"])

    def done(self, name, /, **payload):
        outcome = self.command(name, **payload)
        assert outcome["status"] == "ACK", outcome
        return outcome["data"]

    def refusal(self, name, /, **payload):
        reply = self.ask(AUTOMATA, name, **payload)
        return reply["status"], reply.get("reason")


def start(node, **settings):
    port = free_port()
    return Fleet(node, aetherium={"listen": f"127.0.0.1:{port}"} | settings), port


def with_tokens(node):
    files = {"operatorTokenFile": OPERATOR_TOKEN, "serverTokenFile": SERVER_TOKEN, "signingKeyFile": KEY}
    return start(
        node, user="root", **{name: write(f"{node.folder}/{name}", text + "\n") for name, text in files.items()}
    )


def signed(key=KEY, **claims):
    payload = base64.urlsafe_b64encode(json.dumps(claims).encode()).rstrip(b"=").decode()
    return f"v1.{payload}.{hmac.new(key.encode(), payload.encode(), hashlib.sha256).hexdigest()}"


def drawn(name):
    """As the editor has it."""

    def state(number, title, lit):
        hooks = {"onEnter": f'setOutput("lit", {lit})'}
        return {"id": f"s_{number}", "name": title, "code": "", "hooks": hooks, "position": {"x": number, "y": 0}}

    def transition(number, source, target, condition):
        ends = {"from": f"s_{source}", "to": f"s_{target}"}
        return {"id": f"t_{number}", "name": "New", "type": "classic", "condition": condition, "priority": 0} | ends

    ports = [("on", "input"), ("lit", "output")]
    return {
        "config": {"name": name, "type": "inline", "language": "lua", "version": "1.0.0"},
        "initialState": "s_1",
        "states": {"s_1": state(1, "Dark", "false"), "s_2": state(2, "Bright", "true")},
        "transitions": {"t_1": transition(1, 1, 2, "on"), "t_2": transition(2, 2, 1, "not on")},
        "variables": [{"name": port, "type": "bool", "direction": way, "default": False} for port, way in ports],
        "blackBox": {"resources": [{"name": "mains", "kind": "relay"}], "observableStates": ["s_1"]},
    }


def link(source, target, **more):
    return {
        "source_automata_id": source,
        "source_output": "lit",
        "target_automata_id": target,
        "target_input": "on",
    } | more


@scenario
def the_ide_deploys_watches_and_rewinds(node):
    fleet, port = with_tokens(node)
    for token, reason in [
        ("", "missing_token"),
        ("dev_secret_token", "invalid_token"),
        (SERVER_TOKEN, "invalid_token"),
        (signed(role="server"), "invalid_token"),
        (signed("another key", role="operator"), "invalid_token"),
        (signed(role="operator", exp=1), "expired"),
    ]:
        stranger = Client(port, token, [AUTOMATA])
        same(
            (stranger.joins[0]["reason"], stranger.ask(AUTOMATA, "list_automata")),
            (reason, {"reason": "unmatched topic"}),
        )
    brief = Client(port, signed(role="operator", exp=int(time.time()) + 15), [GATEWAY])

    fleet.linux("pi", "websocket")
    with fleet.version1("esp") as esp:
        ide = Client(port, OPERATOR_TOKEN)
        same(ide.ask("phoenix", "heartbeat"), {})
        same(
            [(each["id"], each["status"]) for each in ide.event("device_list")["devices"]],
            [("esp", "online"), ("pi", "online")],
        )
        for name, device in [("aut_1", "esp"), ("aut_2", "pi")]:
            done = ide.done("deploy", automata_id=name, device_id=device, server_id="aether", automata=drawn(name))
            same(done["deployment_id"], f"{name}:{device}")
        same(
            ide.ask(AUTOMATA, "get_automata", id="aut_1")["automata"]["states"]["s_2"]["on_enter"],
            'setOutput("lit", true)',
        )

        once = link("aut_1", "aut_2", idempotency_key="k")
        created, again = (
            ide.ask(AUTOMATA, "create_connection", **once),
            ide.ask(AUTOMATA, "create_connection", **once),
        )
        same(again, created | {"replayed": True})
        ide.event("connection_created", id=created["result"]["connection_id"], source_automata="aut_1")
        for payload, reason in [
            (link("aut_2", "aut_1"), "creates_cycle"),
            (link("aut_1", "aut_1"), "self_connection"),
            (link("aut_1", "none"), "automata_not_found"),
            (link("aut_2", "aut_1", source_output="on"), "output_not_found"),
            ({"deadline_ms": 0}, "invalid_deadline"),
            ({"issued_at": 1}, "deadline_exceeded"),
            ({"idempotency_key": ""}, "missing_idempotency_key"),
            ({"text": "x" * 65000}, "payload_too_large"),
        ]:
            same(ide.refusal("create_connection", **payload), ("ERROR", reason))
        for name, payload, reason in [
            ("black_box_set_input", {"port": "x", "value": True}, "invalid_black_box_port"),
            ("black_box_set_input", {"port": "lit", "value": True}, "black_box_port_not_input"),
            ("black_box_set_input", {"port": "on", "value": 3}, "invalid_black_box_value"),
            ("black_box_force_state", {"state": "s_2"}, "invalid_black_box_state"),
            ("black_box_trigger_event", {"event": "x"}, "invalid_black_box_event"),
            ("trigger_event", {"event": "x"}, "unsupported_command"),
            ("step_execution", {}, "unsupported_by_engine_protocol"),
            ("start_execution", {"device_id": "none"}, "no_deployment_found"),
        ]:
            same(ide.refusal(name, **{"device_id": "esp"} | payload), ("NAK", reason))

        time.sleep(0.1)
        ide.done("black_box_set_input", deviceId="esp", port="on", value=True)
        ide.event(
            "state_changed", GATEWAY, deployment_id="aut_2:pi", from_state="s_1", to_state="s_2", transition_id="t_1"
        )
        ide.event("variable_updated", AUTOMATA, device_id="esp", name="lit", direction="output", value=True)
        state = ide.done("request_state", device_id="pi")["state"]
        same((state["running"], state["current_state"], state["outputs"]), (True, "s_2", {"lit": True}))
        same(ide.ask(AUTOMATA, "get_transition_stats", automata_id="aut_1", from_state="s_1"), {"stats": {"t_1": 1}})
        bundle = ide.done("analyzer_query")
        same(
            [(each["kind"], each["confidence"]) for each in bundle["findings"]],
            [("shared_resource_contention", "observed")],
        )

        snapshots = ide.done("time_travel_query", device_id="esp")["timeline"]["snapshots"]
        same([each["state"]["current_state"] for each in (snapshots[0], snapshots[-1])], ["s_1", "s_2"])
        before = ide.ask(AUTOMATA, "get_transition_history", device_id="esp")["history"][0]["timestamp"] - 60
        rewound = ide.done("rewind_network", device_ids=["esp", "pi"], target_timestamp=before)
        same([each["state"]["current_state"] for each in rewound["results"]], ["s_1", "s_1"])
        same((esp.state, esp.values["on"]), ("Dark", False))
        for name, status in [("pause", "paused"), ("resume", "running"), ("stop", "stopped"), ("start", "running")]:
            ide.done(name + "_execution", device_id="esp")
            same(ide.ask(AUTOMATA, "get_deployment", device_id="esp")["deployment"]["status"], status)

        # A command that waits behind another one is not carried out after its deadline.
        with esp.lock:
            ide.send(AUTOMATA, "request_state", device_id="esp")
            same(ide.command("stop_execution", device_id="esp", deadline_ms=100)["reason"], "deadline_exceeded")
        same(ide.done("request_state", device_id="esp")["state"]["running"], True)

        same(ide.refusal("update_automata", id="aut_1", description="new"), ("ACK", None))
        same(ide.refusal("delete_connection", id=created["result"]["connection_id"]), ("ACK", None))
        same(ide.refusal("delete_automata", id="aut_1"), ("ACK", None))
        ide.event("deployment_status", deployment_id="aut_1:esp", status="stopped")
        esp.wait(lambda: esp.engine.execution == 1)
    assert "gateway_command" in [each["kind"] for each in ide.ask(GATEWAY, "list_recent_events", limit=5)["events"]]
    brief.event("phx_error")

    # Our tokens, with their rights.
    token = node.sh("aether user add vic >&2; aether user allow vic --actions get,logs >&2; aether user token vic")
    viewer = Client(port, token)
    same(viewer.event("automata_list"), {"automata": []})
    same(viewer.refusal("create_automata", **drawn("x")), ("ERROR", "forbidden"))
    same(Client(port, token, [SERVER], server_id="s").joins[0]["reason"], "forbidden")
    until(lambda: "automata:control/create_automata" in node.sh("aether audit --user vic"))

    # Nothing that a client sends ends the daemon, or goes unanswered.
    seed = int(os.environ.get("AETHER_SEED", random.randrange(10**7)))
    print(f"AETHER_SEED={seed}")
    chance = random.Random(seed)
    values = [None, -1, 2**63 - 1, -(2**63), 1e308, "", "pi", "aut_2", "x" * 300, [], [None], {}, {"a": [1]}, True]
    fields = [
        "id",
        "device_id",
        "automata_id",
        "automata",
        "states",
        "transitions",
        "variables",
        "name",
        "value",
        "port",
        "limit",
        "issued_at",
        "timestamp",
    ]
    fields += ["before_ts", "after_ts", "device_ids", "payload", "deadline_ms", "state", "blackBox"]
    names = [
        "create_automata",
        "update_automata",
        "deploy",
        "set_variable",
        "time_travel_query",
        "rewind_network",
        "analyzer_query",
    ]
    for _ in range(100):
        payload = {"device_id": "pi", "id": "aut_2"} | {
            name: chance.choice(values) for name in chance.sample(fields, 3)
        }
        assert ide.ask(AUTOMATA, chance.choice(names), **payload)["status"] in ("ACK", "NAK", "ERROR")


@scenario
def device_servers_join(node):
    fleet, port = with_tokens(node)
    fleet.linux("pi", "websocket")
    ide = Client(port, OPERATOR_TOKEN)
    same(Client(port, SERVER_TOKEN, [SERVER]).joins, [{"reason": "missing_server_id"}])
    first = Client(port, SERVER_TOKEN, [SERVER], server_id="srv")
    same(first.joins, [{"gateway_version": "2.0.0", "status": "connected"}])
    server = Client(port, signed(role="server"), [SERVER], server_id="srv")
    first.event("phx_close")
    assert server.ask(SERVER, "heartbeat", server_sent_at_ms=5)["gateway_sent_at_ms"] > 0
    ide.event("server_link_status", server_id="srv", server_sent_at_ms=5)
    server.send(SERVER, "device_update", devices=[{"id": "far", "status": "online"}])
    ide.take(
        lambda frame: (
            frame[3] == "device_list" and {"id": "far", "status": "online", "server_id": "srv"} in frame[4]["devices"]
        )
    )

    reply = ide.ask(
        AUTOMATA, "deploy", automata_id="remote", device_id="far", server_id="srv", automata=drawn("remote")
    )
    command = server.event("deploy_automata", automata_id="remote", device_id="far")
    same(
        (command["automata"]["initial_state"], command["envelope"]["command_id"]),
        ("s_1", reply["outcome"]["command_id"]),
    )
    about = {"deployment_id": "remote:far", "automata_id": "remote", "device_id": "far"}
    server.send(SERVER, "deployment_status", status="running", **about)
    for name in ["command_outcome", "deployment_transfer", "deployment_validation", "deployment_error", "device_log"]:
        server.send(SERVER, name, mark=name, **about)
        ide.event(name, mark=name, server_id="srv")
    server.send(SERVER, "state_changed", from_state="s_1", to_state="s_2", transition_id="t_1", **about)
    server.send(SERVER, "transition_fired", transition_id="t_1", to="s_2", **about, **{"from": "s_1"})
    ide.event("transition_fired", device_id="far")
    same(ide.ask(AUTOMATA, "get_deployment", device_id="far")["deployment"]["current_state"], "s_2")
    same(ide.ask(AUTOMATA, "get_transition_stats", automata_id="remote", from_state="s_1"), {"stats": {"t_1": 1}})

    # From its device to ours, and on to another one of its own.
    ide.done("deploy", automata_id="near", device_id="pi", automata=drawn("near"))
    ide.ask(AUTOMATA, "deploy", automata_id="last", device_id="farther", server_id="srv", automata=drawn("last"))
    server.send(SERVER, "deployment_status", status="running", automata_id="last", device_id="farther")
    for payload in [link("remote", "near"), link("near", "last", transform="invert")]:
        same(ide.refusal("create_connection", **payload), ("ACK", None))
    ide.event("connection_created", target_automata="last")
    server.send(SERVER, "variable_updated", name="lit", direction="output", value=True, **about)
    server.event("set_input", deployment_id="last:farther", input="on", value=False)

    server.socket.close()
    until(lambda: ide.ask(GATEWAY, "list_servers")["servers"][1]["status"] == "offline")
    same(ide.refusal("deploy", automata_id="remote", device_id="x", server_id="none"), ("NAK", "server_not_found"))
    same(ide.command("stop_execution", device_id="far", deadline_ms=100)["reason"], "deadline_exceeded")
    results = [
        ide.refusal("set_variable", device_id="far", name="on", value=number, deadline_ms=600000)
        for number in range(129)
    ]
    same(results[127:], [("ACK", None), ("NAK", "outbox_full")])
    fleet.restart()
    same(Client(port, OPERATOR_TOKEN).ask(GATEWAY, "outbox_status"), {"queued_commands": 128})
    server = Client(port, SERVER_TOKEN, [SERVER], server_id="srv")
    same([server.event("set_variable")["value"] for _ in range(128)], list(range(128)))
    same([frame for frame in server.pushed if frame[3] == "stop_automata"], [])


if __name__ == "__main__":
    main()
