"""Notices arrive: in the format and size of each service, past full mailboxes and rate limits, and when the clock jumps."""

import json
import logging
import re
from datetime import UTC, datetime, timedelta

from alert_receivers import Discord, Ntfy, Service, Slack, SmallReceiver, Teams
from chats import FAST
from mailbox_server import Mailbox
from node import main, read, same, scenario, until
from wall_clock import WallClock
from webhook import Hook

HOSTILE = "@everyone <!channel> [a](https://a.example)"
logging.disable(logging.CRITICAL)


def start(node, prefix=""):
    node.start(prefix, rate=FAST, agents={"spares": 0})
    node.apply("Cell", "shop")


def fail(node, *names, command="false"):
    spec = {"command": [command], "restart": {"policy": "never"}}
    processes = [{"kind": "Process", "metadata": {"name": f"shop/{name}"}, "spec": spec} for name in names]
    node.sh("aether apply -f -", json.dumps(processes))


def status(node, name="all"):
    return node.get(f"alert {name}")["status"]


@scenario
def a_large_outage_reaches_every_service(node):
    start(node)
    fail(node, *[f"worker-{number}" for number in range(60)], command=f"/{HOSTILE}")
    until(lambda: [item["status"].get("phase") for item in node.get("processes")["items"]] == ["Failed"] * 60)
    services = {"discord": Discord(), "slack": Slack(), "teams": Teams(), "ntfy": Ntfy(), "small": SmallReceiver()}
    for name, service in services.items():
        # Only the host name would tell a server of ntfy.
        webhook = service.spec(format="ntfy" if name == "ntfy" else "auto")
        node.apply("Alert", name, wait=None, groupWait=0, watch={"kinds": ["Process"]}, webhook=webhook)
    for name, service in services.items():
        until(lambda name=name: status(node, name).get("receivers", {}).get("webhook", {}).get("sentAt"))
        [text] = service.posted
        omitted = int(re.search(r"\nand (\d+) more$", text)[1])
        same((name, "60 firing" in text, text.count("FIRING: ") + omitted), (name, True, 60))
        assert "everyone" in text and "@everyone" not in text and "://a.example" not in text, text
        if name != "small":
            same((name, len(service.requests)), (name, 1))
    assert not services["discord"].mentions_allowed
    assert not services["slack"].reads_markup and "<!channel>" not in services["slack"].posted[0]
    sizes = [len(request.body) for request in services["small"].requests]
    assert len(sizes) > 1 and sizes == sorted(set(sizes), reverse=True), sizes

    fail(node, "zzz-database")
    for service in [services[name] for name in ["discord", "slack", "teams", "ntfy"]]:
        until(lambda service=service: "zzz-database" in service.posted[-1])


@scenario
def retry_after_is_awaited(node):
    start(node)
    discord = Discord()
    discord.refusal = (429, {"Retry-After": "1800"})
    node.apply("Alert", "all", wait="Ready", groupWait=0, webhook=discord.spec())
    fail(node, "first")
    until(lambda: status(node)["phase"] == "Degraded")
    retry = datetime.fromisoformat(status(node)["receivers"]["webhook"]["retryAt"])
    assert retry > datetime.now(UTC) + timedelta(minutes=15), retry
    fail(node, "second")
    until(lambda: status(node)["firing"] == 2)
    same(len(discord.requests), 1)


@scenario
def full_mailboxes_delay_nobody_else(node):
    start(node)
    mailbox = Mailbox()
    full = "full@example.org"
    late_full = "refused-late@example.org"
    on_call = "oncall@example.org"
    mailbox.recipient_refusals[full] = "452 4.2.2 mailbox full"
    mailbox.content_refusals[late_full] = "452 4.2.2 mailbox full"
    mail = mailbox.spec(tls="none", to=[full, late_full, on_call, "nobody@example.org"])
    node.apply("Alert", "all", wait="Ready", groupWait=0, when={"failed": True}, mail=mail)
    fail(node, "first")
    until(lambda: status(node)["receivers"]["mail"].get("failures", 0) >= 2)
    same(status(node)["message"], f"mail: the server refused {full}: 452 4.2.2 mailbox full")
    same(mailbox.envelopes, [[on_call]])
    fail(node, "second")
    until(lambda: [problem["told"].get(f"mail:{on_call}") for problem in status(node)["problems"]] == ["firing"] * 2)

    node.kill()
    mailbox.recipient_refusals.clear()
    mailbox.content_refusals.clear()
    node.start()
    until(lambda: [problem["told"] for problem in status(node)["problems"]] == [{"mail": "firing"}] * 2)
    same([len(mailbox.messages_to(address)) for address in [full, late_full, on_call]], [1, 1, 2])
    assert mailbox.messages_to(full)[0]["Subject"].startswith("[2 firing]")


@scenario
def heartbeats(node):
    start(node)
    monitor = Service()
    node.sh("aether secret create monitor url=-", monitor.url + "ping/5ecret?status=up \n\n")
    heartbeat = {"url": {"secret": "monitor", "key": "url"}, "every": "1s", "private": True}
    node.apply("Alert", "all", wait="Ready", heartbeat=heartbeat)
    until(lambda: status(node).get("heartbeat"))
    revision = node.get("alert all")["metadata"]["revision"]
    count = len(monitor.requests)
    until(lambda: len(monitor.requests) >= count + 2)
    same(node.get("alert all")["metadata"]["revision"], revision)
    same({(request.method, request.path) for request in monitor.requests}, {("GET", "/ping/5ecret?status=up")})
    same(node.sh("aether alert test all"), "heartbeat: sent")

    monitor.refusal = (404, {})
    until(lambda: status(node).get("message") == "heartbeat: the server answered with status 404")
    monitor.refusal = None
    until(lambda: status(node)["phase"] == "Ready")
    assert "5ecret" not in node.sh("aether get alerts -o json") + read(node.folder + "/log")


@scenario
def the_clock_jumps(node):
    clock = WallClock(node)
    start(node, clock.prefix)
    hook = Hook(None)
    webhook = {"url": f"http://127.0.0.1:{hook.port}", "private": True}
    when = {"failed": True, "phase": {"in": ["Running"], "for": "1h"}}
    node.apply("Alert", "all", wait="Ready", groupWait="100ms", repeat="1h", when=when, webhook=webhook)
    firing = set()
    expected = []
    for name, days in [("before", 0), ("ahead", 20), ("back", 0)]:
        clock.shift(days * 86_400)
        fail(node, name)
        firing.add((f"shop/{name}", "Failed", "firing"))
        expected.append(set(firing))
        until(
            lambda: [problem["told"] for problem in status(node)["problems"]] == [{"webhook": "firing"}] * len(firing)
        )
        same(hook.told(), expected)


if __name__ == "__main__":
    main()
