import { useRef, useState } from "react";
import { base64, hex, utf8 } from "@/data/bytes";
import { client } from "@/data/client";
import { go } from "@/data/route";
import { Button, Command, Copy, Dialog, download, Field, FormDialog } from "@/ui";
import { makeKey, type NewKey } from "./keyring";
import { useProposing } from "./proposing";
import type { SwarmState } from "./types";

const actions = {
  change: { title: "Change", command: "reweight" },
  add: { title: "Add", command: "add" },
  remove: { title: "Remove", command: "remove" },
  rotate: { title: "Replace the key of", command: "rotate" },
};
type Action = keyof typeof actions;

/** As `JoinToken` reads it. */
async function joinToken(path: string, name: string, address: string, key: NewKey): Promise<string> {
  const { genesis, members } = await client.request<SwarmState>("GET", `${path}/state`, { query: { genesis: true } });
  const text = base64(utf8(JSON.stringify({ genesis, members, name, address, key: hex(key.der) })));
  return "aether-join-1." + text.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

export function MemberChange({ path, state, onClose }: { path: string; state: SwarmState; onClose: () => void }) {
  const { propose, field, words } = useProposing(path, state);
  const [form, setForm] = useState({
    existing: state.members[0]?.name,
    added: "",
    stake: "",
    capacity: "",
    address: "",
  });
  const [action, setAction] = useState<Action>("change");
  const [forced, setForced] = useState(false);
  const [proposed, setProposed] = useState<{ id: number; token: string }>();
  // Once it is sent, this stays for the token, and then gives way to the initiative's page.
  const isSent = useRef(false);
  const bind = (name: keyof typeof form) => ({
    value: form[name],
    onChange: (event: { target: { value: string } }) => setForm({ ...form, [name]: event.target.value }),
  });
  const name = action === "add" ? form.added : form.existing;
  const hasSettings = action === "add" || action === "change";
  const settings = (["stake", "capacity", "address"] as const).filter((key) => hasSettings && form[key] !== "");

  const submit = async () => {
    const key = action === "add" ? await makeKey(name) : undefined;
    const token = key && await joinToken(path, name, form.address, key);
    const values = Object.fromEntries(settings.map((key) => [key, key === "address" ? form[key] : Number(form[key])]));
    const member = { name, action, ...values, invitation: key?.key, forced: forced || undefined };
    const { id } = await propose({ title: `${actions[action].title} member ${name}`, member });
    isSent.current = true;
    if (token) setProposed({ id, token });
    else go("swarms", state.name, "initiatives", String(id));
  };
  if (proposed) {
    const { id, token } = proposed;
    return (
      <Dialog title={`Token for ${name}`} onClose={() => go("swarms", state.name, "initiatives", String(id))}>
        <p>It contains a private key, works once, and is shown only now. On the new member’s node:</p>
        <Command words={["swarm", "join", state.name, `${name}.token`]} />
        <div className="row">
          <Button look="primary" onClick={() => download(`${name}.token`, token + "\n")}>Save {name}.token</Button>
          <Copy text={token} title="Copy the token" />
        </div>
      </Dialog>
    );
  }
  const options = [...settings.flatMap((key) => [`--${key}`, form[key]]), ...forced ? ["--force"] : [], ...words];
  return (
    <FormDialog
      title="Propose a change of the members"
      submit="Propose"
      disabled={action === "change" && settings.length === 0}
      command={["swarm", "member", actions[action].command, state.name, name, ...options]}
      onSubmit={submit}
      onClose={() => isSent.current || onClose()}
    >
      <Field label="Action">
        <select value={action} onChange={(event) => setAction(event.target.value as Action)}>
          {Object.entries(actions).map(([value, { title }]) => (
            <option key={value} value={value}>{title} a member</option>
          ))}
        </select>
      </Field>
      <Field label="Member">
        {action === "add" ? <input required {...bind("added")} /> : (
          <select {...bind("existing")}>
            {state.members.map(({ name }) => <option key={name}>{name}</option>)}
          </select>
        )}
      </Field>
      {hasSettings && (
        <>
          <Field label="Stake">
            <input type="number" min={1} {...bind("stake")} />
          </Field>
          <Field label="Capacity" hint="Tasks at a time.">
            <input type="number" min={0} {...bind("capacity")} />
          </Field>
          <Field label="Address" hint="HOST:PORT at which the others reach it.">
            <input required={action === "add"} {...bind("address")} />
          </Field>
        </>
      )}
      <label className="check">
        <input type="checkbox" checked={forced} onChange={(event) => setForced(event.target.checked)} />
        Even if it moves more than a third of the stake
      </label>
      {field}
    </FormDialog>
  );
}
