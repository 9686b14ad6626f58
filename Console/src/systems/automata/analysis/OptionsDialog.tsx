import { useState } from "react";
import { Field, FormDialog } from "@/ui";
import { commandOf, lists, optionsOf, type Typed } from "./options";

interface OptionsDialogProps {
  file: string;
  options: Typed;
  onSubmit(options: Typed): void;
  onClose(): void;
}

export function OptionsDialog({ file, options, onSubmit, onClose }: OptionsDialogProps) {
  const [typed, setTyped] = useState(options);
  const input = (flag: keyof Typed) => ({
    value: typed[flag] ?? "",
    onChange: ({ target }: { target: { value: string } }) => setTyped({ ...typed, [flag]: target.value }),
  });
  const submit = () => Promise.resolve(typed).then(optionsOf).then(() => onSubmit(typed));
  return (
    <FormDialog
      title="Options of the analysis"
      submit="Analyze"
      command={commandOf(file, typed)}
      onSubmit={submit}
      onClose={onClose}
    >
      {lists.map(({ flag, label, hint }) => (
        <Field key={flag} label={label} hint={hint}>
          <textarea className="mono" rows={2} spellCheck={false} placeholder="One per line" {...input(flag)} />
        </Field>
      ))}
      <Field label="Markings to explore at most">
        <input type="number" min={1} max={10_000_000} placeholder="100000" {...input("max-markings")} />
      </Field>
    </FormDialog>
  );
}
