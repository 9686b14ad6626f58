"""Routes to HTTP/2 targets, with grpcio as client and as server."""

import os
import queue

import grpc
from grpc_peers import OPTIONS, Code, Service, call, channel, outcome
from node import PATIENCE, main, same, scenario, scenarios, until
from routes import ask, share_the_network, start, status

scenarios.clear()


def settled(count):
    counts = [0]
    until(lambda: counts.append(count()) or counts[-1] > 0 and counts[-4:] == [counts[-1]] * 4)
    return counts[-1]


@scenario
def calls_pass(node):
    start(node)
    share_the_network(node)
    service = Service()
    target = {"cell": "host", "port": service.port, "protocol": "h2c"}
    paths = [
        {"path": "/shop.Orders"} | target,
        {"path": "/shop.Missing", "pod": "missing", "port": 1, "protocol": "h2c"},
    ]
    tls = {"issuer": "node", "redirect": False}
    node.apply("Route", "shop", wait="Degraded", host="shop.test", paths=paths, tls=tls)
    trust = grpc.ssl_channel_credentials(status(node, "shop")["certificate"]["authority"].encode())
    secure = grpc.secure_channel(
        f"127.0.0.1:{node.https}", trust, [*OPTIONS, ("grpc.ssl_target_name_override", "shop.test")]
    )
    plain = channel(node, "shop.test")
    for link, scheme in [(plain, b"http"), (secure, b"https")]:
        check_messages(link)
        seen = list(call(link, "metadata", metadata=[("order", "7"), ("x-forwarded-proto", "forged")]))
        same(
            [item for item in seen if b"order=" in item or b"-proto=" in item],
            [b"order=7", b"x-forwarded-proto=" + scheme],
        )
    assert len({b"".join(call(plain, "peer")) for _ in range(8)}) < 8
    check_backpressure(plain, service)
    check_endings(node, plain, service, target)


def check_messages(link):
    same(link.unary_unary("/shop.Orders/echo")(b"one", timeout=PATIENCE), b"one")
    requests = queue.Queue()
    answers = call(link, "echo", iter(requests.get, None))
    same(answers.initial_metadata(), (("first", "1"),))
    for message in [b"a", b"", os.urandom(3 << 20), b"z"]:
        requests.put(message)
        assert next(answers) == message
    requests.put(None)
    same((list(answers), answers.code(), answers.trailing_metadata()), ([], Code.OK, (("last-bin", b"\0\xff"),)))
    # Only trailers, while the client still sends.
    same(outcome(call(link, "refuse", iter(requests.get, None))), (Code.NOT_FOUND, "no order é"))
    requests.put(None)
    # HTTP/2 forbids the blank at the end of this message.
    same(outcome(call(link, "trail")), (Code.INVALID_ARGUMENT, "unknown order:"))


def check_backpressure(link, service):
    """Of 1 GiB for a side that does not read, the other gets rid of a few windows, and other calls go on."""
    uploaded = [0]

    def upload():
        for _ in range(16384):
            uploaded[0] += 65536
            yield bytes(65536)

    down, up = call(link, "endless"), call(link, "silent", upload())
    service.began.get(timeout=PATIENCE)
    stalled = settled(lambda: service.sent)
    assert max(stalled, settled(lambda: uploaded[0])) < 32 << 20, (stalled, uploaded)
    same(list(call(link, "echo", [b"past"])), [b"past"])
    while service.sent < stalled + (4 << 20):
        next(down)
    down.cancel()
    up.cancel()
    assert service.ended.get(timeout=PATIENCE)


def check_endings(node, link, service, target):
    same(outcome(call(link, "/shop.Missing/echo")), (Code.UNAVAILABLE, "the target is not ready"))
    same(outcome(call(link, "/shop.Other/echo")), (Code.UNIMPLEMENTED, "the route has no such path"))
    same(outcome(call(link, "silent", timeout=10))[0], Code.DEADLINE_EXCEEDED)
    assert service.began.get(timeout=PATIENCE) < 11 and service.ended.get(timeout=PATIENCE)

    # The gateway's own port speaks TLS.
    paths = [target, target | {"path": "/wrong", "port": node.port}]
    node.apply("Route", "brief", wait="Ready", host="brief.test", paths=paths, timeout="500ms")
    node.apply("Route", "idle", wait="Ready", host="idle.test", paths=paths, idleTimeout="1s")
    node.apply("Route", "plain", wait="Ready", host="plain.test", paths=paths)
    same(ask(node, "/wrong", host="plain.test")[:2], (502, "the target does not speak HTTP/2"))
    brief, idle, requests = (channel(node, "brief.test"), channel(node, "idle.test"), queue.Queue())
    waiting = call(brief, "silent")
    service.began.get(timeout=PATIENCE)
    answers = call(idle, "echo", iter(requests.get, None))
    same(outcome(answers), (Code.DEADLINE_EXCEEDED, "the target did not answer in time"))
    requests.put(None)
    assert waiting.is_active()
    service.server.stop(0)
    same(outcome(waiting)[0], Code.UNAVAILABLE)


if __name__ == "__main__":
    main()
