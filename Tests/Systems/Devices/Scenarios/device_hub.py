"""Transports, enrolment, keys and commands of devices."""

import asyncio
import json
import os
import random
import select
import socket
import threading
import time

import aetherium_v1
import aiocoap
import cbor2
from chats import User
from fleet import Fleet
from node import PATIENCE, main, read, same, scenario, until
from voting import approve, found, number_in
from websockets.exceptions import InvalidStatus
from websockets.sync.client import connect

SEED = int(os.environ.get("AETHER_SEED") or random.getrandbits(32))
print(f"AETHER_SEED={SEED}")


def reasons(fleet):
    return {each["name"]: each["reason"] for each in fleet.call("GET", "/v1/device-discoveries")["items"]}


def figure(fleet, name):
    lines = fleet.call("GET", "/metrics").decode().splitlines()
    return sum(float(line.split()[-1]) for line in lines if line.startswith("aether_device_hub_" + name))


def refusal(fleet, name):
    with aetherium_v1.Device(name, fleet.servers["udp"]) as device:
        answer = device.wait(lambda: device.received)[0]
    assert not answer["accepted"], answer
    return reasons(fleet)[name]


@scenario
def version_1_on_every_transport(node):
    fleet = Fleet(node, mqtt=True, devices={"timeout": "12s", "v1": {"mqtt": True, "register": 5}})
    types = {"udp": (1, "desktop_v1"), "websocket": (2, "esp32_lua_v1"), "tcp": (5, "avr_uno_v1")}
    types |= {"mqtt": (3, "esp32_ir_v1"), "serial": (6, "mcxn947_lua_v1")}
    boards = {name: fleet.version1("on_" + name, name, device_type=types[name][0]) for name in types}
    for name, (_, profile) in types.items():
        fleet.wait("on_" + name, transport=name, protocol=1, profile=profile, healthy=True, enrolled=False)
    assert "open" in node.sh("aether device discover")
    node.refuses("aether device shell on_udp help", "does not speak version 2")
    assert "register" in refusal(fleet, "sixth")
    fleet.token(name="reserved")
    assert "with a key" in refusal(fleet, "reserved")

    # Signs of life are shown, and not stored.
    before = fleet.call("GET", "/v1/devices/on_tcp")
    until(lambda: fleet.status("on_tcp")["lastSeen"] > before["status"]["lastSeen"])
    same(fleet.call("GET", "/v1/devices/on_tcp")["metadata"], before["metadata"])

    address = f"127.0.0.1:{fleet.ports['websocket']}"
    for origin, is_device in [("https://example.org", False), ("null", False), ("http://" + address, True)]:
        try:
            with connect(fleet.servers["websocket"], origin=origin):
                assert is_device, origin
        except InvalidStatus as error:
            same((error.response.status_code, is_device), (403, False))

    # Damaged frames, and a flood from one that is online.
    chance, ping = random.Random(SEED), aetherium_v1.encode(boards["udp"].sent[0])
    with socket.socket(type=socket.SOCK_DGRAM) as noise:
        for _ in range(300):
            frame = ping[: chance.randrange(4)] + chance.randbytes(chance.randrange(60))
            for port in ["udp", "coap"]:
                noise.sendto(frame, ("127.0.0.1", fleet.ports[port]))
    until(
        lambda: (
            [boards["udp"].send("vendor", data=bytes(1500)) for _ in range(200)]
            and figure(fleet, 'dropped_frames_total{reason="rate"}')
        )
    )
    boards.pop("udp").close()
    assert "silent" in fleet.wait("on_udp", "Offline")["message"]
    same(figure(fleet, "online"), 4)

    fleet.declare("on_tcp", disabled=True)
    fleet.wait("on_tcp", "Offline", reason="Disabled")
    boards.pop("serial").close()
    fleet.restart()
    fleet.wait("on_serial", "Offline", transport="serial")
    fleet.wait("on_websocket")
    for board in boards.values():
        board.close()


