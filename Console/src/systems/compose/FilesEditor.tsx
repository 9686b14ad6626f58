import plus from "bootstrap-icons/svg/plus-lg.svg";
import trash from "bootstrap-icons/svg/trash3.svg";
import { CodeEditor } from "@/parts/CodeEditor";
import { Button, Empty, Field, FileButton } from "@/ui";
import type { ProjectFile } from "./files";
import type { Finding } from "./runs";

/** The index of the file that is shown, and a line to scroll to. */
export interface EditorPosition {
  index: number;
  line?: number;
}

interface Props {
  files: ProjectFile[];
  position: EditorPosition;
  findings: Finding[];
  onChange: (files: ProjectFile[]) => void;
  onPosition: (position: EditorPosition) => void;
  onFiles: (files: File[]) => void;
  onSubmit: () => void;
}

/** Edits the files of a project, one at a time. The first one is the Compose file, which cannot be removed. */
export function FilesEditor(
  { files, position: { index, line }, findings, onChange, onPosition, onFiles, onSubmit }: Props,
) {
  const file = files[index];
  const change = (fields: Partial<ProjectFile>) =>
    onChange(files.map((each) => each === file ? { ...each, ...fields } : each));
  function addEmptyFile() {
    onChange([...files, { path: files.some(({ path }) => path === ".env") ? "" : ".env", text: "" }]);
    onPosition({ index: files.length });
  }
  function removeShownFile() {
    onChange(files.filter((each) => each !== file));
    onPosition({ index: index - 1 });
  }
  const problems = findings.flatMap(({ file: path, line, field, severity, message }) => {
    if (path !== file.path || !line) return [];
    return [{ line, column: 1, severity, message: field ? `${field}: ${message}` : message }];
  });
  return (
    <div className="section">
      <div className="row" role="group" aria-label="Files">
        {files.map(({ path }, fileIndex) => (
          <Button
            key={fileIndex}
            className="compose-file"
            aria-pressed={fileIndex === index}
            onClick={() => onPosition({ index: fileIndex })}
          >
            {path || "Unnamed"}
          </Button>
        ))}
        <div className="row actions">
          <Button icon={plus} onClick={addEmptyFile}>New file</Button>
          <FileButton multiple onFiles={onFiles}>Open files</FileButton>
        </div>
      </div>
      {index > 0 && (
        <div className="compose-path">
          <Field label="Path, as the Compose file refers to it">
            <input
              className="mono"
              required
              readOnly={file.stored}
              placeholder="secrets/password.txt"
              value={file.path}
              onChange={({ target }) => change({ path: target.value })}
            />
          </Field>
          <Button icon={trash} title="Remove this file" onClick={removeShownFile} />
        </div>
      )}
      {/* Escape lets Tab leave the editor, and must not close the dialog with the text in it. */}
      <div className="compose-editor" onKeyDown={(event) => event.key === "Escape" && event.preventDefault()}>
        {file.stored && (
          <Empty title="A stored file">
            <p>It may hold secrets, so its content is not shown.</p>
            <Button onClick={() => change({ stored: undefined, text: "" })}>Write it again</Button>
          </Empty>
        )}
        {file.base64 !== undefined && <Empty title="A binary file">It is sent as it is.</Empty>}
        {file.text !== undefined && (
          <CodeEditor
            key={index}
            label={`Text of ${file.path || "the file"}`}
            language={/\.ya?ml$/.test(file.path) ? "yaml" : "text"}
            value={file.text}
            onChange={(text) => change({ text })}
            problems={problems}
            reveal={line ? { from: { line, column: 1 }, to: { line: line + 1, column: 1 } } : undefined}
            onSubmit={onSubmit}
          />
        )}
      </div>
      <small>Paste the Compose file, or drop it here with the files that it refers to, such as .env.</small>
    </div>
  );
}
