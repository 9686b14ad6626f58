import { type FormEvent, useId, useState } from "react";
import close from "bootstrap-icons/svg/x-lg.svg";
import type { Breakpoint } from "aether/engine";
import { Button, Problem } from "@/ui";
import type { Playback } from "./playback";
import { breakpointText, qualified } from "./words";

const kinds = { state: "State is entered", transition: "Transition is taken", condition: "Condition becomes true" };
type Kind = keyof typeof kinds;
const suggestionsMax = 50;

export function Breakpoints({ playback, breakpoints }: { playback: Playback; breakpoints: readonly Breakpoint[] }) {
  const list = useId();
  const [kind, setKind] = useState<Kind>("state");
  const [text, setText] = useState("");
  const [error, setError] = useState<unknown>();
  const { automata, system } = playback.simulation.about;
  const known = kind === "condition"
    ? []
    : automata.flatMap(({ id, states, transitions }) =>
      (kind === "state" ? states : transitions.map(({ name }) => name)).map((name) => qualified(id, name))
    );
  const add = (event: FormEvent) => {
    event.preventDefault();
    const automaton = system
      ? automata.find(({ id }) => text.startsWith(`${id}.`))?.id ?? text.split(".")[0]
      : undefined;
    const name = automaton === undefined ? text : text.slice(automaton.length + 1);
    const added = {
      state: { state: name, automaton },
      transition: { transition: name, automaton },
      condition: { condition: text },
    }[kind];
    try {
      playback.setBreakpoints([...breakpoints.filter((each) => breakpointText(each) !== breakpointText(added)), added]);
      setText("");
      setError(undefined);
    } catch (refusal) {
      setError(refusal);
    }
  };
  const example = system ? 'room.temp < 5 and active("room.Heating")' : 'temp < 5 and active("Heating")';
  return (
    <div className="sim-scroll stack">
      <form className="row" onSubmit={add}>
        <select aria-label="Pause when" value={kind} onChange={({ target }) => setKind(target.value as Kind)}>
          {Object.entries(kinds).map(([value, title]) => <option key={value} value={value}>{title}</option>)}
        </select>
        <input
          className="mono sim-grow"
          aria-label="Name or condition"
          list={list}
          required
          autoComplete="off"
          spellCheck={false}
          placeholder={kind === "condition" ? example : known[0]}
          value={text}
          onChange={({ target }) => setText(target.value)}
        />
        <datalist id={list}>
          {known.filter((name) => name.includes(text)).slice(0, suggestionsMax).map((name) => (
            <option key={name} value={name} />
          ))}
        </datalist>
        <Button type="submit">Add breakpoint</Button>
      </form>
      <Problem error={error} />
      <ul className="sim-list" aria-label="Breakpoints">
        {breakpoints.map((breakpoint) => (
          <li key={breakpointText(breakpoint)}>
            <Button
              look="quiet"
              icon={close}
              title={`Remove: ${breakpointText(breakpoint)}`}
              onClick={() =>
                playback.act(() => playback.setBreakpoints(breakpoints.filter((each) => each !== breakpoint)))}
            />
            <code>{breakpointText(breakpoint)}</code>
          </li>
        ))}
      </ul>
      <small>
        <kbd>F9</kbd>{" "}
        sets or removes a breakpoint on what is selected in the graph. Conditions see the variables, active() and now().
      </small>
    </div>
  );
}
