"""Swarms through a Python client, like swarms.mjs.

A line of output asks ../sdk_swarms.py for a restart; a line of input says that it is done.
"""

import asyncio
import base64
import json
import math
import sys
import threading
import unicodedata
from collections.abc import Callable
from concurrent.futures import Future
from pathlib import Path
from typing import Any

from aether import AsyncClient, digest_of, is_open, latest_ballots, sign_ballot
from aether.engine import Engine
from aether.keys import (
    SigningKey,
    ensure_key,
    export_key,
    generate_key,
    import_key,
    load_key,
    save_key,
)
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec
from either_client import client_of, refused, same

# Composed and decomposed letters, a character outside the BMP, and what JSON must or may escape.
WORDS = 'Caf\u00e9 cafe\u0301 日本 🐝 "a\\b" </c> \u2028'
name = sys.argv[1]
client = client_of(name)
ada = load_key("ada")
val = generate_key("val")
eve = generate_key("eve")


def in_background(function: Callable[[], Any]) -> Future[Any]:
    """Unlike an executor's thread, this one does not keep a test that has failed from exiting."""
    future: Future[Any] = Future()

    def run() -> None:
        try:
            future.set_result(function())
        except Exception as error:  # noqa: BLE001
            future.set_exception(error)

    threading.Thread(target=run, daemon=True).start()
    return future


def entry(person: str, key: SigningKey) -> dict[str, str]:
    return {"name": person, "key": key.public_key}


def check_keys() -> None:
    same(ensure_key(name).public_key, ensure_key(name).public_key)
    other = generate_key(name)
    with refused("ALREADY_EXISTS"):
        save_key(other)
    with refused("NOT_FOUND"):
        load_key("none")
    with refused("INVALID", "name"):
        ensure_key("../a")
    file = save_key(other, file=f"{name}/other.pem")
    same([path.stat().st_mode & 0o777 for path in [Path(name), file]], [0o700, 0o600])
    same(load_key("a", file=file).public_key, other.public_key)
    file.chmod(0o640)
    with refused("INVALID", "file"):
        load_key("a", file=file)
    pem = export_key(other)
    same(import_key("a", pem.replace("\n", "\r\n")).public_key, other.public_key)
    other_curve = ec.generate_private_key(ec.SECP256R1()).private_bytes(
        serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    )
    for text in ["", pem.replace("MC4", "!!!"), pem.replace("MC4C", ""), other_curve]:
        with refused("INVALID", "pem"):
            import_key("a", text)


def propose(swarm: Any) -> str:
    with refused("INVALID", "key"):
        swarm.propose({"title": "a"})
    with refused("FORBIDDEN", "key"):
        swarm.propose({"title": "a"}, key=eve)
    with refused("INVALID", "initiative"):
        swarm.propose({"title": "a", "data": {"a": math.nan}}, key=ada)
    with refused("INVALID", "initiative.amount"):
        swarm.propose({"title": "a", "amount": 1.5}, key=ada)
    numbers = {"small": 1e-7, "third": 1 / 3, "large": 1e21, "whole": -3.0, "odd": 2**53 + 1}
    proposal = {"title": WORDS, "amount": 10**12, "data": numbers}
    initiative = swarm.propose(proposal, key=ada)
    same([initiative["id"], initiative["title"], initiative["phase"]], [1, WORDS, "validating"])
    same(json.loads(initiative["proposal"]), proposal)
    same(initiative["deposit"], {"voter": "ada", "amount": 10})
    same(swarm.propose(proposal, key=ada)["id"], 1)
    return digest_of(initiative)


def attest(swarm: Any, digest: str) -> None:
    with refused("FAILED_PRECONDITION"):
        swarm.vote(1, "approve", key=ada)
    with refused("FORBIDDEN", "key"):
        swarm.attest(1, "approve", key=ada)
    for impact in [101, -1, 0.5, True]:
        with refused("INVALID", "impact"):
            swarm.attest(1, "approve", key=val, impact=impact)
    validated = in_background(lambda: swarm.wait(1, until="validated"))
    attested = swarm.attest(1, "approve", key=val, digest=digest, feasibility=0, impact=100)
    ballot = latest_ballots(attested["attestations"])["val"]
    same([ballot["feasibility"], ballot["impact"], validated.result()["phase"]], [0, 100, "voting"])


def vote(swarm: Any, digest: str) -> None:
    # The swarm itself notices this one.
    mismatched = SigningKey("ada", eve.private_key)
    mismatched.public_key = ada.public_key
    mistakes: list[tuple[dict[str, Any], str, str | None]] = [
        ({"key": eve}, "FORBIDDEN", "key"),
        ({"key": ada.public_key}, "INVALID", "key"),
        ({"key": mismatched}, "FORBIDDEN", None),
        ({"choice": "yes"}, "INVALID", "choice"),
        ({"id": 9}, "NOT_FOUND", None),
        ({"digest": "0" * 64}, "CONFLICT", "digest"),
        ({"digest": ""}, "INVALID", "digest"),
        ({"reason": "日" * 700}, "INVALID", "reason"),
        ({"reason": "\ud83d"}, "INVALID", "reason"),
    ]
    for mistake, code, field in mistakes:
        with refused(code, field):
            swarm.vote(**{"id": 1, "choice": "approve", "key": ada} | mistake)
    same(swarm.initiative(1)["votes"], [])

    [first] = swarm.vote(1, "reject", key=ada, digest=digest[:8].upper())["votes"]
    renamed = SigningKey("laptop", ada.private_key)
    votes = swarm.vote(1, "approve", key=renamed, reason=WORDS + "\n\t", digest=digest)["votes"]
    ballot = latest_ballots(votes)["ada"]
    same([len(votes), ballot["choice"], ballot["number"], ballot["reason"]], [1, "approve", 2, WORDS + "\n\t"])
    same(sign_ballot(json.loads(first["text"]), ada), first)
    with refused("CONFLICT"):
        client.call("POST /v1/swarms/{name}/initiatives/{id}/ballots", name=name, id=1, json=first)


