import { useState } from "react";
import { client } from "@/data/client";
import { go } from "@/data/route";
import { useResources } from "@/data/store";
import { bytes, DropZone, Field, FileButton, FormDialog } from "@/ui";
import type { ResourceProps } from "@/shell/registry";
import "./devices.css";

/** With a device: for that one alone. */
export default function StartRollout(props: Partial<ResourceProps> & { files?: File[]; onClose: () => void }) {
  const device = props.resource?.metadata.name;
  const firmwares = useResources("Firmware");
  const [file, setFile] = useState(props.files?.[0]);
  const [known, setKnown] = useState("");
  const [label, setLabel] = useState("");
  const [stages, setStages] = useState("1%,10%,100%");
  const [soak, setSoak] = useState("1m");

  const upload = async (file: File) => {
    const headers = { "content-type": "application/octet-stream" };
    const { artifact } = await client.request<{ artifact: string }>("POST", "/v1/firmware-artifacts", {
      body: file,
      headers,
    });
    const stem = file.name.replace(/\.[^.]*$/, "").toLowerCase().replace(/[^a-z0-9]+/g, "-").slice(0, 32);
    const name = `${stem}-${artifact.slice(-8)}`.replace(/^-+/, "");
    await client.apply({ kind: "Firmware", metadata: { name }, spec: { source: { artifact }, fileName: file.name } });
    return name;
  };
  const submit = async () => {
    const firmware = file ? await upload(file) : known;
    const name = `${firmware.slice(0, 50)}-${Date.now().toString(36)}`;
    const whom = device ? { device: { name: device } } : {
      device: label.trim() ? { label: label.trim() } : undefined,
      stages: stages.split(",").map((each) => each.trim()).map((each) => /^\d+$/.test(each) ? Number(each) : each),
    };
    await client.request("POST", "/v1/rollouts", {
      json: { kind: "Rollout", metadata: { name }, spec: { firmware, soak, ...whom } },
    });
    go("rollouts", name);
  };
  const options = device ? [] : ["--stages", stages, ...label ? ["--label", label] : []];
  return (
    <FormDialog
      title={device ? `Update ${device}` : "Start a rollout"}
      submit="Start"
      disabled={!file && !known}
      command={file && [...device ? ["device", "update", device] : ["rollout", "start"], file.name, ...options]}
      onSubmit={submit}
      onClose={props.onClose}
    >
      <DropZone className="row" onFiles={([first]) => setFile(first)}>
        <span className="muted">{file ? `${file.name}, ${bytes(file.size)}` : "Drop a signed image here"}</span>
        <span className="actions">
          <FileButton onFiles={([first]) => setFile(first)}>Choose a file</FileButton>
        </span>
      </DropZone>
      {!file && firmwares.length > 0 && (
        <Field label="Or firmware that was uploaded before">
          <select value={known} onChange={({ target }) => setKnown(target.value)}>
            <option value="">None</option>
            {firmwares.map(({ metadata: { name } }) => <option key={name}>{name}</option>)}
          </select>
        </Field>
      )}
      {!device && (
        <>
          <Field label="Labels" hint="Such as site=a. Empty: all devices.">
            <input value={label} onChange={({ target }) => setLabel(target.value)} />
          </Field>
          <Field label="Stages" hint="If too many devices fail, it stops and rolls the others back.">
            <input required value={stages} onChange={({ target }) => setStages(target.value)} />
          </Field>
        </>
      )}
      <Field label="Soak time" hint="How long a device must stay healthy to count as updated.">
        <input required value={soak} onChange={({ target }) => setSoak(target.value)} />
      </Field>
    </FormDialog>
  );
}
