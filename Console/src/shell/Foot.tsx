import { useState } from "react";
import contrast from "bootstrap-icons/svg/circle-half.svg";
import person from "bootstrap-icons/svg/person.svg";
import { actFor, actingFor, client } from "@/data/client";
import { prefer, preference } from "@/data/preferences";
import { session } from "@/data/session";
import { useSignal } from "@/data/signal";
import { connection } from "@/data/store";
import { Badge, Button, Command, currentCommand, Field, FormDialog } from "@/ui";

const root = document.documentElement;
root.dataset.theme = preference("theme") ?? "";

function changeTheme(): void {
  const system = matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light";
  const next = (root.dataset.theme || system) === "dark" ? "light" : "dark";
  // Back at the system's choice, the console follows it again.
  root.dataset.theme = next === system ? "" : next;
  prefer("theme", root.dataset.theme);
}

export function Foot() {
  const command = useSignal(currentCommand);
  const state = useSignal(connection);
  const [isChoosing, setChoosing] = useState(false);
  return (
    <footer className="foot">
      {command && <Command words={command} />}
      <span className="actions">
        {state === "live"
          ? <Badge tone="good">Live</Badge>
          : <Badge>{state === "loading" ? "Loading" : "Offline"}</Badge>}
      </span>
      <Button look="quiet" icon={person} title="Act for another owner" onClick={() => setChoosing(true)}>
        {session.name === session.owner ? session.name : `${session.name} for ${session.owner}`}
      </Button>
      <Button look="quiet" icon={contrast} title="Dark or light" onClick={changeTheme} />
      {isChoosing && <OwnerDialog onClose={() => setChoosing(false)} />}
    </footer>
  );
}

function OwnerDialog({ onClose }: { onClose: () => void }) {
  const [owner, setOwner] = useState(actingFor ?? "");
  const choose = async () => {
    if (owner) await client.request("GET", "/v1/caller", { headers: { "Aether-Owner": encodeURIComponent(owner) } });
    actFor(owner || undefined);
  };
  return (
    <FormDialog title="Act for another owner" submit="Switch" onSubmit={choose} onClose={onClose}>
      <Field label="Owner" hint="A user or a team; empty for your own resources. It applies to this tab.">
        <input value={owner} onChange={(event) => setOwner(event.target.value.trim())} />
      </Field>
    </FormDialog>
  );
}
