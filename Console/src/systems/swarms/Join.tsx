import { useState } from "react";
import { path } from "aether";
import { client } from "@/data/client";
import { go } from "@/data/route";
import { Field, FormDialog } from "@/ui";

/** Runs a member of a swarm that was founded elsewhere. */
export function Join({ onClose }: { onClose: () => void }) {
  const [name, setName] = useState("");
  const [token, setToken] = useState("");
  const [listen, setListen] = useState("");
  const join = async () => {
    await client.request("POST", path`/v1/swarms/${name}/join`, { json: { token, listen: listen || undefined } });
    go("swarms", name);
  };
  return (
    <FormDialog
      title="Join a swarm"
      submit="Join"
      command={["swarm", "join", name, "-", ...listen ? ["--listen", listen] : []]}
      onSubmit={join}
      onClose={onClose}
    >
      <p>Its voters can then run workloads on this node, as your user without its roles.</p>
      <Field label="Name on this node">
        <input required value={name} onChange={(event) => setName(event.target.value.trim())} />
      </Field>
      <Field label="Token" hint="From whoever has proposed the new member.">
        <input
          required
          type="password"
          autoComplete="off"
          value={token}
          onChange={(event) => setToken(event.target.value)}
        />
      </Field>
      <Field label="Listen" hint="ADDRESS:PORT; default: the address in the token.">
        <input value={listen} onChange={(event) => setListen(event.target.value.trim())} />
      </Field>
    </FormDialog>
  );
}
