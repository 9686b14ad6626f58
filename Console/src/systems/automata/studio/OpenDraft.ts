import { go } from "@/data/route";
import { Signal } from "@/data/signal";
import { toast } from "@/ui";
import type { Origin } from "./context";
import { type Content, decoded, type Draft, type Files, newId, storageKey, storedDrafts } from "./drafts";

const historyMax = 200;
/** A pause in typing of this many milliseconds ends a step of the history. */
const stepPause = 1000;
/** And one of this many has the text checked, drawn and saved. */
const settlePause = 250;

/** A draft with one undo history for graph and text. It saves itself, and follows other tabs. */
export class OpenDraft {
  readonly current: Signal<Draft>;
  /** Lags behind `current` while the user types. */
  readonly settled: Signal<Draft>;
  readonly saving = new Signal<"saved" | "pending" | "full">("saved");
  private past: Content[] = [];
  private future: Content[] = [];
  private lastStep = { name: "", time: 0 };
  private timer: number | undefined;

  /** @param stored what the storage held when this tab last read or wrote it. */
  constructor(draft: Draft, private stored: string | null) {
    this.current = new Signal(draft);
    this.settled = new Signal(draft);
  }

  get canUndo(): boolean {
    return this.past.length > 0;
  }

  get canRedo(): boolean {
    return this.future.length > 0;
  }

  /** @param typing names the place where the user types; changes there in quick succession are one step. */
  change(changes: Partial<Content>, typing = ""): void {
    const time = performance.now();
    const continues = typing !== "" && typing === this.lastStep.name && time - this.lastStep.time < stepPause;
    if (!continues) this.past = [...this.past.slice(1 - historyMax), this.current.get()];
    this.future = [];
    this.lastStep = { name: typing, time };
    this.update(changes, typing ? settlePause : 0);
  }

  readonly undo = (): void => this.travel(this.past, this.future);
  readonly redo = (): void => this.travel(this.future, this.past);

  private travel(from: Content[], to: Content[]): void {
    const content = from.pop();
    if (!content) return;
    to.push(this.current.get());
    this.lastStep.name = "";
    this.update({ files: content.files, positions: content.positions }, 0);
  }

  setOrigin(origin: Origin): void {
    this.update({ origin }, 0);
  }

  private update(changes: Partial<Draft>, pause: number): void {
    this.current.set({ ...this.current.get(), ...changes, changed: Date.now() });
    if (this.saving.get() === "saved") this.saving.set("pending");
    clearTimeout(this.timer);
    if (pause) this.timer = setTimeout(() => this.save(), pause);
    else this.save();
  }

  save(): void {
    clearTimeout(this.timer);
    const draft = this.current.get();
    this.settled.set(draft);
    const stored = localStorage.getItem(storageKey(draft.id));
    if (stored !== null && stored !== this.stored) return this.branchOff(draft);
    try {
      const text = JSON.stringify(draft);
      localStorage.setItem(storageKey(draft.id), text);
      this.stored = text;
      this.saving.set("saved");
    } catch {
      this.saving.set("full");
    }
  }

  /** Both tabs have changed it, so this tab's version becomes a draft of its own. */
  private branchOff(draft: Draft): void {
    opened.delete(draft.id);
    const copy = begin({ ...draft, id: newId() });
    [copy.past, copy.future] = [this.past, this.future];
    toast(`Another tab changed ${draft.main} at the same time. Your version is now a draft of its own.`, "warn");
    if (location.hash.endsWith(draft.id)) go("studio", copy.current.get().id);
  }

  /** Takes what another tab has saved, as a step that can be undone, unless there are changes of this tab to save. */
  follow(): void {
    const stored = localStorage.getItem(storageKey(this.current.get().id));
    const draft = stored === this.stored || this.saving.get() !== "saved" ? undefined : decoded(stored);
    if (!draft) return;
    this.stored = stored;
    this.past = [...this.past.slice(1 - historyMax), this.current.get()];
    this.future = [];
    this.lastStep.name = "";
    this.current.set(draft);
    this.settled.set(draft);
  }
}

/** The drafts that were opened last keep their history; those that could not be saved are only here. */
const opened = new Map<string, OpenDraft>();
const openedMax = 8;

function keep(id: string, open: OpenDraft): OpenDraft {
  opened.delete(id);
  const oldest = [...opened].find(([, other]) => other.saving.get() === "saved");
  if (oldest && opened.size >= openedMax) opened.delete(oldest[0]);
  opened.set(id, open);
  return open;
}

function begin(draft: Draft): OpenDraft {
  const open = keep(draft.id, new OpenDraft(draft, null));
  open.save();
  return open;
}

/** Returns its id. */
export function createDraft(main: string, files: Files, origin?: Origin): string {
  const id = newId();
  begin({ id, main, files, positions: {}, origin, changed: Date.now() });
  return id;
}

export function openDraft(id: string): OpenDraft | undefined {
  const stored = localStorage.getItem(storageKey(id));
  const draft = decoded(stored);
  const open = opened.get(id) ?? (draft && new OpenDraft(draft, stored));
  return open && keep(id, open);
}

export function deleteDraft(id: string): void {
  opened.delete(id);
  localStorage.removeItem(storageKey(id));
}

const unsaved = () => [...opened.values()].filter((open) => open.saving.get() !== "saved");

export function allDrafts(): Draft[] {
  const own = unsaved().map((open) => open.current.get());
  return [...own, ...storedDrafts().filter(({ id }) => !own.some((draft) => draft.id === id))];
}

addEventListener("storage", () => opened.forEach((open) => open.follow()));
addEventListener("beforeunload", (event) => {
  unsaved().forEach((open) => open.save());
  if (unsaved().length) event.preventDefault();
});
