"""WebSocket tokens and mutual TLS: with Python's `websockets`, with OpenSSL, and with computers as devices."""

import json
import shutil
import ssl
import subprocess
from pathlib import Path

import aetherium_v1
from chats import User
from fleet import Fleet
from node import PATIENCE, free_port, main, read, same, scenario, until
from websockets.exceptions import ConnectionClosed, InvalidStatus
from websockets.sync.client import connect

PATH = "/socket/device/websocket"


def start(node, **sections):
    port = free_port()
    fleet = Fleet(node, devices={"tls": f"127.0.0.1:{port}"}, **sections)
    fleet.ports["tls"] = port
    fleet.servers["tls"] = f"wss://127.0.0.1:{port}{PATH}"
    return fleet


def context(node, *identity):
    """Trusts the CA of devices, and presents the certificate and key in these files."""
    tls = ssl.create_default_context(cafile=node.folder + "/ca.pem")
    if identity:
        tls.load_cert_chain(*(f"{node.folder}/{name}" for name in identity))
    return tls


def hello(url, name="anything", **options):
    """Connects as a device of version 1, and returns the socket and the answer to its hello."""
    socket = connect(url, proxy=None, **options).__enter__()
    fields = {"type": "hello", "id": 1, "source": 0, "target": 0, "major": 0, "minor": 2, "patch": 0}
    socket.send(aetherium_v1.encode(fields | {"deviceType": 1, "capabilities": 0, "name": name, "metadata": None}))
    return socket, aetherium_v1.decode(socket.recv(PATIENCE))


def online(url, name="anything", **options):
    socket, answer = hello(url, name, **options)
    assert answer["accepted"], answer
    return socket


def is_unauthorized(url, **options):
    try:
        with connect(url, proxy=None, **options):
            return False
    except InvalidStatus as error:
        return error.response.status_code == 401


def await_close(socket):
    try:
        for _ in range(100):
            socket.recv(PATIENCE)
    except ConnectionClosed:
        return
    raise AssertionError("the connection stays open")


def has_refused(fleet, reason):
    return reason in json.dumps(fleet.call("GET", "/v1/device-discoveries"))


@scenario
def a_token_is_for_one_device_until_it_is_replaced_or_revoked(node):
    fleet = start(node)
    plain = fleet.servers["websocket"]
    first = node.sh("aether device credential lamp --save-ca ca.pem")
    other = node.sh("aether device credential door")
    same(hello(plain, "lamp")[1]["accepted"], False)
    # The token decides which device connects, and not the name in the hello.
    socket = online(f"{plain}?token={first}", "door")
    fleet.wait("lamp", enrolled=True, authentication="token")
    fleet.wait("door", "Pending")
    borrowed = ".".join([*other.split(".")[:2], first.split(".")[2]])
    for wrong in [first[:-1], borrowed, "device.", "device.x.y"]:
        assert is_unauthorized(f"{plain}?token={wrong}"), wrong
    api = f"curl -s -o /dev/null -w '%{{http_code}}' --cacert {node.root}/pki/bundle.pem https://127.0.0.1:{node.port}"
    same(node.sh(f"{api}/v1/devices -H 'Authorization: Bearer {first}'"), "401")
    node.refuses("aether device rotate-key lamp", "aether device credential")
    node.refuses("aether device shell lamp --queue help", "does not speak version 2")

    # Both tokens are valid until the device uses the new one.
    second = node.sh("aether device credential lamp")
    fleet.restart()
    socket = online(f"{plain}?token={first}")
    with connect(f"{plain}?token={first}", proxy=None) as idle:
        secure = online(
            fleet.servers["tls"], ssl=context(node), additional_headers={"Authorization": "Bearer " + second}
        )
        await_close(idle)
    await_close(socket)
    assert is_unauthorized(f"{plain}?token={first}")

    node.sh("aether device revoke lamp")
    await_close(secure)
    assert "revoked" in fleet.wait("lamp", "Offline", enrolled=False)["message"]
    fleet.restart()
    assert is_unauthorized(f"{plain}?token={second}") and has_refused(fleet, "replaced or revoked")
    same(hello(plain, "lamp")[1]["accepted"], False)

    socket = online(f"{plain}?token={other}")
    fleet.declare("door", disabled=True)
    await_close(socket)
    same(hello(f"{plain}?token={other}")[1]["reason"], "it is disabled")
    node.sh("aether delete device door")
    fleet.declare("door")
    assert is_unauthorized(f"{plain}?token={other}")
    node.holds_nowhere(*(token.split(".")[2] for token in [first, second, other]), paths="state/store state/audit log")


