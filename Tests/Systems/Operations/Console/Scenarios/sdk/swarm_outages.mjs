// One case of ../sdk_swarm_outages.py, like swarm_outages.py.
import assert from "node:assert/strict";
import { once } from "node:events";
import process from "node:process";
import { connect, loadKey } from "aether/node";

const swarm = connect().swarm("club");
const cases = {
  async gap() {
    const oldest = (await swarm.events())[0].number;
    const message = `swarm club no longer keeps events 4 to ${oldest - 1}`;
    await assert.rejects(swarm.follow({ after: 3 }).next(), { code: "COMPACTED", message });
    const gaps = [];
    for (const after of [0, oldest - 2, oldest - 1, undefined]) {
      const { value } = await swarm.follow({ after, onGap: (gap) => gaps.push(gap) }).next();
      assert.equal(value.number, oldest);
    }
    assert.deepEqual(gaps, [{ first: 1, last: oldest - 1 }, { first: oldest - 1, last: oldest - 1 }]);
  },

  async silence() {
    const { value } = await swarm.follow({ after: 0, onState: (connected) => console.log(connected ? "up" : "down") })
      .next();
    assert.equal(value.number, 1);
  },

  async recreated() {
    await swarm.propose({ title: "a" });
    const events = swarm.follow();
    await events.next();
    console.log("recreate");
    await once(process.stdin, "data");
    process.stdin.destroy();
    await assert.rejects(events.next(), { code: "CONFLICT", message: "swarm club has been recreated" });
  },

  async occupied() {
    const members = [{ name: "m1", listen: process.env.OCCUPIED }, { name: "m2" }, { name: "m3" }, { name: "m4" }];
    const creating = connect().createSwarm("node", { members, voters: [await loadKey("ada")] });
    await assert.rejects(creating, { code: "UNAVAILABLE", message: /^m1: / });
  },

  async automaton() {
    const { id } = await swarm.propose({ title: "node", amount: 1 });
    assert.equal((await swarm.vote(id, "approve", { key: await loadKey("ada") })).votes.length, 1);
  },
};
await cases[process.argv[2]]();
console.log("done");
