"""Alerts on a real daemon, with Python's HTTP server and aiosmtpd as receivers."""

import json
import logging
import ssl

from chats import FAST, User
from mailbox_server import Mailbox
from node import PROJECT, free_port, main, read, same, scenario, until
from webhook import Hook

APPLY = "aether apply -f -"
PASSWORD = {"secret": "notices", "key": "password"}
logging.disable(logging.CRITICAL)


def alert(name, **spec):
    return {"kind": "Alert", "metadata": {"name": name}, "spec": spec}


def status(node):
    return node.get("alert all")["status"]


def settled(node):
    problems = status(node)["problems"]
    return all(problem["told"] == {"webhook": "firing", "mail": "firing"} for problem in problems) and problems


def notices(node, hook, mailbox, authority):
    webhook = {"url": {"secret": "notices", "key": "url"}, "token": PASSWORD, "private": True, "authority": authority}
    mail = mailbox.spec(password=PASSWORD, authority=authority)
    node.apply("Deployment", "web", process={"command": ["sleep", "999"]}, rollout={"minReady": 0})
    node.apply("Alert", "all", wait="Ready", webhook=webhook, mail=mail, groupWait="100ms")
    same(node.sh("aether alert test all"), "webhook: sent\nmail: sent")
    same((hook.seen[0]["path"], hook.seen[0]["token"]), ("/T0/private?a=1", "Bearer hunter2"))
    same(hook.told(), [{("all", "Test", "firing")}])

    hook.status = 503
    node.apply("Cell", "shop")
    node.apply("Job", "shop/backup", wait=None, command=["/<!channel>ü\r\n.\r\n"])
    node.apply("Process", "shop/loop", wait=None, command=["false"], restart={"backoffMin": "10ms", "backoffMax": "1h"})
    node.apply("Process", "shop/done", wait=None, command=["true"], restart={"policy": "never"})
    eater = {"command": ["tail", "/dev/zero"], "limits": {"memory": "8Mi"}, "restart": {"backoffMin": "1h", "backoffMax": "1h"}}
    node.apply("Process", "shop/eater", wait=None, **eater)
    until(lambda: status(node)["firing"] == 3 and status(node)["phase"] == "Degraded")
    same(status(node)["message"], "webhook: the server answered with status 503")
    hook.status = 200
    until(lambda: settled(node))
    firing = {("shop/backup", "Failed", "firing"), ("shop/loop", "Restarts", "firing"), ("shop/eater", "OutOfMemory", "firing")}
    same(hook.told()[1:], [firing])
    assert "&lt;!channel&gt;ü" in hook.seen[-1]["text"], hook.seen
    assert mailbox.seen[-1]["Subject"].startswith("[3 firing] alert all on ") and mailbox.seen[-1]["Date"].datetime
    assert "<!channel>ü" in mailbox.seen[-1].get_content()

    mails = len(mailbox.seen)
    node.kill()
    node.start()
    node.apply("Job", "shop/backup", wait="Completed", command=["true"])
    until(lambda: len(status(node)["problems"]) == 2)
    same(hook.told()[2:], [firing - {("shop/backup", "Failed", "firing")} | {("shop/backup", "Failed", "resolved")}])
    same(len(mailbox.seen), mails + 1)
    node.sh("aether delete cell shop")
    until(lambda: not status(node)["problems"])
    same((hook.seen[-1]["status"], status(node)["phase"]), ("resolved", "Ready"))
    shown = node.sh("aether get alerts -o json") + read(node.folder + "/log")
    assert "hunter2" not in shown and "/T0/" not in shown

    node.apply("Alert", "all", wait="Ready", webhook=webhook, groupWait=0, watch={"kinds": ["Deployment"]})
    node.apply("Deployment", "web", wait=None, process={"command": ["/none"]}, rollout={"minReady": 0, "timeout": "100ms"})
    until(lambda: hook.told()[-1] == {("web", "RolledBack", "firing")})
    node.sh("aether delete alert all")