def withdraw(swarm: Any) -> None:
    texts = [f'{{ "title": "\\u00fc{title}",\n"data": {{"x": 1.0}}}}' for title in "bc"]

    class Overtaken:
        """Another proposal takes the ballot number while this key signs."""

        name = ada.name
        public_key = ada.public_key

        def sign(self, message: bytes) -> bytes:
            same(client_of("blocking").swarm(swarm.name).propose(texts[0], key=ada)["proposal"], texts[0])
            return ada.sign(message)

    same(swarm.propose(texts[1], key=Overtaken())["proposal"], texts[1])
    same(swarm.attest(2, "approve", key=val)["phase"], "voting")
    same(swarm.withdraw(2)["phase"], "withdrawn")
    same(swarm.wait(2)["phase"], "withdrawn")
    with refused("FAILED_PRECONDITION"):
        swarm.withdraw(2)
    with refused("FAILED_PRECONDITION"):
        swarm.vote(2, "approve", key=ada)
    same([is_open(each) for each in swarm.initiatives()], [True, False, True])
    same(is_open(swarm.initiative(1) | {"phase": "superseded"}), False)


async def cancel_task(after: int) -> None:
    connected = asyncio.Event()
    events = AsyncClient().swarm(name).follow(after=after, on_state=lambda _: connected.set())
    task = asyncio.ensure_future(anext(events))
    await connected.wait()
    await asyncio.sleep(0.1)
    task.cancel()
    await asyncio.wait([task])
    assert task.cancelled()


def cancel(swarm: Any) -> None:
    with refused("REQUEST_TIMEOUT"):
        swarm.wait(1, timeout=0.3)
    with refused("INVALID", "until"):
        swarm.wait(1, until="voting")
    with refused("NOT_FOUND"):
        swarm.wait(9)
    with refused("INVALID", "after"):
        next(swarm.follow(after=-1))
    with refused("NOT_FOUND"):
        next(client.swarm("none").follow())
    after = len(swarm.events())
    same(list(swarm.follow(after=after, seconds=0.2)), [])
    stop = threading.Event()
    threading.Timer(0.2, stop.set).start()
    same(list(swarm.follow(after=after, stop=stop)), [])
    same(next(swarm.follow(after=2)), swarm.events(after=2)[0])
    if name == "asyncio":
        asyncio.run(cancel_task(after))


def verify(swarm: Any, digest: str) -> None:
    engine = Engine(client.download_engine())
    fingerprint = swarm.state()["fingerprint"]
    receipt = swarm.receipt(1)
    verdict = engine.verify_receipt(receipt, fingerprint=fingerprint)
    assert verdict["valid"] is True, verdict
    initiative = verdict["initiative"]
    same([initiative["title"], initiative["phase"], initiative["subject"]], [WORDS, "executed", digest])
    same(initiative["votes"], {"ada": "approve", "bob": "approve"})
    proof = bytearray(base64.b64decode(receipt["certificate"]))
    proof[proof.rindex(b"SWPBFT01") + 130] ^= 1
    changes = [
        {"initiative": receipt["initiative"] | {"phase": "rejected"}},
        {"proposal": unicodedata.normalize("NFC", receipt["proposal"])},
        {"certificate": base64.b64encode(proof).decode()},
    ]
    for change in changes:
        same(engine.verify_receipt(receipt | change, fingerprint=fingerprint)["valid"], False)
    same(engine.verify_receipt(receipt, fingerprint="0" * 64)["valid"], False)


def follow_until_executed(swarm: Any, states: list[bool]) -> list[Any]:
    events = []
    for event in swarm.follow(on_state=states.append):
        events.append(event)
        if event["kind"] == "executed":
            break
    return events


def main() -> None:
    check_keys()
    spec = {
        "voters": [entry("ada", ada), entry("bob", load_key(name)), entry("cy", generate_key("cy"))],
        "validators": [entry("val", val)],
        "voting": {"threshold": "2/3"},
        "stake": {"deposit": 10},
    }
    swarm = client.create_swarm(name, spec)
    with refused("ALREADY_EXISTS"):
        client.create_swarm(name, spec)
    states: list[bool] = []
    following = in_background(lambda: follow_until_executed(swarm, states))
    digest = propose(swarm)
    waiting = in_background(lambda: swarm.wait(1, timeout=300))
    attest(swarm, digest)
    vote(swarm, digest)
    withdraw(swarm)
    cancel(swarm)
    print("restart", flush=True)
    input()
    same(waiting.result()["phase"], "executed")
    same(following.result(), swarm.events())
    same([*states[:2], states[-1]], [True, False, True])
    with refused("FAILED_PRECONDITION"):
        swarm.vote(1, "reject", key=ada)
    verify(swarm, digest)
    print(digest)


main()
