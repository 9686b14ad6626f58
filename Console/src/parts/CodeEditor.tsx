import CodeMirror from "codemirror";
import "codemirror/addon/comment/comment";
import "codemirror/addon/edit/matchbrackets";
import "codemirror/addon/search/search";
import "codemirror/lib/codemirror.css";
import { useEffect, useId, useLayoutEffect, useRef, useState } from "react";
import { cursorOf, propose } from "./code/completion";
import { markProblems, newYamlLine, outside, positionOf, problemsGutter, setText } from "./code/editing";
import { Language, modeOf } from "./code/modes";
import type { Complete, Cursor, Problem, Range } from "./code/types";
import "./CodeEditor.css";

export type { Complete, Cursor, Position, Problem, Proposal, Range } from "./code/types";

export interface CodeEditorProps {
  value: string;
  onChange?: (value: string) => void;
  language: Language;
  /** With `yaml`: keys whose values are highlighted as Lua. */
  luaFields?: readonly string[];
  /** The name for screen readers. */
  label: string;
  readOnly?: boolean;
  autoFocus?: boolean;
  problems?: readonly Problem[];
  /** All that fits at the cursor; the editor picks what matches the typed word. */
  complete?: Complete;
  /** Called when the user moves the cursor, not when `value` or `reveal` do. */
  onCursor?: (cursor: Cursor) => void;
  /** Is scrolled to and marked. */
  reveal?: Range;
  /** Replaces the editor's own undo history. */
  history?: { undo: () => void; redo: () => void };
  /** Ctrl+Enter and Ctrl+S. */
  onSubmit?: () => void;
}

type Latest = { readonly current: CodeEditorProps };

function goToNextProblem(editor: CodeMirror.Editor, problems: readonly Problem[] = []) {
  const { line, column } = cursorOf(editor);
  const sorted = [...problems].sort((a, b) => a.line - b.line || a.column - b.column);
  const next = sorted.find((problem) => (problem.line - line || problem.column - column) > 0) ?? sorted[0];
  editor.focus();
  if (next) editor.setCursor(positionOf(next));
}

function keysOf(latest: Latest): CodeMirror.KeyMap {
  const or = (action: () => (() => void) | undefined) => () => {
    const run = action();
    return run ? run() : CodeMirror.Pass;
  };
  const submit = or(() => latest.current.onSubmit);
  const redo = or(() => latest.current.history?.redo);
  const command = /Mac|iPhone|iPad/.test(navigator.userAgent) ? "Cmd" : "Ctrl";
  return {
    "Tab": (editor) => editor.execCommand(editor.somethingSelected() ? "indentMore" : "insertSoftTab"),
    "Shift-Tab": "indentLess",
    "Enter": (editor) => latest.current.language === "yaml" ? newYamlLine(editor) : CodeMirror.Pass,
    "Ctrl-Space": (editor) => latest.current.complete && propose(editor, latest.current.complete, true),
    "F8": (editor) => goToNextProblem(editor, latest.current.problems),
    [`${command}-F`]: "findPersistent",
    [`${command}-/`]: (editor) => editor.toggleComment({ indent: true }),
    [`${command}-Enter`]: submit,
    [`${command}-S`]: submit,
    [`${command}-Z`]: or(() => latest.current.history?.undo),
    [`${command}-Y`]: redo,
    [`Shift-${command}-Z`]: redo,
  };
}

/** Tab indents, so Escape before it hands it back to the browser. */
function letTabLeave(editor: CodeMirror.Editor) {
  // The input lies beside the text that scrolls, which must be reachable too. Together they are one stop.
  const scroller = editor.getScrollerElement();
  scroller.tabIndex = 0;
  scroller.addEventListener("focus", () => editor.focus());
  let isLeaving = false;
  editor.on("keydown", (_, event) => {
    const leaves = event.key === "Tab" && (isLeaving || editor.isReadOnly());
    if (leaves) {
      Object.assign(event, { codemirrorIgnore: true });
      scroller.tabIndex = -1;
      setTimeout(() => scroller.tabIndex = 0);
    }
    if (event.key !== "Shift") isLeaving = event.key === "Escape";
  });
}

