import { useState } from "react";
import { useCan } from "@/data/session";
import type { ResourceProps } from "@/shell/registry";
import {
  Badge,
  Button,
  type Column,
  Copy,
  download,
  Empty,
  Field,
  FormDialog,
  number,
  Problem,
  Section,
  Table,
  useCommand,
} from "@/ui";
import { forgetKey, type HeldKey, keepKey, keyFile, makeKey, useKeys } from "./keyring";
import { Cut, Pending, VoterName } from "./pieces";
import { ImportKey } from "./proposing";
import type { Validator } from "./types";
import { useSwarm } from "./useSwarm";

function roleOf(validator: Validator): string {
  const kind = (["automaton", "app", "agent"] as const).find((kind) => validator[kind]);
  return kind ? `${kind} ${validator[kind]} on ${validator.member}` : "a person";
}

const name: Column<{ name: string }> = { title: "Name", cell: (one) => <Cut text={one.name} /> };
const publicKey: Column<{ key?: string }> = {
  title: "Public key",
  width: 190,
  cell: ({ key }) =>
    // An agent's key is all zeros until its member has created it.
    key && /[^0]/.test(key) && (
      <div className="row">
        <code title={key}>{key.slice(0, 16)}</code>
        <Copy text={key} title="Copy the public key" />
      </div>
    ),
};

/** Voters, validators, and the keys with which this browser signs for them. */
export default function Voters({ resource }: ResourceProps) {
  const { state, error } = useSwarm(resource);
  const can = useCan(resource);
  const keys = useKeys();
  const [newName, setNewName] = useState<string>();
  const [forgetting, setForgetting] = useState<HeldKey>();
  useCommand(["swarm", "status", resource.metadata.name]);
  if (!state) return <Pending error={error} />;

  const here: Column<{ key?: string; agent?: boolean | string }> = {
    title: "Private key",
    width: 150,
    from: 560,
    cell: ({ key, agent }) =>
      agent === true
        ? <span className="muted">in its daemon</span>
        : keys.some((held) => held.key === key) && <Badge tone="good">in this browser</Badge>,
  };
  const create = async () => {
    const key = await makeKey(newName ?? "");
    await keepKey(key);
    download(`${key.name}.pem`, keyFile(key));
  };
  return (
    <div className="sections" tabIndex={0} role="group" aria-label="Voters and validators">
      <Problem error={error} />
      <div className="columns">
        <Section title="Voters">
          <Table
            label="Voters"
            columns={[
              { title: "Name", cell: (one) => <VoterName name={one.name} agent={one.agent} /> },
              {
                title: "Stake",
                width: 90,
                align: "right",
                cell: (one) => number(one.stake),
              },
              publicKey,
              here,
            ]}
            rows={state.voters}
            rowKey={(one) => one.name}
            rowsMax={12}
          />
        </Section>
        <Section title="Validators">
          <Table
            label="Validators"
            columns={[
              name,
              { title: "Is", cell: (one) => <Cut text={roleOf(one)} /> },
              { ...publicKey, from: 560 },
              here,
            ]}
            rows={state.validators}
            rowKey={(one) => one.name}
            rowsMax={12}
            empty={<Empty title="None: initiatives go straight to the vote" />}
          />
        </Section>
      </div>
      {can("send") && (
        <Section
          title="Keys in this browser"
          actions={
            <>
              <ImportKey />
              <Button onClick={() => setNewName("")}>New key</Button>
            </>
          }
        >
          <Table
            label="Keys"
            columns={[name, publicKey, {
              title: "Action",
              width: 90,
              cell: (key) => <Button onClick={() => setForgetting(key)}>Forget</Button>,
            }]}
            rows={keys}
            rowKey={(one) => one.key}
            rowsMax={12}
            empty={
              <Empty title="No keys">
                <p>To vote here, import your key from ~/.aether/keys. No daemon sees it.</p>
              </Empty>
            }
          />
        </Section>
      )}
      {newName !== undefined && (
        <FormDialog
          title="New key"
          submit="Create and save"
          command={["swarm", "key", newName]}
          onSubmit={create}
          onClose={() => setNewName(undefined)}
        >
          <Field label="Name" hint="The file is offered only now. An initiative with its public key makes you a voter.">
            <input
              required
              pattern="[A-Za-z0-9\-]{1,63}"
              value={newName}
              onChange={(event) => setNewName(event.target.value)}
            />
          </Field>
        </FormDialog>
      )}
      {forgetting && (
        <FormDialog
          title={`Forget the key ${forgetting.name}?`}
          submit="Forget"
          danger
          onSubmit={() => forgetKey(forgetting.key)}
          onClose={() => setForgetting(undefined)}
        >
          <p>Without its file, nobody can sign with it again.</p>
        </FormDialog>
      )}
    </div>
  );
}
