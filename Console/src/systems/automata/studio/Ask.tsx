import { useId, useState } from "react";
import { Field, FormDialog } from "@/ui";
import type { Answers, Question } from "./questions";

const suggestionsMax = 100;

export function Suggestions({ id, all = [], typed }: { id: string; all?: readonly string[]; typed: string }) {
  const shown = all.filter((each) => each.toLowerCase().includes(typed.toLowerCase())).slice(0, suggestionsMax);
  return <datalist id={id}>{shown.map((each) => <option key={each} value={each} />)}</datalist>;
}

export function Ask({ question, onClose }: { question: Question; onClose: () => void }) {
  const [typed, setTyped] = useState<Partial<Answers>>({});
  const id = useId();
  const inputs = question.inputs(typed).map((input) => ({
    ...input,
    value: typed[input.key] ?? input.initial ?? input.choices?.[0] ?? "",
  }));
  const answers = Object.fromEntries(
    inputs.map(({ key, value, placeholder = "" }) => [key, value.trim() || placeholder]),
  );
  return (
    <FormDialog
      title={question.title}
      submit={question.submit}
      onClose={onClose}
      onSubmit={() => Promise.resolve(question.run(answers))}
    >
      {inputs.map(({ key, label, hint, value, placeholder, choices, suggestions }, index) => {
        const onChange = ({ target }: { target: { value: string } }) => setTyped({ ...typed, [key]: target.value });
        return (
          <Field key={key} label={label} hint={hint}>
            {choices
              ? (
                <select value={value} onChange={onChange}>
                  {choices.map((choice) => <option key={choice} value={choice}>{choice || "none"}</option>)}
                </select>
              )
              : (
                <input
                  {...{ value, placeholder, onChange }}
                  list={suggestions && id + index}
                  autoComplete="off"
                  spellCheck={false}
                  onFocus={({ target }) => target.select()}
                />
              )}
            {suggestions && <Suggestions id={id + index} all={suggestions} typed={value} />}
          </Field>
        );
      })}
    </FormDialog>
  );
}
