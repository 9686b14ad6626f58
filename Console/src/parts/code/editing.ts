import CodeMirror from "codemirror";
import type { Position, Problem } from "./types";

/** The origin of changes that the user did not make in the editor. */
export const outside = "outside";
export const problemsGutter = "code-problems";
const markedMax = 500;

export const positionOf = ({ line, column }: Position) => CodeMirror.Pos(line - 1, Math.max(0, column - 1));

/** Replaces only what differs, so that cursor, marks and scroll position stay. */
export function setText(editor: CodeMirror.Editor, value: string) {
  const [old, text] = [editor.getValue(), value.replace(/\r\n?/g, "\n")];
  if (old === text) return;
  const shorter = Math.min(old.length, text.length);
  let start = 0;
  while (start < shorter && old[start] === text[start]) start++;
  let end = 0;
  while (end < shorter - start && old[old.length - 1 - end] === text[text.length - 1 - end]) end++;
  const cursor = editor.getCursor();
  const offset = editor.indexFromPos(cursor);
  const { left, top } = editor.getScrollInfo();
  editor.operation(() => {
    const [from, to] = [editor.posFromIndex(start), editor.posFromIndex(old.length - end)];
    editor.replaceRange(text.slice(start, text.length - end), from, to, outside);
    if (offset >= start && offset <= old.length - end) editor.setCursor(cursor, undefined, { scroll: false });
    editor.scrollTo(left, top);
  });
}

/** Underlines problems and marks their lines. Returns the function that takes the marks away. */
export function markProblems(editor: CodeMirror.Editor, problems: readonly Problem[]): () => void {
  const marks = editor.operation(() =>
    problems.slice(0, markedMax).map((problem) => {
      const line = Math.min(Math.max(problem.line - 1, 0), editor.lastLine());
      const text = editor.getLine(line);
      const start = Math.max(0, Math.min(problem.column - 1, text.length - 1));
      const length = problem.length || (/^\s*\S[\w.-]*/.exec(text.slice(start))?.[0].length ?? 1);
      const dot = document.createElement("span");
      dot.className = `code-dot code-${problem.severity}`;
      dot.title = problem.message;
      editor.setGutterMarker(line, problemsGutter, dot);
      return editor.markText(CodeMirror.Pos(line, start), CodeMirror.Pos(line, start + length), {
        className: `code-underline code-${problem.severity}`,
        title: problem.message,
      });
    })
  );
  return () =>
    editor.operation(() => {
      marks.forEach((mark) => mark.clear());
      editor.clearGutter(problemsGutter);
    });
}

/** A new line, indented as YAML wants it after `key:`, `key: |` and `- key: value`. */
export function newYamlLine(editor: CodeMirror.Editor) {
  const { line, ch } = editor.getCursor("from");
  const before = editor.getLine(line).slice(0, ch);
  const width = (/:(\s|$)/.test(before) ? /^[\s-]*/ : /^\s*/).exec(before)?.[0].length ?? 0;
  const opens = /:\s*([|>][+-]?\s*)?$/.test(before);
  editor.replaceSelection("\n" + " ".repeat(width + (opens ? 2 : 0)), "end");
}
