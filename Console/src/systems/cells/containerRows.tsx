// Shows the lists of ports, variables and volumes in the form "Run a container".
import type { ChangeEvent, ReactNode } from "react";
import plus from "bootstrap-icons/svg/plus-lg.svg";
import trash from "bootstrap-icons/svg/trash3.svg";
import { specOf } from "@/data/status";
import { useResources } from "@/data/store";
import { Button, Field } from "@/ui";
import { type FieldError, type Form, nextId, volumeNameOf } from "./container";

export interface ListProps {
  form: Form;
  problem?: FieldError;
  onChange: (fields: Partial<Form>) => void;
}

export const problemId = "run-problem";

/** Shows the message of the problem if it is about the input named by `of`. */
export function InputError({ of, problem }: { of: string; problem?: FieldError }) {
  return problem?.input === of ? <span id={problemId} className="bad">{problem.message}</span> : null;
}

/** Returns the ARIA attributes that mark an input as invalid, if the problem is about it. */
export const errorAttributes = (input: string, problem?: FieldError) =>
  problem?.input === input ? { "aria-invalid": true, "aria-describedby": problemId } : {};

/** Returns the props that connect an input to one field of a row. */
type Bind<Row> = (name: Exclude<keyof Row, "id">) => {
  value: string;
  onChange: (event: ChangeEvent<{ value: string }>) => void;
};

interface RowsProps<Row> {
  title: string;
  /** The word for one row, such as `Port`. */
  noun: string;
  /** The key of the list in the form, such as `ports`. */
  input: string;
  rows: Row[];
  /** The values of a new row. */
  blank: Omit<Row, "id">;
  problem?: FieldError;
  onChange: (rows: Row[]) => void;
  children: (bind: Bind<Row>, row: Row) => ReactNode;
}

/** A list with buttons to add and remove rows. `children` renders the inputs of one row. */
function Rows<Row extends { id: number }>(props: RowsProps<Row>) {
  const { title, noun, input, rows, blank, problem, onChange, children } = props;
  return (
    <div className="section" role="group" aria-label={title}>
      <div className="row">
        <h3>{title}</h3>
        <Button look="quiet" icon={plus} onClick={() => onChange([...rows, { ...blank, id: nextId() } as Row])}>
          Add a {noun.toLowerCase()}
        </Button>
      </div>
      {rows.map((row, index) => (
        <div key={row.id} className="run-row" role="group" aria-label={`${noun} ${index + 1}`}>
          <div className="run-fields">
            {children((name) => ({
              value: String(row[name]),
              onChange: ({ target }) =>
                onChange(rows.map((each) => each === row ? { ...row, [name]: target.value } : each)),
              ...errorAttributes(`${input}.${index}`, problem),
            }), row)}
          </div>
          <Button
            icon={trash}
            title={`Remove ${noun.toLowerCase()} ${index + 1}`}
            onClick={() => onChange(rows.filter((each) => each !== row))}
          />
          {problem?.input === `${input}.${index}` && (
            <small>
              <InputError of={problem.input} problem={problem} />
            </small>
          )}
        </div>
      ))}
    </div>
  );
}

export const portRange = { type: "number", min: 1, max: 65535 };

/** The editable list of published ports. */
export function Ports({ form, problem, onChange }: ListProps) {
  return (
    <Rows
      title="Published ports"
      noun="Port"
      input="ports"
      rows={form.ports}
      blank={{ hostPort: "", port: "", protocol: "tcp", hostAddress: "127.0.0.1" }}
      problem={problem}
      onChange={(ports) => onChange({ ports })}
    >
      {(bind) => (
        <>
          <Field label="Host port">
            <input required placeholder="8080" {...portRange} {...bind("hostPort")} />
          </Field>
          <Field label="Container port">
            <input required placeholder="80" {...portRange} {...bind("port")} />
          </Field>
          <Field label="Protocol">
            <select {...bind("protocol")}>
              <option value="tcp">TCP</option>
              <option value="udp">UDP</option>
            </select>
          </Field>
          <Field label="Reachable from">
            <select {...bind("hostAddress")}>
              <option value="127.0.0.1">This host</option>
              <option value="0.0.0.0">Anywhere</option>
            </select>
          </Field>
        </>
      )}
    </Rows>
  );
}

/** The editable list of environment variables, whose values are plain text or come from secrets. */
export function Variables({ form, problem, onChange }: ListProps) {
  const existingSecretKeys = useResources("Secret").flatMap((secret) =>
    Object.keys(specOf<{ data: object }>(secret).data ?? {}).map((key) => [secret.metadata.name, key])
  );
  return (
    <Rows
      title="Environment"
      noun="Variable"
      input="variables"
      rows={form.variables}
      blank={{ name: "", source: "plain", value: "" }}
      problem={problem}
      onChange={(variables) => onChange({ variables })}
    >
      {(bind, { source }) => (
        <>
          <Field label="Name">
            <input className="mono" required {...bind("name")} />
          </Field>
          <Field label="Source">
            <select {...bind("source")}>
              <option value="plain">Plain text</option>
              <option value="secret">New secret</option>
              {existingSecretKeys.map(([secret, key]) => (
                <option key={`${secret} ${key}`} value={`${secret} ${key}`}>Secret {secret}: {key}</option>
              ))}
            </select>
          </Field>
          <Field label="Value">
            {/* The input gets no `value`, because React would copy a secret into the page's markup. */}
            <input
              className="mono"
              type={source === "plain" ? "text" : "password"}
              autoComplete={source === "plain" ? "off" : "new-password"}
              disabled={source.includes(" ")}
              {...bind("value")}
              value={undefined}
            />
          </Field>
        </>
      )}
    </Rows>
  );
}

/** The editable list of volume mounts. */
export function Volumes({ form, problem, onChange }: ListProps) {
  const existing = useResources("Volume").map(({ metadata }) => metadata.name);
  return (
    <>
      <Rows
        title="Volumes"
        noun="Volume"
        input="volumes"
        rows={form.volumes}
        blank={{ volume: "", target: "", mode: "readWrite" }}
        problem={problem}
        onChange={(volumes) => onChange({ volumes })}
      >
        {(bind, row) => (
          <>
            <Field label="Path in the container">
              <input className="mono" required placeholder="/data" {...bind("target")} />
            </Field>
            <Field label={existing.includes(volumeNameOf(form, row)) ? "Volume (exists)" : "Volume (new)"}>
              <input list="run-volumes" placeholder={volumeNameOf(form, row)} {...bind("volume")} />
            </Field>
            <Field label="Access">
              <select {...bind("mode")}>
                <option value="readWrite">Read and write</option>
                <option value="readOnly">Read only</option>
              </select>
            </Field>
          </>
        )}
      </Rows>
      <datalist id="run-volumes">{existing.map((name) => <option key={name} value={name} />)}</datalist>
    </>
  );
}
