import { memo } from "react";
import { Button, Empty, label as titled, Table } from "@/ui";
import { keyOf } from "../../graph/diagram";
import type { Part } from "../../graph/highlights";
import { attempt } from "../commands";
import { scriptProposals } from "../completion";
import { scriptPath } from "../edit/files";
import { type Entry, find, outline } from "../edit/outline";
import { transitionTypes, typeOf, withType } from "../edit/transitions";
import { field, textOf, type Tree } from "../edit/tree";
import type { Editing } from "../editing";
import { ports } from "../questions";
import { Control, ScriptControl } from "./Control";
import { documentSpecs, partSpecs } from "./specs";
import { shownValue, withValue } from "./values";

interface PropertiesProps {
  editing: Editing;
  /** Undefined while the text is not YAML. */
  tree: Tree | undefined;
  /** Shows an automaton of a system. */
  onOpen(part: Part): void;
  onFile(path: string): void;
}

function Variables({ editing, tree }: { editing: Editing; tree: Tree }) {
  const said = (key: string, fallback: string) => ({ body }: Entry) => textOf(field(body, key)) ?? fallback;
  const link = ({ kind, name }: Entry) => (
    <button
      type="button"
      className="studio-link"
      onClick={() => editing.select([{ kind, name }])}
    >
      {name}
    </button>
  );
  return (
    <div className="section wide">
      <Table
        label="Variables"
        rows={outline(tree, "variable")}
        rowKey={(_, index) => index}
        rowsMax={12}
        columns={[
          { title: "Variable", cell: link },
          { title: "Type", width: 62, cell: said("type", "string") },
          { title: "Direction", width: 74, cell: said("direction", "internal") },
        ]}
        empty={<small>No variables yet. V adds one.</small>}
      />
    </div>
  );
}

export const Properties = memo(function Properties({ editing, tree, onOpen, onFile }: PropertiesProps) {
  if (!tree) return <Empty title="The text is not valid YAML">Fix it, or undo.</Empty>;
  const entry = editing.current && find(tree, editing.current);
  const part = entry && { kind: entry.kind, name: entry.name };
  const isSystem = !!field(tree.root, "system");
  const inside = outline(tree, "state").filter(({ parent }) => entry && parent === entry.name).map(({ name }) => name);
  const specs = entry
    ? partSpecs(tree, entry, { inside, outputs: ports(editing, "out"), inputs: ports(editing, "in") })
    : documentSpecs(tree);
  const hasScripts = entry && (entry.kind === "state" || entry.kind === "transition") && !field(entry.body, "file");
  const file = hasScripts ? scriptPath(tree, editing.path, entry.name) : undefined;
  return (
    // Parts of a kind share their inputs: the focus stays at a rename, and selecting makes no new editors.
    <div className="studio-form" key={entry?.kind}>
      <div className="row wide">
        <h2>{entry ? titled(entry.kind) : isSystem ? "System" : "Automaton"}</h2>
        {editing.selected.length > 1 && <small>one of {editing.selected.length} selected</small>}
      </div>
      {part && part.kind !== "wire" && (
        <Control
          spec={{ label: "Name", wide: part.kind !== "state" && part.kind !== "transition" }}
          value={part.name}
          onValue={(name) => attempt(() => editing.rename(part, name.trim()))}
        />
      )}
      {entry?.kind === "state" && (
        <Control
          spec={{ label: "Inside", fallback: "top level", suggestions: outline(tree, "state").map(({ name }) => name) }}
          value={entry.parent ?? ""}
          onValue={(parent) => attempt(() => editing.nest(entry.name, parent.trim() || undefined))}
        />
      )}
      {entry?.kind === "transition" && (
        <Control
          spec={{ label: "Type", choices: transitionTypes }}
          value={typeOf(entry.body)}
          onValue={(type) => attempt(() => editing.apply((text) => withType(text, entry, type)))}
        />
      )}
      {specs.map((spec) => {
        const props = {
          spec,
          value: shownValue(entry?.body ?? tree.root, spec),
          onValue: (value: string, isTyping?: boolean) =>
            attempt(() =>
              editing.apply(
                (text) => withValue(text, part, spec, value),
                isTyping && part ? `${keyOf(part)} ${spec.label}` : "",
              )
            ),
        };
        if (spec.type !== "script" && spec.type !== "expression") return <Control key={spec.label} {...props} />;
        if (file && props.value === "") return null;
        return (
          <ScriptControl
            key={spec.label}
            {...props}
            history={editing.open}
            complete={({ offset }, text) => scriptProposals(editing, text.slice(0, offset))}
          />
        );
      })}
      {file && <Button className="wide" onClick={() => onFile(file)}>Edit {file}</Button>}
      {part?.kind === "automaton" && <Button className="wide" onClick={() => onOpen(part)}>Open</Button>}
      {part && (
        <Button className="wide" look="quiet" onClick={() => editing.select([])}>
          {isSystem ? "Show the system" : "Show all variables"}
        </Button>
      )}
      {!part && !isSystem && <Variables editing={editing} tree={tree} />}
    </div>
  );
});
