import { memo, useEffect, useId, useRef, useState } from "react";
import type { Value, VariableDescription } from "aether/engine";
import { Button } from "@/ui";

interface InputProps {
  label: string;
  type: VariableDescription["type"];
  value: Value;
  /** Without it the value is only shown. Numbers come as the text that was typed. */
  onSet?: (value: Value) => void;
}

/** A switch for a boolean; a field for the rest, with a slider for numbers. */
export const Input = memo(function Input({ label, type, value, onSet }: InputProps) {
  const id = useId();
  const [draft, setDraft] = useState<string>();
  const commit = (text: string) => {
    setDraft(undefined);
    onSet?.(type === "string" ? text : text.trim());
  };
  const text = draft ?? String(value ?? "");
  return (
    <div className="sim-input">
      <label htmlFor={id} title={label}>{label}</label>
      {type === "bool"
        ? (
          <input
            id={id}
            type="checkbox"
            role="switch"
            disabled={!onSet}
            checked={value === true}
            onChange={({ target }) => onSet?.(target.checked)}
          />
        )
        : (
          <>
            {typeof value === "number" && onSet && (
              <Slider label={label} value={value} isWhole={type.startsWith("int")} {...{ draft, setDraft, commit }} />
            )}
            <input
              id={id}
              className={typeof value === "number" ? "number" : undefined}
              readOnly={!onSet}
              spellCheck={false}
              value={text}
              onChange={({ target }) => setDraft(target.value)}
              onBlur={() => draft !== undefined && commit(draft)}
              onKeyDown={({ key }) => key === "Enter" ? commit(text) : key === "Escape" && setDraft(undefined)}
            />
          </>
        )}
    </div>
  );
});

interface SliderProps {
  label: string;
  value: number;
  isWhole: boolean;
  draft: string | undefined;
  setDraft: (text: string) => void;
  commit: (text: string) => void;
}

/** Variables declare no range, so it grows with the values that were seen. */
function Slider({ label, value, isWhole, draft, setDraft, commit }: SliderProps) {
  const element = useRef<HTMLInputElement>(null);
  const range = useRef({ low: 0, high: value > 0 && value < 1 ? 1 : 100 }).current;
  const reach = 10 ** Math.ceil(Math.log10(Math.abs(value)));
  if (value > range.high) range.high = reach;
  if (value < range.low) range.low = -reach;
  // React's onChange fires all through a drag; each of those would be a write in the trace.
  useEffect(() => {
    const slider = element.current;
    const onChange = () => slider && commit(slider.value);
    slider?.addEventListener("change", onChange);
    return () => slider?.removeEventListener("change", onChange);
  });
  const step = Math.max(range.high, -range.low) / 200;
  return (
    <input
      ref={element}
      type="range"
      aria-label={`${label} slider`}
      min={range.low}
      max={range.high}
      step={isWhole ? Math.ceil(step) : step}
      value={draft !== undefined && isFinite(Number(draft)) ? Number(draft) : value}
      onChange={({ target }) => setDraft(target.value)}
    />
  );
}

export function EventButton({ label, onRaise }: { label: string; onRaise: () => void }) {
  return (
    <div className="sim-input">
      <span title={label}>{label}</span>
      <Button aria-label={`Raise ${label}`} onClick={onRaise}>Raise</Button>
    </div>
  );
}
