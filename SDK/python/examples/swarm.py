"""Creates a swarm of two voters, decides a question, prints what happened, and verifies the receipt.

The keys are those of `aether swarm key`, and are created in ~/.aether/keys if they are missing.
"""

from aether import Client, digest_of
from aether.engine import Engine
from aether.keys import ensure_key

client = Client()
keys = [ensure_key("ada"), ensure_key("bob")]
swarm = client.create_swarm("release", {"voters": [{"name": key.name, "key": key.public_key} for key in keys]})
fingerprint = swarm.state()["fingerprint"]

initiative = swarm.propose({"title": "Ship version 2"})
for key in keys:
    swarm.vote(initiative["id"], "approve", key=key, digest=digest_of(initiative))

for event in swarm.follow():
    if event["kind"] == "voted":
        print(event["text"])
    elif event["kind"] == "approved":
        break
swarm.wait(initiative["id"])

verdict = Engine(client).verify_receipt(swarm.receipt(initiative["id"]), fingerprint=fingerprint)
if verdict["valid"] is True:
    print(f"{verdict['initiative']['title']}: {verdict['initiative']['phase']}")
else:
    print(verdict["reason"])
client.delete("swarms", "release")
