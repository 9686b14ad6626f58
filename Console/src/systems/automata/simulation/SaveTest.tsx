import { useMemo, useState } from "react";
import downloadIcon from "bootstrap-icons/svg/download.svg";
import type { Simulation } from "aether/engine";
import { Button, Command, Dialog, download, Field, number, Problem } from "@/ui";

interface SaveTestProps {
  simulation: Simulation;
  /** The automaton or system that the test is for. */
  file: string;
  onClose: () => void;
}

/** The run up to the current tick as a test: its inputs, and the states and outputs after its transitions. */
export function SaveTest({ simulation, file, onClose }: SaveTestProps) {
  const [name, setName] = useState(`the first ${number(simulation.view.tick)} ticks`);
  const { test, error } = useMemo(() => {
    try {
      return { test: simulation.toTest(file) };
    } catch (error) {
      return { error };
    }
  }, [simulation, file]);
  const files = test?.(name.trim() || "recorded run") ?? [];
  return (
    <Dialog title="Save as a test" wide onClose={onClose}>
      <Problem error={error} />
      {test && (
        <>
          <Field label="Name of the test">
            <input value={name} onChange={({ target }) => setName(target.value)} />
          </Field>
          <pre
            className="card sim-preview"
            tabIndex={0}
            role="group"
            aria-label="The test"
          >{String(files[0].content)}</pre>
          <p className="muted">Put {files.length > 1 ? "all these files" : "the file"} beside {file}, and run:</p>
          <Command words={["automaton", "test", files[0].path]} />
          <div className="row actions">
            {files.map(({ path, content }) => (
              <Button
                key={path}
                look="primary"
                icon={downloadIcon}
                onClick={() => download(path, content)}
              >
                {path}
              </Button>
            ))}
          </div>
        </>
      )}
    </Dialog>
  );
}