function createEditor(host: HTMLElement, latest: Latest, onLine: (line: number) => void): CodeMirror.Editor {
  const editor = CodeMirror(host, {
    value: latest.current.value,
    theme: "aether",
    lineNumbers: true,
    gutters: [problemsGutter, "CodeMirror-linenumbers"],
    indentUnit: 2,
    tabSize: 2,
    matchBrackets: true,
    // Dropped files are a matter of the page.
    dragDrop: false,
    extraKeys: keysOf(latest),
  });
  letTabLeave(editor);
  let isOutside = false;
  editor.on("beforeChange", (_, change) => isOutside = change.origin === outside);
  editor.on("cursorActivity", () => {
    onLine(editor.getCursor().line + 1);
    if (!isOutside) latest.current.onCursor?.(cursorOf(editor));
  });
  editor.on("changes", () => {
    if (!isOutside) latest.current.onChange?.(editor.getValue());
    queueMicrotask(() => isOutside = false);
  });
  editor.on("inputRead", (_, change) => {
    const { complete } = latest.current;
    const isTyped = change.origin === "+input" && /^[A-Za-z_.]$/.test(change.text.join("\n"));
    if (complete && isTyped && !editor.state.completionActive) propose(editor, complete, false);
  });
  return editor;
}

/** Fills its parent, which needs a height. */
export function CodeEditor(props: CodeEditorProps) {
  const { value, language, label, readOnly = false, problems, reveal } = props;
  const host = useRef<HTMLDivElement>(null);
  const latest = useRef(props);
  latest.current = props;
  const [editor, setEditor] = useState<CodeMirror.Editor>();
  const [line, setLine] = useState(1);
  const help = useId();

  useLayoutEffect(() => {
    if (!host.current) return;
    const created = createEditor(host.current, latest, setLine);
    created.getInputField().setAttribute("aria-describedby", help);
    const observer = new ResizeObserver(() => created.refresh());
    observer.observe(host.current);
    document.fonts.ready.then(() => created.refresh());
    if (latest.current.autoFocus) created.focus();
    setEditor(created);
    return () => {
      observer.disconnect();
      created.closeHint();
      created.getWrapperElement().remove();
    };
  }, [help]);

  const mode = JSON.stringify(modeOf(language, props.luaFields));
  useLayoutEffect(() => editor?.setOption("mode", JSON.parse(mode)), [editor, mode]);
  useLayoutEffect(() => editor?.setOption("readOnly", readOnly), [editor, readOnly]);
  useLayoutEffect(() => editor?.setOption("screenReaderLabel", label), [editor, label]);
  useLayoutEffect(() => editor && setText(editor, value), [editor, value]);
  useEffect(() => editor && problems && markProblems(editor, problems), [editor, problems]);

  const revealed = JSON.stringify(reveal);
  useEffect(() => {
    const range = latest.current.reveal;
    if (!editor || !range) return;
    const [from, to] = [positionOf(range.from), positionOf(range.to)];
    const mark = editor.markText(from, to, { className: "code-revealed" });
    // While the user types here, the view stays with the cursor.
    if (!editor.hasFocus()) editor.scrollIntoView({ from, to }, 40);
    return () => mark.clear();
  }, [editor, revealed]);

  const shown = problems?.find((problem) => problem.line === line) ??
    problems?.find((problem) => problem.severity === "error") ?? problems?.[0];
  return (
    <div className="code-editor">
      <div className="code-text" ref={host} />
      <div className="code-status">
        <span aria-live="polite">
          {shown && problems && (
            <button
              type="button"
              className={`code-problem code-${shown.severity}`}
              title="Go to the next problem (F8)"
              onClick={() => editor && goToNextProblem(editor, problems)}
            >
              Line {shown.line}: {shown.message}
              {problems.length > 1 && ` (and ${problems.length - 1} more)`}
            </button>
          )}
        </span>
        <span id={help} className="code-help">
          {readOnly ? "Read-only" : `${props.complete ? "Ctrl+Space completes · " : ""}Esc, Tab leaves`}
        </span>
      </div>
    </div>
  );
}

export default CodeEditor;
