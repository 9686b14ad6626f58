import { type ReactNode, useDeferredValue, useMemo, useState } from "react";
import save from "bootstrap-icons/svg/download.svg";
import type { ApiError, Resource } from "aether";
import { session } from "@/data/session";
import { ApplyDialog } from "@/parts/ApplyDialog";
import { CodeEditor, type Complete } from "@/parts/CodeEditor";
import { Button, download } from "@/ui";
import { parse, problemsOf, refusalIn } from "./checks";
import { proposalsAt } from "./proposals";
import type { KindSchema } from "./schema";
import "./resources.css";

interface Props {
  text: string;
  /** Absent: the text cannot be changed. */
  onChange?: (text: string) => void;
  label: string;
  fileName: string;
  canApply: boolean;
  base?: Resource;
  onApplied: (resources: Resource[]) => void;
  /** Takes the place of the review, for a text that is not applied as it is. */
  onReview?: () => void;
  /** At the start of the toolbar. */
  tools: ReactNode;
  /** Between the toolbar and the text. */
  children?: ReactNode;
}

export const kinds = () => session.kinds as KindSchema[];
const complete: Complete = (cursor, text) => proposalsAt(kinds(), cursor, text);

/** YAML of resources, with completion, checks, and the way to apply it. */
export function ManifestEditor(props: Props) {
  const { text, onChange, label, fileName, canApply, base, onApplied, onReview, tools, children } = props;
  const [isReviewing, setReviewing] = useState(false);
  const [refusal, setRefusal] = useState<{ text: string; error: ApiError }>();
  const checked = useDeferredValue(text);
  const isEditable = !!onChange;
  const { problems, refused } = useMemo(() => {
    const parsed = parse(isEditable ? checked : "");
    const refused = refusal?.text === checked ? refusalIn(parsed, refusal.error) : undefined;
    const others = problemsOf(parsed, kinds()).filter(({ line }) => line !== refused?.line);
    return { refused, problems: refused ? [refused, ...others] : others };
  }, [checked, refusal, isEditable]);
  const review = onReview ?? (() => setReviewing(canApply));
  return (
    <div className="fill manifest">
      <div className="toolbar">
        {tools}
        <div className="row actions">
          <Button icon={save} title={`Download as ${fileName}`} onClick={() => download(fileName, text)} />
          {onChange && (
            <Button look="primary" title="Ctrl+Enter" disabled={!canApply} onClick={review}>Review and apply</Button>
          )}
        </div>
      </div>
      {children}
      <CodeEditor
        value={text}
        onChange={onChange}
        readOnly={!onChange}
        language="yaml"
        label={label}
        problems={problems}
        complete={complete}
        reveal={refused && { from: { line: refused.line, column: 1 }, to: { line: refused.line + 1, column: 1 } }}
        onSubmit={review}
      />
      {isReviewing && (
        <ApplyDialog
          documents={text}
          base={base}
          command={["apply", "-f", fileName]}
          onApplied={onApplied}
          onRefused={(error) => setRefusal({ text, error })}
          onClose={() => setReviewing(false)}
        />
      )}
    </div>
  );
}
