"""One case of ../sdk_swarm_outages.py, with the blocking client or that for asyncio."""

import os
import sys

from aether import Gap
from aether.keys import load_key
from either_client import client_of, refused, same

client = client_of(sys.argv[1])
swarm = client.swarm("club")


def gap() -> None:
    oldest = swarm.events()[0]["number"]
    with refused("COMPACTED"):
        next(swarm.follow(after=3))
    gaps: list[Gap] = []
    for after in [0, oldest - 2, oldest - 1, None]:
        same(next(swarm.follow(after=after, on_gap=gaps.append))["number"], oldest)
    same(gaps, [{"first": 1, "last": oldest - 1}, {"first": oldest - 1, "last": oldest - 1}])


def silence() -> None:
    events = swarm.follow(after=0, on_state=lambda connected: print("up" if connected else "down", flush=True))
    same(next(events)["number"], 1)


def recreated() -> None:
    swarm.propose({"title": "a"})
    events = swarm.follow()
    next(events)
    print("recreate", flush=True)
    input()
    with refused("CONFLICT"):
        next(events)


def occupied() -> None:
    members = [{"name": "m1", "listen": os.environ["OCCUPIED"]}, {"name": "m2"}, {"name": "m3"}, {"name": "m4"}]
    voters = [{"name": "ada", "key": load_key("ada").public_key}]
    with refused("UNAVAILABLE"):
        client.create_swarm(sys.argv[1], {"members": members, "voters": voters})


def automaton() -> None:
    initiative = swarm.propose({"title": sys.argv[1], "amount": 1})
    same(len(swarm.vote(initiative["id"], "approve", key=load_key("ada"))["votes"]), 1)


{case.__name__: case for case in [gap, silence, recreated, occupied, automaton]}[sys.argv[2]]()
print("done")
