import type { Description } from "aether/engine";
import { keyOf } from "../graph/diagram";
import type { Point } from "../graph/geometry";
import type { Part } from "../graph/highlights";
import { checkName, type Place, withDeleted, withRenamed, withText } from "./edit/files";
import { entryOf, outline } from "./edit/outline";
import { added, copied, madeInitial, moved, pasted, unplaced, withKey } from "./edit/parts";
import { parse, type Tree } from "./edit/tree";
import type { Value } from "./edit/write";
import type { OpenDraft } from "./OpenDraft";

/** What graph, dialogs and properties do to the automaton or system in view. Each is one step, or throws a `Refusal`. */
export class Editing {
  constructor(
    readonly open: OpenDraft,
    /** The file that the graph shows. */
    readonly path: string,
    readonly model: Description | undefined,
    readonly selected: readonly Part[],
    readonly select: (parts: Part[]) => void,
  ) {}

  get place(): Place {
    const { files, main } = this.open.current.get();
    return { files, main, path: this.path };
  }

  get tree(): Tree {
    return parse(this.place.files[this.path] ?? "");
  }

  get current(): Part | undefined {
    return this.selected[this.selected.length - 1];
  }

  /** @param typing see `OpenDraft.change`. */
  apply(edit: (text: string) => string, typing?: string): void {
    const text = edit(this.tree.text);
    if (text !== this.tree.text) this.open.change({ files: withText(this.place, text) }, typing);
  }

  /** @param prepare an edit that belongs to the same step. */
  add(part: Part, keys: Record<string, Value | undefined>, parent?: string, prepare = (text: string) => text): void {
    checkName(this.tree, part);
    this.apply((text) => added(prepare(text), part, keys, parent));
    this.select([part]);
  }

  rename(part: Part, name: string): void {
    const files = withRenamed(this.place, part, name);
    const { [keyOf(part)]: position, ...positions } = this.open.current.get().positions;
    if (files === this.place.files) return;
    this.open.change({
      files,
      positions: position ? { ...positions, [keyOf({ ...part, name })]: position } : positions,
    });
    this.select([{ ...part, name }]);
  }

  delete(): void {
    if (this.selected.length) this.open.change({ files: withDeleted(this.place, this.selected) });
    this.select([]);
  }

  nest(name: string, parent: string | undefined): void {
    this.apply((text) => moved(text, name, parent));
  }

  makeInitial(): void {
    const { current } = this;
    if (current?.kind === "state") this.apply((text) => madeInitial(text, entryOf(this.tree, current)));
  }

  /** Returns whether that is another position than before. */
  position(part: Part, position: Point): boolean {
    const before = this.open.current.get();
    if (part.kind === "state") {
      this.apply((text) => withKey(text, part, ["position"], { ...position }), `position ${part.name}`);
    } else if (JSON.stringify(before.positions[keyOf(part)]) !== JSON.stringify(position)) {
      this.open.change({ positions: { ...before.positions, [keyOf(part)]: position } });
    }
    return this.open.current.get() !== before;
  }

  layOut(): void {
    if (outline(this.tree, "automaton").length) this.open.change({ positions: {} });
    else this.apply(unplaced);
  }

  /** The state that new states go into: the one around the selected state. */
  get parent(): string | undefined {
    return this.current?.kind === "state" ? entryOf(this.tree, this.current).parent : undefined;
  }

  copy(): string {
    return copied(this.tree.text, this.selected);
  }

  paste(clipboard: string): void {
    const { text, parts, originals } = pasted(this.tree.text, clipboard, this.parent);
    this.open.change({ files: withText(this.place, text, originals) });
    this.select(parts.filter(({ kind }) => kind === parts[0].kind));
  }

  selectAll(): void {
    const shapes = outline(this.tree).filter(({ kind }) => kind === "state" || kind === "automaton");
    this.select(shapes.map(({ kind, name }) => ({ kind, name })));
  }
}