@scenario
def a_token_works_from_any_network_and_keeps_to_its_owner(node):
    node.sh("ip address add 10.77.0.1/32 dev lo")
    port = free_port()
    fleet = Fleet(node, devices={"websocket": f"10.77.0.1:{port}"})
    url = f"ws://10.77.0.1:{port}{PATH}"
    ada = f"AETHER_TOKEN={User(node, 'ada').token} "
    assert "devices.v1.networks" in hello(url, "lamp")[1]["reason"]
    with aetherium_v1.Device("esp32-a1b2c3", f"{url}?token={node.sh(ada + 'aether device credential lamp')}"):
        until(lambda: "Online" in node.sh(ada + "aether get devices"))
        same(fleet.devices(), {})
        node.refuses("aether device revoke lamp", "does not exist")
    node.sh("openssl req -new -newkey ed25519 -nodes -keyout a.key -subj /CN=a -out a.csr")
    for options in ["--csr a.csr", "--save-ca ca.pem"]:
        node.refuses("aether device credential a " + options, "devices.tls")
    same(fleet.devices(), {})


def certify(node, name, file, subject):
    node.sh(
        f"openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout {file}.key {subject} -out {file}.csr"
    )
    node.sh(f"aether device credential {name} --csr {file}.csr --save-ca ca.pem > {file}.pem")
    return context(node, file + ".pem", file + ".key")


def upgrade_with_openssl(fleet, options):
    """Returns the status line with which the TLS listener answers, or OpenSSL's error."""
    request = f"GET {PATH} HTTP/1.1\r\nHost: a\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
    request += "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n"
    command = f"openssl s_client -servername localhost -quiet -verify_quiet -verify_return_error -verify_ip 127.0.0.1 -CAfile ca.pem {options}"
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    client = fleet.node.spawn(f"{command} -connect 127.0.0.1:{fleet.ports['tls']}", **pipes)
    client.stdin.write(request)
    client.stdin.flush()
    line = client.stdout.readline()
    client.kill()
    return line


@scenario
def a_certificate_is_for_one_device_until_it_is_replaced_or_revoked(node):
    fleet = start(node)
    url = fleet.servers["tls"]
    node.refuses("aether device credential gateway --csr aetherd.yaml", "request")
    same(fleet.devices(), {})
    # What the request asks to be called does not matter.
    first = certify(
        node, "gateway", "first", "-subj /CN=root -addext subjectAltName=URI:spiffe://aether.local/client/root"
    )
    assert "client/root" not in node.sh("openssl verify -CAfile ca.pem first.pem && openssl x509 -in first.pem -text")
    assert " 101 " in upgrade_with_openssl(fleet, "-cert first.pem -key first.key")
    socket = online(url, "root", ssl=first)
    fleet.wait("gateway", authentication="certificate")
    same(list(fleet.devices()), ["gateway"])
    same(hello(url, "gateway", ssl=context(node))[1]["accepted"], False)

    # The API does not accept a device's certificate, nor the listener one of another CA.
    api = f"curl -sSf --cacert {node.root}/pki/bundle.pem https://127.0.0.1:{node.port}"
    node.sh(api + "/healthz")
    assert not node.succeeds(api + "/v1/devices --cert first.pem --key first.key")
    node.sh("openssl x509 -in first.pem -key first.key -out forged.pem")
    assert "alert" in upgrade_with_openssl(fleet, "-cert forged.pem -key first.key")

    fleet.restart()
    socket = online(url, ssl=first)
    second = certify(node, "gateway", "second", "-subj /CN=gateway")
    replacement = online(url, ssl=second)
    await_close(socket)
    assert " 401 " in upgrade_with_openssl(fleet, "-cert first.pem -key first.key")
    node.sh("aether device revoke gateway")
    await_close(replacement)
    assert is_unauthorized(url, ssl=second)
    node.holds_nowhere("PRIVATE KEY", paths="state/store state/audit log")