@scenario
def life_of_an_enrolled_device(node):
    fleet = Fleet(node, mqtt=True)
    for transport in ["websocket", "mqtt"]:
        fleet.linux(transport, transport)
        same(fleet.status(transport)["transport"], transport)
    fleet.declare("m-pump", settings={"colour": "red", "size": "2"})
    token = node.sh("aether device token --prefix m- --label site=a")
    enrol = f"aether device enrol --once --server {fleet.servers['udp']} --name pump --token {token} --state "
    node.sh(enrol + "m-pump.device")
    node.refuses(enrol + "thief.device", "rejected the token")
    same(fleet.call("GET", "/v1/device-tokens")["items"], [])
    same(node.get("device m-pump")["metadata"]["labels"], {"site": "a"})
    assert "with a key" in refusal(fleet, "m-pump")
    pump = fleet.run("m-pump")

    def settings():
        status, state = fleet.request("GET", "/v1/devices/m-pump/state")
        return status == 200 and [state["description"]["settings"].get(name) for name in ["colour", "size"]]

    until(lambda: settings() == ["red", "2"])
    node.sh("aether device shell m-pump settings set colour green")
    until(lambda: settings() == ["red", "2"])
    same(node.result("aether device shell m-pump", "help\nnonsense\n").returncode != 0, True)
    issued = fleet.status("m-pump")["keyIssuedAt"]
    node.sh("aether device rotate-key m-pump")
    until(lambda: fleet.status("m-pump")["keyIssuedAt"] > issued)

    # What is asked while it is away survives the daemon, and happens in order.
    pump.kill()
    node.sh("aether device set m-pump size- colour=blue")
    queue = "aether device shell m-pump --queue "
    node.sh(queue + "--for 1s settings set mark late")
    for _ in range(2):
        same(node.sh(queue + "--key k settings set mark hunter2"), "command 2 queued")
    node.refuses(queue + "--key k help", "a different one")
    node.sh(f"aether device reboot m-pump --queue; {queue} settings get mark")
    fleet.restart()
    fleet.wait("m-pump", "Offline", enrolled=True, board="linux")

    def commands():
        return fleet.call("GET", "/v1/devices/m-pump/commands")["items"]

    until(lambda: commands()[0]["state"] == "Expired")
    fleet.run("m-pump")
    until(lambda: [each["state"] for each in commands()] == ["Expired", "Done", "Done", "Done"])
    same((commands()[3]["output"].strip(), settings()), ("hunter2", ["blue", None]))

    later = time.strftime("%H:%M", time.gmtime(time.time() + 6 * 3600))
    fleet.declare("m-pump", maintenance={"windows": [{"start": later, "duration": "1h"}]})
    node.refuses("aether device reboot m-pump", "next maintenance window")
    node.refuses("aether restart m-pump", "next maintenance window")
    instance = fleet.status("m-pump")["instance"]
    node.sh("aether device reboot m-pump --queue; aether device shell m-pump help")
    same((commands()[4]["state"], fleet.status("m-pump")["instance"]), ("Queued", instance))
    issued = fleet.status("m-pump")["keyIssuedAt"]
    fleet.declare("m-pump", keyLifetime="1s")
    until(lambda: commands()[4]["state"] == "Done" and fleet.status("m-pump")["keyIssuedAt"] > issued)

    node.holds_nowhere(token.split(".")[1], "set mark", paths="state/store state/audit log")
    node.sh("aether delete device m-pump")
    fleet.declare("m-pump")
    until(lambda: "does not belong to any device" in json.dumps(fleet.call("GET", "/v1/device-discoveries")))
    fleet.wait("m-pump", "Pending", enrolled=False)


class Cut:
    """Passes a number of datagrams between a device and the daemon, and then none until `left` is raised."""

    def __init__(self, port, left):
        self.left, self.is_cut, self.server = left, False, ("127.0.0.1", port)
        self.socket = socket.socket(type=socket.SOCK_DGRAM)
        self.socket.bind(("127.0.0.1", 0))
        self.url = f"udp://127.0.0.1:{self.socket.getsockname()[1]}"
        threading.Thread(target=self.run, daemon=True).start()

    def run(self):
        device = None
        while select.select([self.socket], [], [], 2 * PATIENCE)[0]:
            data, sender = self.socket.recvfrom(2048)
            device = device if sender == self.server else sender
            self.left -= 1
            self.is_cut = self.left < 0
            if not self.is_cut:
                self.socket.sendto(data, device if sender == self.server else self.server)


@scenario
def enrolment_and_rotation_survive_a_cut_at_any_step(node):
    fleet = Fleet(node)
    cuts = {f"d{count}": Cut(fleet.ports["udp"], count) for count in range(1, 15)}
    shared = fleet.token(uses=7)
    devices = [
        node.spawn(
            f"aether device enrol --state {name}.device --server {cut.url} --name {name} "
            f"--token {shared if index % 2 else fleet.token()} >{name}.log 2>&1"
        )
        for index, (name, cut) in enumerate(cuts.items())
    ]

    def cut_the_power():
        until(lambda: all(cut.is_cut for cut in cuts.values()))
        for device in devices:
            device.kill()
            device.wait()
        fleet.restart()
        for cut in cuts.values():
            cut.left = 10**9
        devices[:] = [node.spawn(f"aether device run --state {name}.device >>{name}.log 2>&1") for name in cuts]

    cut_the_power()
    issued = {name: fleet.wait(name, enrolled=True)["keyIssuedAt"] for name in cuts}
    same((set(fleet.devices()), fleet.call("GET", "/v1/device-tokens")["items"]), (set(cuts), []))
    for index, (name, cut) in enumerate(cuts.items()):
        cut.left = index % 7
        fleet.call("POST", f"/v1/devices/{name}/commands", {"action": "rotateKey"})
    cut_the_power()
    for name in cuts:
        until(lambda name=name: fleet.call("GET", f"/v1/devices/{name}/commands")["items"][0]["state"] == "Done")
        until(lambda name=name: fleet.wait(name)["keyIssuedAt"] > issued[name])


