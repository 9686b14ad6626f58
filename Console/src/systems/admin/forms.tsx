import { type ReactNode, useState } from "react";
import { Field, FormDialog } from "@/ui";

/** The text of a form's inputs: spread `bind(name)` on each. */
export function useForm<Name extends string>(initial: Record<Name, string>) {
  const [form, setForm] = useState(initial);
  const bind = (name: Name) => ({
    value: form[name],
    onChange: (event: { target: { value: string } }) => setForm({ ...form, [name]: event.target.value }),
  });
  return [form, bind] as const;
}

export const wordsOf = (text: string) => text.split(/[\s,]+/).filter(Boolean);

/** The dialog that is open on a page, if any. Closing it loads the page's data again. */
export function useDialog(reload: () => void) {
  const [dialog, open] = useState<ReactNode>();
  const close = () => {
    open(undefined);
    reload();
  };
  /** Asks before something that cannot be undone. */
  const confirm = (verb: string, what: string, effect: string, command: string[], run: () => Promise<unknown>) =>
    open(
      <FormDialog title={`${verb} ${what}?`} submit={verb} danger command={command} onSubmit={run} onClose={close}>
        <p>{effect}</p>
      </FormDialog>,
    );
  return { dialog, open, close, confirm };
}

export const lifetimes: Record<string, number> = {
  "1h": 3600,
  "1d": 86_400,
  "7d": 7 * 86_400,
  "30d": 30 * 86_400,
  "90d": 90 * 86_400,
  "365d": 365 * 86_400,
};

export function Lifetime(select: { value: string; onChange: (event: { target: { value: string } }) => void }) {
  return (
    <Field label="Valid for">
      <select {...select}>{Object.keys(lifetimes).map((name) => <option key={name}>{name}</option>)}</select>
    </Field>
  );
}