@scenario
def a_computer_enrols_and_rotates_with_mutual_tls(node):
    fleet = start(node)
    url = fleet.servers["tls"]
    file = Path(node.folder, "pi.device/tls.pem")
    enrol = "aether device enrol --once --mutual-tls --state pi.device --token "
    node.refuses(f"{enrol} {fleet.token(name='pi')} --server {fleet.servers['udp']}", "devices.tls")
    node.sh(enrol + fleet.token(name="pi"))
    same(file.stat().st_mode & 0o777, 0o600)
    process = fleet.run("pi")
    fleet.wait("pi", authentication="certificate", protocol=2)
    node.refuses("aether device credential pi", "has a key")
    node.sh("aether device credential other --save-ca ca.pem")

    # Neither its certificate nor its key is enough.
    shutil.copytree(file.parent, node.folder + "/copy.device")
    first = context(node, "copy.device/tls.pem")
    assert "version 2" in hello(url, "pi", ssl=first)[1]["reason"]
    Path(node.folder, "copy.device/tls.pem").write_text("")
    thief = node.spawn("aether device run --state copy.device 2>/dev/null")
    until(lambda: has_refused(fleet, "did not present its certificate"))
    thief.kill()

    instance = fleet.status("pi")["instance"]
    with connect(url, proxy=None, ssl=first) as idle:
        node.sh("aether device rotate-key pi && aether device shell pi help")
        await_close(idle)
    assert is_unauthorized(url, ssl=first)
    fleet.wait("pi", instance=instance)

    # A rotation by age replaces the certificate too, and a cut at any time locks nobody out.
    for _ in range(3):
        before = file.read_text()
        fleet.declare("pi", keyLifetime="1s")
        until(lambda before=before: file.read_text() != before)
        process.kill()
        process.wait()
        fleet.declare("pi")
        fleet.restart()
        process = fleet.run("pi")

    process.kill()
    process.wait()
    # An enrolment that fails leaves the device its certificate.
    before = file.read_text()
    node.refuses(enrol + "0" * 12 + "." + "0" * 32, "rejected the token")
    node.refuses(enrol + "malformed", "token")
    token = fleet.token(name="pi")
    node.kill()
    node.refuses(f"{enrol}{token} --server {url} --timeout 1s", "no session")
    same(file.read_text(), before)
    node.refuses(f"{enrol}{token} --server wss://127.0.0.1:{free_port()} --timeout 1s", "no session")
    # So does one that is killed.
    enrolment = node.spawn(f"{enrol}{token} --server wss://127.0.0.1:{free_port()}")
    until(lambda: file.read_text() == "")
    enrolment.kill()
    enrolment.wait()
    # The daemon starts last, since it replaces the certificate at once if a rotation above is unfinished.
    process = node.spawn("aether device run --state pi.device >>pi.log 2>&1")
    until(lambda: file.read_text() == before)
    node.start()
    until(lambda: node.succeeds("aether device shell pi help"))
    fleet.wait("pi", authentication="certificate")
    node.sh("aether device revoke pi")
    fleet.wait("pi", "Offline", enrolled=False)
    until(lambda: "replaced or revoked" in read(node.folder + "/pi.log"))
    process.kill()
    process.wait()
    node.sh(enrol + fleet.token(name="pi"))
    until(lambda: fleet.status("pi").get("authentication") == "certificate")
    # An enrolment without mutual TLS replaces the certificate too.
    node.sh(f"aether device enrol --once --state pi.device --token {fleet.token(name='pi')}")
    until(lambda: fleet.status("pi").get("authentication") == "key")
    assert not file.exists()


@scenario
def a_computer_with_mutual_tls_trusts_only_its_daemon(node):
    fleet = start(node)
    node.sh(f"aether device enrol --once --mutual-tls --state pi.device --token {fleet.token(name='pi')}")
    # Another device has a certificate of the same CA.
    certify(node, "impostor", "impostor", "-subj /CN=aetherd")
    node.kill()
    node.spawn(
        f"openssl s_server -quiet -accept 127.0.0.1:{fleet.ports['tls']} -cert impostor.pem -key impostor.key -www"
    )
    node.spawn("aether device run --state pi.device 2>pi.log")
    until(lambda: node.succeeds("grep -q 'certificate verify failed' pi.log"))


@scenario
def the_port_of_the_api_is_not_taken_for_a_revocation(node):
    token = start(node).token(name="pi")
    server = f"wss://127.0.0.1:{node.port}"
    enrol = f"aether device enrol --once --state pi --token {token} --server {server} --mutual-tls --timeout 5s"
    node.refuses(enrol, "probably the API's; devices connect to the address in the daemon's setting devices.tls")


@scenario
def a_key_is_revoked(node):
    fleet = Fleet(node)
    fleet.linux("pump", "websocket")
    fleet.wait("pump", authentication="key")
    node.sh("aether device revoke pump")
    fleet.wait("pump", "Offline", enrolled=False)
    until(lambda: has_refused(fleet, "does not belong to any device"))
    fleet.declare("new")
    node.refuses("aether device revoke new", "has no key")


main()
