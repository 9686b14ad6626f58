import { useEffect, useMemo, useState } from "react";
import type { Problem } from "aether/engine";
import { useSignal } from "@/data/signal";
import { CodeEditor, type Position } from "@/parts/CodeEditor";
import type { Bench } from "./commands";
import { documentProposals, luaFields, scriptProposals } from "./completion";
import { entryAt, find } from "./edit/outline";
import { column } from "./edit/splice";
import type { Tree } from "./edit/tree";

interface TextPaneProps {
  bench: Bench;
  file: string;
  /** Of the file that the graph shows. */
  tree: Tree | undefined;
  problems: readonly Problem[];
  onFile(path: string): void;
}

function positionAt(text: string, offset: number): Position {
  return { line: text.slice(0, offset).split("\n").length, column: column(text, offset) + 1 };
}

function described({ message, fix, accepted = [] }: Problem): string {
  return [message, fix, accepted.length && `accepted: ${accepted.slice(0, 20).join(", ")}`].filter(Boolean).join("; ");
}

export function TextPane({ bench: { editing, isSystem }, file, tree, problems, onFile }: TextPaneProps) {
  const { open, current } = editing;
  const { files, main } = useSignal(open.current);
  const text = files[file] ?? "";
  const own = useMemo(() =>
    problems.filter((problem) => (problem.file || main) === file).map((problem) => (
      { severity: problem.severity, line: problem.line ?? 1, column: problem.column ?? 1, message: described(problem) }
    )), [problems, file]);

  // The selection follows the cursor as soon as the text has been parsed. An offset means nothing in another text.
  const [cursor, setCursor] = useState<{ offset: number; text: string }>();
  useEffect(() => {
    if (cursor?.text !== text || tree?.text !== text) return;
    setCursor(undefined);
    const entry = entryAt(tree, cursor.offset);
    if (entry !== (current && find(tree, current))) {
      editing.select(entry ? [{ kind: entry.kind, name: entry.name }] : []);
    }
  }, [cursor, tree]);
  const reveal = useMemo(() => {
    const entry = file === editing.path && tree && current && find(tree, current);
    if (!entry) return undefined;
    // With its indentation, or a long line would scroll that of all lines out of view.
    const { start, value } = entry.whole;
    const lineStart = start - column(tree.text, start);
    const from = /^[ -]*$/.test(tree.text.slice(lineStart, start)) ? lineStart : start;
    return { from: positionAt(tree.text, from), to: positionAt(tree.text, value.end) };
  }, [file, tree, current]);

  const isScript = file.endsWith(".lua");
  const paths = [...new Set([main, ...Object.keys(files).sort(), file])];
  return (
    <>
      <div className="studio-bar">
        {paths.length === 1
          ? <code className="muted studio-path">{file}</code>
          : (
            <select aria-label="File" value={file} onChange={({ target }) => onFile(target.value)}>
              {paths.map((path) => <option key={path}>{path}</option>)}
            </select>
          )}
      </div>
      <CodeEditor
        key={file}
        label="Text"
        language={isScript ? "lua" : /\.(json|aeth)$/.test(file) && /^\s*\{/.test(text) ? "json" : "yaml"}
        luaFields={luaFields}
        value={text}
        problems={own}
        reveal={reveal}
        history={open}
        onChange={(typed) => {
          setCursor((moved) => moved && { ...moved, text: typed });
          open.change({ files: { ...open.current.get().files, [file]: typed } }, file);
        }}
        onCursor={({ offset }) => setCursor(file === editing.path ? { offset, text } : undefined)}
        complete={({ offset }, typed) =>
          isScript
            ? scriptProposals(editing, typed.slice(0, offset))
            : documentProposals(editing, typed.slice(0, offset), isSystem)}
      />
    </>
  );
}
