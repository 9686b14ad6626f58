// Makes the studio's edits and their inverses on files, and has the compiler compare. Arguments: toolchain.wasm FILE...
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { Engine } from "../../../../../../SDK/typescript/src/engine/index.ts";
import { withDeleted, withRenamed } from "../../../../../../Console/src/systems/automata/studio/edit/files.ts";
import { outline } from "../../../../../../Console/src/systems/automata/studio/edit/outline.ts";
import * as parts from "../../../../../../Console/src/systems/automata/studio/edit/parts.ts";
import * as transitions from "../../../../../../Console/src/systems/automata/studio/edit/transitions.ts";
import { parse } from "../../../../../../Console/src/systems/automata/studio/edit/tree.ts";

function exercise(engine: Engine, original: string) {
  const model = (text: string) => {
    try {
      return engine.describe({ text }).members[0].automaton;
    } catch (error) {
      throw new Error(`${error}\n${text}`);
    }
  };
  const comments = (text: string) => (text.match(/(?<=^|\s)# .*/g) ?? []).sort();
  const place = (text: string) => ({ files: { file: text }, main: "file", path: "file" });
  const before = model(original);
  const restored = (text: string) => {
    assert.equal(model(text).hash, before.hash, text);
    assert.deepEqual(comments(text), comments(original));
  };
  const entries = outline(parse(original));
  const [first] = before.states;

  for (const part of entries.filter(({ label }) => label)) {
    const { file } = withRenamed(place(original), part, "other_name");
    assert.ok(!model(file)[`${part.kind}s` as "states"].some(({ name }) => name === part.name), file);
    assert.equal(withRenamed(place(file), { kind: part.kind, name: "other_name" }, part.name).file, original);
  }

  for (const { name: parent } of [{ name: undefined }, ...before.states]) {
    const state = { kind: "state", name: "new: #1" } as const;
    let text = parts.added(original, state, {}, parent);
    text = parts.withKey(text, state, ["on_enter"], "print('a: b')\nprint(2)\n");
    for (const type of transitions.transitionTypes) {
      const keys = { from: first.name, to: state.name, ...transitions.triggerKeys(type, "") };
      text = parts.added(text, { kind: "transition", name: `new_${type}` }, keys);
    }
    const added = model(text).states.find(({ name }) => name === state.name);
    assert.deepEqual([added?.parent, added?.onEnter], [parent ?? null, "print('a: b')\nprint(2)\n"]);
    restored(parts.deleted(text, [state]));
  }

  for (const part of entries) {
    const pasted = parts.pasted(original, parts.copied(original, [part]));
    assert.notEqual(model(pasted.text).hash, before.hash);
    restored(withDeleted(place(pasted.text), pasted.parts).file);
    if (part.kind === "transition") {
      restored(transitions.spelledOut(original, part));
      for (const type of transitions.transitionTypes) {
        const changed = model(transitions.withType(original, part, type)).transitions;
        assert.equal(changed.find(({ name }) => name === part.name || name.startsWith(`${part.name}@`))?.kind, type);
      }
    }
    if (part.kind !== "state") {
      model(parts.deleted(original, [part]));
      continue;
    }
    const placed = parts.withKey(original, part, ["position"], { x: -10, y: 20 });
    assert.ok(engine.change({ text: original }, { text: placed }).same, placed);
    if (before.states.every(({ position }) => !position)) restored(parts.unplaced(placed));

    const box = parts.added(original, { kind: "state", name: "box" }, {});
    const inside = parts.moved(box, part.name, "box");
    assert.equal(model(inside).states.find(({ name }) => name === part.name)?.parent, "box");
    if (!part.parent) assert.equal(model(inside).initial, part.name === before.initial ? "box" : before.initial);
    const back = parts.deleted(parts.moved(inside, part.name, part.parent), [{ kind: "state", name: "box" }]);
    // A state that comes back is the last of its siblings.
    const states = (text: string) =>
      model(text).states.map((s) => [s.name, s.parent, s.onEnter, s.body, s.onExit]).sort();
    assert.deepEqual(states(back), states(original));
    assert.deepEqual(comments(back), comments(original));
    model(parts.deleted(box, [part]));
  }
}

const [module, ...paths] = process.argv.slice(2);
Engine.load(readFileSync(module)).then((engine) => {
  for (const path of paths) {
    try {
      exercise(engine, readFileSync(path, "utf8"));
    } catch (error) {
      console.log(path, error);
      process.exitCode = 1;
    }
  }
});
