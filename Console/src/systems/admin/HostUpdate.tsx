import { useEffect, useState } from "react";
import { client } from "@/data/client";
import { useFetch } from "@/data/fetch";
import type { Tone } from "@/data/status";
import {
  Button,
  Command,
  Facts,
  Field,
  FormDialog,
  Loading,
  Notice,
  PageFrame,
  perform,
  Problem,
  Section,
  useCommand,
} from "@/ui";
import { useDialog, useForm } from "./forms";

interface Update {
  state:
    | "idle"
    | "receiving"
    | "validating"
    | "installing"
    | "ready"
    | "onTrial"
    | "confirmed"
    | "rolledBack"
    | "failed";
  running: string;
  enabled: boolean;
  release?: string;
  previous?: string;
  percent?: number;
  reason?: string;
}

const route = "/v1/host/update";

function sentence({ state, release, percent, reason }: Update): [Tone, string] {
  const sentences: Record<Update["state"], [Tone, string]> = {
    idle: ["idle", "No update is in progress."],
    receiving: ["busy", `Downloading: ${percent} %`],
    validating: ["busy", "Checking the signature and the files."],
    installing: ["busy", "Unpacking."],
    ready: ["good", `${release} is ready for the daemon’s next start. The daemon does not restart by itself.`],
    onTrial: ["warn", `${release} is on trial: if the daemon exits before it is confirmed, it is rolled back.`],
    confirmed: ["good", `${release} is confirmed.`],
    rolledBack: ["warn", `${release} was rolled back: ${reason}`],
    failed: ["bad", `The update failed: ${reason}`],
  };
  return sentences[state];
}

export default function HostUpdate() {
  const [isBusy, setBusy] = useState(false);
  const { data, error, reload } = useFetch<Update>(route, { every: isBusy ? 500 : 3000 });
  const { dialog, open, close, confirm } = useDialog(reload);
  useCommand(["host", "update", "status"]);
  const [tone, text] = data ? sentence(data) : [];
  useEffect(() => setBusy(tone === "busy"), [tone]);
  if (!data) return <PageFrame title="Host update">{error ? <Problem error={error} /> : <Loading />}</PageFrame>;

  const keep = () =>
    perform(["host", "update", "confirm"], () => client.request("POST", `${route}/confirm`).then(reload));
  const rollBack = () =>
    confirm("Roll back", "the daemon", "The previous version runs after the daemon’s next start.", [
      "host",
      "update",
      "rollback",
    ], () => client.request("POST", `${route}/rollback`));
  const mayRollBack = data.previous !== undefined || data.state === "ready" || data.state === "onTrial";
  const actions = tone !== "busy" && (
    <>
      {mayRollBack && <Button onClick={rollBack}>Roll back</Button>}
      {data.state === "onTrial"
        ? <Button look="primary" onClick={keep}>Confirm</Button>
        : data.enabled && <Button look="primary" onClick={() => open(<Fetch onClose={close} />)}>Update</Button>}
    </>
  );
  return (
    <PageFrame title="Host update" actions={actions}>
      <Problem error={error} />
      <Notice tone={tone}>
        {tone === "busy" && <progress aria-label="Progress" value={data.percent} max={100} />} {text}
      </Notice>
      <Facts
        items={[["Running", data.running], [
          "Before",
          data.previous === "installed" ? "the installed program" : data.previous,
        ]]}
      />
      {!data.enabled && (
        <Section title="Updates are off">
          <p>
            They need a key that signs them. Make one, and put release.pem.pub into host/keys of the daemon’s state
            folder as release.pem.
          </p>
          <div>
            <Command words={["app", "keygen", "release.pem"]} />
          </div>
        </Section>
      )}
      {dialog}
    </PageFrame>
  );
}

function Fetch({ onClose }: { onClose: () => void }) {
  const [form, bind] = useForm({ url: "" });
  const url = form.url.trim();
  return (
    <FormDialog
      title="Update the daemon"
      submit="Download"
      command={["host", "update", "apply", url]}
      onSubmit={() => client.request("POST", route, { json: { url } })}
      onClose={onClose}
    >
      <Field
        label="Address of the package"
        hint="An https:// address of what aether host pack has written. The daemon downloads and checks it."
      >
        <input required {...bind("url")} />
      </Field>
    </FormDialog>
  );
}
