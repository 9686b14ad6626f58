import { useState } from "react";
import close from "bootstrap-icons/svg/x-lg.svg";
import type { About } from "aether/engine";
import { Button, bytes, Field, FileButton, FormDialog, Problem, readText } from "@/ui";
import type { Setup } from "./setup";
import { span } from "./words";

interface SetupDialogProps {
  setup: Setup;
  about?: About;
  /** Throws what the engine refuses. */
  onApply: (setup: Setup, keepsInputs: boolean) => void;
  onClose: () => void;
}

const readingsBytesMax = 32 << 20;
const faultExamples = {
  "Lose values": "{action: drop, probability: 0.2}",
  "Delay values": "{action: delay, delay: 200ms, jitter: 50ms}",
  "Repeat values": "{action: duplicate, copies: 1, after: 50ms}",
  "Disconnect": "{action: disconnect, period: 10s, duration: 2s}",
  "Stuck sensor": "{action: stuck, from: 5s}",
  "Offset": "{action: offset, by: 5}",
  "Scale": "{action: scale, by: 1.1}",
  "Noise": "{action: noise, by: 0.5}",
  "Fixed value": "{action: value, value: 0}",
  "Clock jumps": "{action: clock_jump, by: 1h, from: 5s}",
  "Clock drifts": "{action: clock_skew, ppm: 500}",
  "Clock freezes": "{action: clock_freeze, from: 5s, to: 10s}",
};

/** What determines a run besides its inputs; a change starts it again. */
export function SetupDialog({ about, onApply, onClose, ...props }: SetupDialogProps) {
  const [setup, setSetup] = useState(props.setup);
  const [keepsInputs, setKeepsInputs] = useState(true);
  const [error, setError] = useState<unknown>();
  const change = (changes: Partial<Setup>) => setSetup((last) => ({ ...last, ...changes }));
  const bind = (name: Exclude<keyof Setup, "readings">) => ({
    value: setup[name],
    spellCheck: false,
    onChange: ({ target }: { target: { value: string } }) => change({ [name]: target.value }),
  });
  const reading = (read: (files: File[]) => Promise<void>) => (files: File[]) =>
    read(files).then(() => setError(undefined), setError);
  const addReadings = reading(async (files) => {
    const kept = setup.readings.filter(({ name }) => !files.some((file) => file.name === name));
    const size = [...kept.map(({ bytes }) => bytes.length), ...files.map(({ size }) => size)].reduce((a, b) => a + b);
    if (size > readingsBytesMax) {
      throw new Error(`The readings have ${bytes(size)}; accepted in the page: up to ${bytes(readingsBytesMax)}`);
    }
    const added = files.map(async (file) => ({ name: file.name, bytes: new Uint8Array(await file.arrayBuffer()) }));
    change({ readings: [...kept, ...await Promise.all(added)] });
  });
  const addFault = (rule: string) => {
    const indent = /^( *)- /m.exec(setup.faults)?.[1] ?? "";
    change({ faults: `${setup.faults.trimEnd()}\n${indent}- ${rule}\n`.replace(/^\n/, "") });
  };
  return (
    <FormDialog
      title="Simulation settings"
      wide
      submit="Start again"
      onSubmit={() => Promise.resolve(onApply(setup, keepsInputs))}
      onClose={onClose}
    >
      <div className="sim-fields">
        <Field label="Seed">
          <input placeholder={about?.seed} {...bind("seed")} />
        </Field>
        <Field label="Length of a tick">
          <input placeholder={about && span(about.tickLength)} {...bind("tick")} />
        </Field>
        <Field label="Date and time at the start">
          <input placeholder="2026-01-10 06:00" {...bind("start")} />
        </Field>
      </div>
      <Field label="Faults" hint="Rules in YAML. Each may also have signal, from, to and probability.">
        <textarea className="mono" rows={4} {...bind("faults")} />
      </Field>
      <div className="row">
        <select aria-label="Add a fault" value="" onChange={({ target }) => addFault(target.value)}>
          <option value="" disabled>Add a fault…</option>
          {Object.entries(faultExamples).map(([title, rule]) => <option key={title} value={rule}>{title}</option>)}
        </select>
        <FileButton onFiles={reading(async ([file]) => change({ faults: await readText(file, 1 << 20) }))}>
          Load faults
        </FileButton>
      </div>
      <div className="row">
        <FileButton multiple onFiles={addReadings}>Add readings</FileButton>
        <small>Recorded inputs: CSV, JSON Lines, a trace, or a history of Home Assistant.</small>
      </div>
      {setup.readings.length > 0 && (
        <>
          <ul className="sim-list" aria-label="Readings">
            {setup.readings.map((file) => (
              <li key={file.name}>
                <Button
                  look="quiet"
                  icon={close}
                  title={`Remove ${file.name}`}
                  onClick={() => change({ readings: setup.readings.filter((each) => each !== file) })}
                />
                {file.name} <small>{bytes(file.bytes.length)}</small>
              </li>
            ))}
          </ul>
          <Field label="Inputs for names in the readings" hint="NAME=INPUT, one on each line">
            <textarea className="mono" rows={2} {...bind("map")} />
          </Field>
        </>
      )}
      <label className="check">
        <input type="checkbox" checked={keepsInputs} onChange={({ target }) => setKeepsInputs(target.checked)} />
        Repeat the inputs that were set by hand
      </label>
      <Problem error={error} />
    </FormDialog>
  );
}
