import CodeMirror from "codemirror";
import "codemirror/addon/hint/show-hint";
import type { Complete, Cursor, Proposal } from "./types";

const proposalsMax = 200;

export function cursorOf(editor: CodeMirror.Editor): Cursor {
  const position = editor.getCursor();
  return { line: position.line + 1, column: position.ch + 1, offset: editor.indexFromPos(position) };
}

function render(item: HTMLElement, proposal: Proposal) {
  const parts = { label: proposal.label ?? proposal.text, detail: proposal.detail, docs: proposal.documentation };
  for (const [name, text] of Object.entries(parts)) {
    if (!text) continue;
    const part = item.appendChild(document.createElement("span"));
    part.className = `proposal-${name}`;
    part.textContent = text;
  }
}

async function hints(editor: CodeMirror.Editor, complete: Complete, isAsked: boolean): Promise<CodeMirror.Hints> {
  const to = editor.getCursor();
  const before = editor.getLine(to.line).slice(0, to.ch);
  const wordLength = /\w*$/.exec(before)?.[0].length ?? 0;
  const indent = " ".repeat(/^[\s-]*/.exec(before)?.[0].length ?? 0);
  const candidates = (await complete(cursorOf(editor), editor.getValue())).map((proposal) => {
    const typed = before.slice(before.length - (proposal.replaces ?? wordLength));
    return { proposal, typed, place: (proposal.label ?? proposal.text).toLowerCase().indexOf(typed.toLowerCase()) };
  });
  // After a word that is complete, Enter must begin a new line.
  const isComplete = !isAsked && candidates.some(({ proposal, typed }) => proposal.text === typed);
  const list = (isComplete ? [] : candidates)
    .filter(({ place }) => isAsked ? place >= 0 : place === 0)
    .sort((a, b) => Math.sign(a.place) - Math.sign(b.place))
    .slice(0, proposalsMax)
    .map(({ proposal, typed }) => ({
      text: proposal.text.replace(/\n/g, `\n${indent}`),
      from: CodeMirror.Pos(to.line, to.ch - typed.length),
      render: (item: HTMLElement) => render(item, proposal),
    }));
  return { list, from: CodeMirror.Pos(to.line, to.ch - wordLength), to };
}

/** @param isAsked by a key, rather than by typing a word. */
export function propose(editor: CodeMirror.Editor, complete: Complete, isAsked: boolean) {
  editor.showHint({
    completeSingle: false,
    // What lies outside a modal dialog is hidden behind it.
    container: editor.getWrapperElement().closest("dialog"),
    async hint() {
      const found = await hints(editor, complete, isAsked);
      CodeMirror.on(found, "select", (_, item) => {
        item.parentElement?.setAttribute("aria-label", "Suggestions");
        item.parentElement?.setAttribute("tabindex", "0");
      });
      return found;
    },
  });
}