@scenario
def tokens_keep_to_owners_quotas_and_approvals(node):
    node.start(policy={"approvals": [{"approval": "swarm/s", "kinds": ["devices"], "names": ["prod-*"]}]})
    assert not os.path.exists(node.root + "/run/devices.sock")
    issued = json.loads(node.sh("aether device token --uses 9 -o json"))
    ada = f"AETHER_TOKEN={User(node, 'ada').token} "
    same(json.loads(node.sh(ada + "aether device token --list -o json")), {"items": []})
    node.refuses(f"{ada} aether device token --revoke {issued['id']}", "does not exist")
    for options, message in [("--uses 0", "uses"), ("--name a/b", "name"), ("--label 'a b=c'", "labels.a b")]:
        node.refuses("aether device token " + options, message)

    def refused(token, name, reason):
        device = node.spawn(
            f"aether device enrol --state {name} --server {issued['servers']['udp']} --name {name} --token {token} >{name}.log 2>&1"
        )
        until(lambda: reason in node.sh("aether device discover -o json"))
        device.kill()

    node.kill()
    node.start()
    node.sh(f"aether user quota ada resources=1; {ada} aether device token --name first")
    refused(node.sh(ada + "aether device token"), "one", "quota")
    refused(issued["token"], "prod-1", "needs approval")
    node.sh("aether device token --revoke " + issued["id"])
    refused(issued["token"], "two", "revoked")
    same(node.get("devices")["items"], [])

    node.refuses("aether device token --prefix prod-", "need approval")
    found(node)
    for command in ["token --name prod-1", "token --name prod-1", "shell prod-1 --queue help"]:
        result = node.result("aether device " + command)
        same((result.returncode, result.stdout), (8, ""))
        if not node.get("devices")["items"]:
            approve(node, number_in(result.stderr))
    assert "DeviceToken" not in read(node.folder + "/log")


@scenario
def coap_clients_post_readings_and_observe_settings(node):
    fleet = Fleet(node)
    base = fleet.servers["coap"] + "/d/cellar"
    node.sh(f"coap-client-notls -m post -e 48 {base}/readings/humidity")
    fleet.wait("cellar", transport="coap")
    assert "</d/cellar/settings>;obs" in node.sh(f"coap-client-notls {fleet.servers['coap']}/.well-known/core")
    many = {f"sensor-{index:02}-{'x' * 30}": index for index in range(60)}
    node.sh(f"coap-client-notls -m post -t json -b 64 -f - {base}/readings", json.dumps(many))
    long = {f"key{index}": "v" * 200 for index in range(12)}
    fleet.declare("cellar", settings=long)
    until(lambda: json.loads(node.sh(f"coap-client-notls {base}/settings")) == long)
    fleet.token(name="keyed")

    async def client():
        context = await aiocoap.Context.create_client_context(transports=["simple6"])

        async def post(path, payload, form):
            message = aiocoap.Message(code=aiocoap.POST, uri=path, payload=payload, content_format=form)
            return (await context.request(message).response).code.dotted

        for payload, form, code in [
            (cbor2.dumps({"air": {"pressure": 1013.25}}), 60, "2.04"),
            (cbor2.dumps([{-2: "urn:dev:ow:10e2:", -5: 10, 0: "volts", 2: 2}]), 112, "2.04"),
            (b'[{"n": "open", "vb": true}]', 110, "2.04"),
            (b"a=1 b=nonsense", 0, "4.00"),
            (b"<a/>", 41, "4.15"),
            (bytes(20000), 0, "4.13"),
        ]:
            same(await post(base + "/readings", payload, form), code)
        same(await post(fleet.servers["coap"] + "/d/keyed/readings", b"1", 0), "4.03")
        request = context.request(aiocoap.Message(code=aiocoap.GET, uri=base + "/settings", observe=0, accept=60))
        same(cbor2.loads((await request.response).payload), long)
        node.sh("aether device set cellar key3=changed")
        async for response in request.observation:
            same(cbor2.loads(response.payload), long | {"key3": "changed"})
            break
        await context.shutdown()

    asyncio.run(asyncio.wait_for(client(), PATIENCE))
    wanted = ["humidity", "air.pressure", "1013.25", '"volts"', '"open"', *many]
    until(
        lambda: (
            (text := json.dumps(fleet.call("GET", "/v1/devices/cellar/metrics")))
            and all(each in text for each in wanted)
        )
    )


main()