def receivers(node, hook, mailbox, authority, tls):
    plain, bare = Hook(None), Mailbox()
    implicit = Mailbox(ssl_context=tls, auth_require_tls=False, auth_exclude_mechanism=["PLAIN"])
    without_login = Mailbox(ssl_context=tls)
    url = f"http://127.0.0.1:{plain.port}"
    for spec, error in [
        ({"webhook": {"url": url}}, "needs private: true"),
        ({"heartbeat": {"url": url}}, "needs private: true"),
        ({"webhook": {"url": url, "private": True, "format": "text"}}, None),
        ({"webhook": {"url": f"https://localhost:{hook.port}", "private": True}}, "TLS: certificate verify failed"),
        ({"webhook": {"url": PASSWORD}}, "password of secret notices is not a URL"),
        ({"mail": bare.spec()}, "does not offer STARTTLS"),
        ({"mail": bare.spec(tls="none", to=["nobody@example.org", "ada@example.org"])}, "nobody@example.org: 550 no such user"),
        ({"mail": bare.spec(tls="none", to=["ada@example.org", "later@example.org"])}, "450 greylisted"),
        ({"mail": bare.spec(tls="none", to="nobody@example.org")}, "550 no such user"),
        ({"webhook": {"url": f"http://127.0.0.1:{free_port()}/", "private": True}}, "connection refused"),
        ({"mail": mailbox.spec(password=PASSWORD)}, "TLS: certificate verify failed"),
        ({"mail": mailbox.spec(password=PASSWORD, authority=authority, username="bob")}, "refused the login"),
        ({"mail": without_login.spec(password=PASSWORD, authority=authority, tls="implicit")}, "offers no login"),
        ({"mail": implicit.spec(password=PASSWORD, authority=authority, tls="implicit")}, None),
    ]:
        node.apply("Alert", "one", wait=None, **spec)
        node.refuses("aether alert test one", error) if error else node.sh("aether alert test one")
    same(without_login.seen, [])
    same(([set(body) for body in plain.seen], len(bare.seen), len(implicit.seen)), ([{"text", "path", "token"}], 2, 1))

    for spec, message in [
        ({}, "has no receiver"),
        ({"webhook": {"url": url + "/a b"}}, "spec.webhook.url"),
        ({"webhook": {"url": url, "authority": "x"}}, "holds no certificate"),
        ({"webhook": {"url": url}, "watch": {"kinds": ["jobs"]}}, "spec.watch.kinds[0]"),
        ({"webhook": {"url": url}, "watch": {"owners": ["a*"]}}, "spec.watch.owners[0]"),
        ({"webhook": {"url": url}, "when": {"expiring": 0}}, "spec.when.expiring"),
        ({"heartbeat": {"url": "monitor"}}, "spec.heartbeat.url"),
        ({"heartbeat": {"url": url, "every": "10ms"}}, "1s to 24h"),
        ({"mail": bare.spec(to="a@example.org\r\nBcc: b@example.org")}, "spec.mail.to"),
        ({"mail": bare.spec(tls="none", password=PASSWORD)}, "never sent without encryption"),
    ]:
        node.refuses(APPLY, message, json.dumps(alert("bad", **spec)))
    for example in ["alerts", "on-call"]:
        node.sh(f"aether apply --dry-run -f {PROJECT}/Examples/{example}.yaml")

    bob, own = User(node, "bob"), {"kinds": ["Process"], "names": ["ci/*"]}
    for spec, code in [
        ({"webhook": {"url": url}}, 403),
        ({"webhook": {"url": url}, "watch": own | {"names": ["c*"]}}, 403),
        ({"webhook": {"url": url, "private": True}, "watch": own}, 403),
        ({"webhook": {"url": url, "token": PASSWORD}, "watch": own}, 403),
        ({"heartbeat": {"url": url, "private": True}, "watch": own}, 403),
        ({"heartbeat": {"url": PASSWORD}, "watch": own}, 403),
        ({"webhook": {"url": url}, "watch": own | {"owners": ["*"]}}, 403),
        ({"webhook": {"url": url}, "watch": own}, 200),
    ]:
        bob.call("POST", "/v1/apply", [alert("mine", **spec)], code)


@scenario
def alerts(node):
    access = [{"users": ["bob"], "kinds": ["alerts"]}, {"users": ["bob"], "kinds": ["processes"], "names": ["ci/*"]}]
    node.start(rate=FAST, agents={"spares": 0}, policy={"access": access})
    node.sh(
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out certificate.pem"
        " -subj /CN=localhost -addext subjectAltName=DNS:localhost"
    )
    tls, authority = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), read(node.folder + "/certificate.pem")
    tls.load_cert_chain(node.folder + "/certificate.pem", node.folder + "/key.pem")
    hook, mailbox = Hook(tls), Mailbox(tls_context=tls, require_starttls=True, auth_required=True)
    node.sh("aether secret create notices password=hunter2 url=-", f"https://localhost:{hook.port}/T0/private?a=1\n")
    notices(node, hook, mailbox, authority)
    receivers(node, hook, mailbox, authority, tls)


if __name__ == "__main__":
    main()
