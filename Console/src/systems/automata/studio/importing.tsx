import { go } from "@/data/route";
import { Signal, useSignal } from "@/data/signal";
import { counted, Dialog, errorText, report, toast } from "@/ui";
import { filesOf, readFiles, relocated } from "../import/read";
import { Refusal } from "./edit/tree";
import { createDraft, type OpenDraft } from "./OpenDraft";

export const shownNotes = new Signal<readonly string[]>([]);
const notesMax = 500;

/** A statechart with a slip in its syntax is not recognised as one, so the slip is the cause to name. */
function checkJson(path: string, text: string): void {
  try {
    if (/\.json$/i.test(path)) JSON.parse(text);
  } catch (error) {
    throw new Refusal(`${path} cannot be imported. It is not valid JSON: ${errorText(error)}`);
  }
}

/** Each automaton or system becomes a draft. With `into`, the files join that draft instead, unless they hold a system. */
export async function importFiles(chosen: readonly File[], into?: OpenDraft): Promise<void> {
  try {
    const imported = await readFiles(chosen);
    const { mains, files, notes } = imported;
    if (into && !mains.some((main) => /^[ \t{]*"?system"? *:/m.test(files[main]))) {
      const own = into.current.get().files;
      const brought = relocated(files, own);
      into.change({ files: { ...own, ...brought } });
      const replaced = Object.keys(brought).filter((path) => path in own);
      toast(
        `Added ${counted(Object.keys(brought).length, "file")} to the draft${
          replaced.length ? `, replacing ${replaced.join(", ")}` : ""
        }.`,
      );
    } else if (mains.length === 0) {
      Object.entries(files).forEach(([path, text]) => checkJson(path, text));
      throw new Refusal(
        `${
          chosen.map(({ name }) => name).join(", ")
        }: no automaton found; accepted: an automaton or system as YAML or ` +
          "JSON, an artifact, a project of Aetherium Automata, SCXML, the JSON of an XState machine, a tar archive of these.",
      );
    } else {
      const ids = mains.map((main) => createDraft(main, filesOf(imported, main)));
      if (ids.length > 1) toast(`Imported ${ids.length} drafts.`);
      go("studio", ids[0]);
    }
    shownNotes.set(notes);
  } catch (error) {
    report(error);
  }
}

export function ImportNotes() {
  const notes = useSignal(shownNotes);
  if (notes.length === 0) return null;
  return (
    <Dialog title="Differences from the original" wide onClose={() => shownNotes.set([])}>
      <ul className="studio-notes" tabIndex={0} aria-label="Differences">
        {notes.slice(0, notesMax).map((note, index) => <li key={index}>{note}</li>)}
        {notes.length > notesMax && <li>And {notes.length - notesMax} more.</li>}
      </ul>
    </Dialog>
  );
}
